/** Decides how deep the console prints. At Node's depth, the data of an entry in a message is just `[Uint8Array]`. */

/** Node's defaults: the deepest level whose objects it opens, and the number of items that it prints of a list. */
const NODE_DEPTH = 2;
const NODE_ITEMS_MAX = 100;

/** These bound the printed text and the time of the search, however large the value is. */
const DEPTH_MAX = 32;
const VALUES_MAX = 2_000;

interface Visit {
  readonly value: object;
  readonly parent?: Visit;
}

/** The smallest depth that shows all bytes in `values`, within the bounds. It calls no code of the solution. */
export function depthOfBytes(values: readonly unknown[]): number {
  let deepest = NODE_DEPTH;
  let room = VALUES_MAX;
  let level: readonly Visit[] = values.filter(isObject).map((value) => ({ value }));
  for (let depth = 0; depth <= DEPTH_MAX && level.length > 0; depth++) {
    const below: Visit[] = [];
    // A shared object counts each time, because Node prints it each time.
    for (const parent of level.filter(({ value }) => !ArrayBuffer.isView(value))) {
      const inside = contents(parent.value);
      room -= inside.length;
      if (room < 0) return deepest;
      for (const value of inside.filter(isObject)) if (!isCircular(value, parent)) below.push({ value, parent });
    }
    if (level.some(({ value }) => ArrayBuffer.isView(value))) deepest = Math.max(deepest, depth);
    level = below;
  }
  return deepest;
}

/** The values that Node prints when it opens an object. */
function contents(object: object): readonly unknown[] {
  const field = (name: string | number): unknown => Object.getOwnPropertyDescriptor(object, name)?.value;
  if (Array.isArray(object)) return Array.from({ length: Math.min(object.length, NODE_ITEMS_MAX) }, (_, i) => field(i));
  return [...Object.keys(object).map(field), ...firstItems(object)];
}

/** The first keys and values of a map, or the first members of a set. */
function firstItems(object: object): readonly unknown[] {
  try {
    if (object instanceof Map) return firstOf(Map.prototype.entries.call(object)).flat();
    return object instanceof Set ? firstOf(Set.prototype.values.call(object)) : [];
  } catch {
    // The object only has the prototype of a map or a set.
    return [];
  }
}

function firstOf<Item>(items: Iterable<Item>): Item[] {
  const first: Item[] = [];
  for (const item of items) if (first.push(item) === NODE_ITEMS_MAX) break;
  return first;
}

function isCircular(value: object, parent: Visit | undefined): boolean {
  return parent !== undefined && (parent.value === value || isCircular(value, parent.parent));
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}
