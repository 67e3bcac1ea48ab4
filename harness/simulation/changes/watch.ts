/** Reports changes of objects, arrays, maps and sets in place. A watched value looks the same to a solution. */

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

type Assigned = (name: string, value: unknown) => void;

/**
 * Calls `assigned` after each assignment that changes one of these fields. Skips those that cannot be redefined.
 * @param names default: all fields
 */
export function watchFields(target: unknown, assigned: Assigned, names?: readonly string[]): void {
  if (!isObject(target)) return;
  for (const name of names ?? Object.keys(target)) {
    const field = Object.getOwnPropertyDescriptor(target, name);
    if (field?.writable === true && field.configurable === true) defineWatched(target, name, field, assigned);
  }
}

/** Like `watchFields`, for an object whose fields cannot be redefined. The solution must not have seen it yet. */
export function watchedCopy<Fields extends object>(fields: Fields, assigned: Assigned): Fields {
  const copy = {} as Fields;
  for (const [name, field] of Object.entries(Object.getOwnPropertyDescriptors(fields)))
    defineWatched(copy, name, field, assigned);
  return Object.isExtensible(fields) ? copy : Object.preventExtensions(copy);
}

function defineWatched(target: object, name: string, field: PropertyDescriptor, assigned: Assigned): void {
  let value: unknown = field.value;
  const get = (): unknown => value;
  function set(this: object, next: unknown): void {
    // An object that inherits the field gets a field of its own, as with a data field.
    if (this !== target) return void Object.defineProperty(this, name, { ...field, value: next, configurable: true });
    const isSame = Object.is(value, next);
    value = next;
    if (!isSame) assigned(name, next);
  }
  getters.add(get);
  hasWatched = true;
  Object.defineProperty(target, name, { get, set, enumerable: field.enumerable, configurable: field.configurable });
}

type Method = (this: unknown, ...args: unknown[]) => unknown;

const ARRAY_METHODS = ['push', 'pop', 'shift', 'unshift', 'splice'];
const COLLECTION_METHODS = ['set', 'add', 'delete', 'clear'];

/**
 * Calls `called` after each call of a method that changes an array, a map or a set. An assignment to an element or to
 * `length` is not seen. A second call for the same collection replaces `called`.
 */
export function watchMethods(target: unknown, called: (method: string, args: readonly unknown[]) => void): void {
  if (!isObject(target) || !Object.isExtensible(target)) return;
  const prototype: unknown = Object.getPrototypeOf(target);
  if (prototype !== Array.prototype && prototype !== Map.prototype && prototype !== Set.prototype) return;
  for (const name of Array.isArray(target) ? ARRAY_METHODS : COLLECTION_METHODS) {
    const method = (prototype as Partial<Record<string, Method>>)[name];
    if (method === undefined) continue;
    const value: Method = function (...args) {
      const before = size(target);
      const result = method.apply(this, args);
      if (size(target) !== before || name === 'set' || (name === 'splice' && args.length > 2)) called(name, args);
      return result;
    };
    Reflect.defineProperty(target, name, { value, writable: true, configurable: true, enumerable: false });
    methods.add(value);
    hasWatched = true;
  }
}

/** The methods that `watchMethods` has defined. */
const methods = new WeakSet<object>();

function size(collection: object): number {
  return Array.isArray(collection) ? collection.length : (collection as ReadonlySet<unknown>).size;
}

/** The deepest level of objects that the console prints. */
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
  if (value instanceof Map) return new Map();
  if (value instanceof Set) return new Set();
  return Array.isArray(value) ? [] : {};
}

function entries(value: object): [unknown, unknown][] {
  if (value instanceof Map) return [...Map.prototype.entries.call(value)];
  return value instanceof Set ? [...Set.prototype.entries.call(value)] : [];
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}
