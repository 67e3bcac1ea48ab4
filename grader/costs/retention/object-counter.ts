import type { SolutionModule } from '#harness/simulation/code-source';

import type { HiddenReferences, NamedValues } from './hidden-references';

export interface Reachable {
  /** Each object counts once, and so does each primitive value in a property or a collection, such as a timestamp. */
  readonly count: number;
  /** The name of the variable or field that has the largest collection; empty if it has none. */
  readonly holder: string;
  /** The number of items in that collection. */
  readonly holderSize: number;
}

/**
 * The inspector is slow, so one count asks it about this many functions and instances of classes, those nearest to the
 * roots. Further ones are counted, too, but without their private fields and captured variables.
 */
const INSPECTIONS_MAX = 2_000;

/** A key that is data, such as an id or a key of the store, is no name for a collection. */
const NAME = /^#?[A-Za-z_$][\w$]{0,60}$/;

/**
 * Counts the objects that a solution can still reach. The result depends neither on the sizes of objects nor on the
 * garbage collector, and no code of the solution runs. The functions of given code and of tests are not entered, so
 * what lies behind an interface does not count.
 */
export class ObjectCounter {
  private readonly ownScripts: ReadonlySet<string | undefined>;
  /** Functions that hide nothing new: those of other code, and those at the top level of a module. */
  private readonly plainFunctions = new WeakSet<object>();
  private inspections = 0;

  constructor(
    private readonly hidden: HiddenReferences,
    private readonly modules: readonly SolutionModule[],
  ) {
    this.ownScripts = new Set(modules.map(({ run }) => hidden.inspect(run).scriptId));
  }

  /** Counts what is reachable from the variables of the modules, and from `state`. */
  count(state: readonly object[]): Reachable {
    this.inspections = 0;
    const walk = new Walk();
    for (const { exports } of this.modules) walk.addAll(this.variablesOf(exports), '');
    for (const object of state) walk.add(object, '');
    do {
      for (const [object, name] of walk.unvisited()) {
        walk.addItems(visibleReferences(object), name);
        walk.addAll(this.hiddenReferences(object), name);
      }
    } while (walk.followWeakMaps());
    return walk.result();
  }

  /** An exported function has captured the variables of its module, and so has the getter with which swc exports it. */
  private variablesOf(exports: object): NamedValues {
    const exported = visibleReferences(exports);
    const values = exported.filter(([name]) => Object.getOwnPropertyDescriptor(exports, name)?.writable !== undefined);
    for (const [, value] of exported) {
      if (typeof value !== 'function') continue;
      const inspected = this.hidden.inspect(value);
      if (this.ownScripts.has(inspected.scriptId)) return [...inspected.scopes().flat(), ...values];
    }
    return values;
  }

  private hiddenReferences(object: object): NamedValues {
    if (!mayHideReferences(object)) return [];
    // Known functions use up the limit, too, so that each count looks equally far.
    this.inspections++;
    if (this.inspections > INSPECTIONS_MAX || this.plainFunctions.has(object)) return [];
    const inspected = this.hidden.inspect(object);
    if (typeof object !== 'function') return inspected.privateFields;
    const inner = this.ownScripts.has(inspected.scriptId) ? inspected.scopes().slice(0, -1) : [];
    const references = [...inspected.privateFields, ...inner.flat()];
    if (references.length === 0) this.plainFunctions.add(object);
    return references;
  }
}

/** A breadth-first search. Each object has the name of the variable or field in which it was found first. */
class Walk {
  private readonly names = new Map<object, string>();
  private readonly queue: object[] = [];
  private visited = 0;
  private primitives = 0;
  private largest = { holder: '', holderSize: 0 };

  add(value: unknown, name: string): void {
    if (!isObject(value) || this.names.has(value) || isModule(value)) return;
    this.names.set(value, name);
    this.queue.push(value);
  }

  addAll(references: NamedValues, nameOfOwner: string): void {
    for (const [key, value] of references) this.add(value, NAME.test(key) ? key : nameOfOwner);
  }

  /** Adds the properties or elements of one object. */
  addItems(items: NamedValues, name: string): void {
    this.addAll(items, name);
    this.primitives += items.filter(([, value]) => !isObject(value)).length;
    if (items.length > this.largest.holderSize) this.largest = { holder: name, holderSize: items.length };
  }

  *unvisited(): Generator<[object, string]> {
    while (this.visited < this.queue.length) {
      const object = this.queue[this.visited++]!;
      yield [object, this.names.get(object)!];
    }
  }

  /**
   * A value in a `WeakMap` is reachable as long as its key is.
   * @returns whether that has added objects
   */
  followWeakMaps(): boolean {
    for (const map of this.queue.filter((object) => object instanceof WeakMap))
      for (const key of this.queue) this.add(WeakMap.prototype.get.call(map, key), this.names.get(map)!);
    return this.visited < this.queue.length;
  }

  result(): Reachable {
    return { count: this.queue.length + this.primitives, ...this.largest };
  }
}

interface Property {
  readonly value?: unknown;
  readonly get?: unknown;
}

/** The items of a collection, or the own properties of another object. A getter is not called. */
function visibleReferences(object: object): NamedValues {
  if (ArrayBuffer.isView(object)) return [];
  const references: NamedValues = Reflect.ownKeys(object).map((key) => {
    const { value, get }: Property = Object.getOwnPropertyDescriptor(object, key)!;
    return [String(key), get ?? value];
  });
  return [...references, ...itemsOf(object).map((item) => ['', item] as const)];
}

/** A subclass may have its own iterator, so the built-in one is used. */
function itemsOf(object: object): readonly unknown[] {
  if (object instanceof Map) return [...Map.prototype.entries.call(object)].flat();
  return object instanceof Set ? [...Set.prototype.values.call(object)] : [];
}

const PLAIN_PROTOTYPES = new Set<unknown>([null, Object.prototype, Array.prototype, Map.prototype, Set.prototype]);

function mayHideReferences(object: object): boolean {
  return !PLAIN_PROTOTYPES.has(Object.getPrototypeOf(object)) && !ArrayBuffer.isView(object);
}

/** The solution's modules are roots, and the other modules are not its state. */
function isModule(object: object): boolean {
  return Object.hasOwn(object, '__esModule');
}

function isObject(value: unknown): value is object {
  return typeof value === 'function' || (typeof value === 'object' && value !== null);
}
