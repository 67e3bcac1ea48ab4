/** Reports changes of objects and arrays in place. A watched value looks the same to a solution. */

/** The getters of watched fields. */
const getters = new WeakSet<object>();

/** Whether this process has watched anything. Until then, `unwatched` need not search. */
let hasWatched = false;

/** Whether a property is a data field, or a watched field that behaves like one. */
export function isDataField(descriptor: PropertyDescriptor): boolean {
  return 'value' in descriptor || isWatchedField(descriptor);
}

function isWatchedField({ get }: PropertyDescriptor): boolean {
  return get !== undefined && getters.has(get);
}

/**
 * Returns a copy of `fields` that calls `assigned` after each assignment to the field `name`. The solution must not
 * have seen the object yet.
 */
export function watchedCopy<Fields extends object>(
  fields: Fields,
  name: keyof Fields & string,
  assigned: (value: unknown) => void,
): Fields {
  const descriptors: PropertyDescriptorMap = Object.getOwnPropertyDescriptors(fields);
  const field = descriptors[name]!;
  let value: unknown = field.value;
  const get = (): unknown => value;
  function set(this: object, next: unknown): void {
    // An object that inherits the field gets a field of its own, as with a data field.
    if (this !== copy) return void Object.defineProperty(this, name, { ...field, value: next, configurable: true });
    value = next;
    assigned(next);
  }
  getters.add(get);
  hasWatched = true;
  const { enumerable, configurable } = field;
  const copy = Object.defineProperties({} as Fields, {
    ...descriptors,
    [name]: { get, set, enumerable, configurable },
  });
  return Object.isExtensible(fields) ? copy : Object.preventExtensions(copy);
}

/** The methods that `watchMethods` has defined. */
const methods = new WeakSet<object>();

/**
 * Calls `added` with the arguments of each call of a method that adds to an array. An assignment to an element is not
 * seen. A second call for the same array replaces `added`.
 */
export function watchMethods(target: unknown, added: (args: readonly unknown[]) => void): void {
  if (!Array.isArray(target) || !Object.isExtensible(target) || Object.getPrototypeOf(target) !== Array.prototype)
    return;
  for (const name of ['push', 'unshift', 'splice'] as const) {
    const value = function (this: unknown, ...args: unknown[]): unknown {
      const result: unknown = Reflect.apply(Array.prototype[name], this, args);
      added(args);
      return result;
    };
    Reflect.defineProperty(target, name, { value, writable: true, configurable: true, enumerable: false });
    methods.add(value);
    hasWatched = true;
  }
}

/** The deepest level of objects that the console prints, unless it goes deeper to show bytes. */
const DEPTH_PRINTED = 5;

/**
 * Returns `value` as it would be without watchers, for the console, which prints a watched field as `[Getter/Setter]`.
 * Copies only the objects that are watched or contain a watched one, and calls no code of the solution.
 */
export function unwatched(value: unknown): unknown {
  if (!hasWatched) return value;
  const copies = new Map<object, object>();
  const copy = (original: unknown): unknown => {
    if (!isObject(original)) return original;
    if (copies.has(original) || !isWatchedWithin(original, DEPTH_PRINTED)) return copies.get(original) ?? original;
    const made = emptyLike(original);
    copies.set(original, made);
    if (made instanceof Map) for (const [key, each] of entries(original)) made.set(copy(key), copy(each));
    if (made instanceof Set) for (const [each] of entries(original)) made.add(copy(each));
    for (const name of Reflect.ownKeys(original)) {
      const { get, set, ...field } = Object.getOwnPropertyDescriptor(original, name)!;
      if (methods.has(field.value as object)) continue;
      if (get !== undefined && getters.has(get)) Object.defineProperty(made, name, { ...field, value: copy(get()) });
      else
        Object.defineProperty(
          made,
          name,
          'value' in field ? { ...field, value: copy(field.value) } : { ...field, get, set },
        );
    }
    return Object.setPrototypeOf(made, Object.getPrototypeOf(original) as object | null);
  };
  return copy(value);
}

function isWatchedWithin(value: unknown, depth: number): boolean {
  if (!isObject(value) || depth < 0 || ArrayBuffer.isView(value)) return false;
  const fields = Object.values<PropertyDescriptor>(Object.getOwnPropertyDescriptors(value));
  if (fields.some((field) => isWatchedField(field) || methods.has(field.value as object))) return true;
  const inside = [...fields.map((field): unknown => field.value), ...entries(value).flat()];
  return inside.some((each) => isWatchedWithin(each, depth - 1));
}

function emptyLike(value: object): object {
  if (isReal(Map, value)) return new Map();
  if (isReal(Set, value)) return new Set();
  return Array.isArray(value) ? [] : {};
}

function entries(value: object): [unknown, unknown][] {
  if (isReal(Map, value)) return [...Map.prototype.entries.call(value)];
  return isReal(Set, value) ? [...Set.prototype.entries.call(value)] : [];
}

/** An object can inherit from a collection without being one. The collection's methods then throw. */
function isReal(collection: typeof Map | typeof Set, value: object): boolean {
  if (!(value instanceof collection)) return false;
  try {
    collection.prototype.has.call(value, undefined);
    return true;
  } catch {
    return false;
  }
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}
