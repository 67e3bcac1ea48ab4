/**
 * The boundary between a test and one incarnation of a node that runs the solution.
 *
 * A function of the test reaches the solution only as a wrapper that belongs to the incarnation. So a property that the
 * solution sets on it reaches no other node, and a crash ends its calls as it ends those of the disk. Data cross the
 * boundary unchanged, because a test may read them later. `Sharing` notices if they reach a second incarnation.
 */
import { TypeKVError } from '#kit/errors';
import { withCauses } from '#harness/simulation/error-causes';

type Callable = (this: unknown, ...values: unknown[]) => unknown;
type Side = 'node' | 'test';

const OPPOSITE = { node: 'test', test: 'node' } as const;

/** What a boundary needs from its incarnation. */
export interface BoundaryHost {
  isAlive(): boolean;
  /** Calls `run` now, or after the node's pause. After a crash, it does nothing. */
  whenRunning(run: () => void): void;
  /** Runs a function of the test. If that calls the solution, it gets the modules of this incarnation. */
  within<Result>(run: () => Result): Result;
  /** Lets the run continue if nothing catches the error. */
  expectError(error: Error): void;
  /** Learns of each object of the test that the solution gets and can change. */
  given(value: object): void;
}

/** Thrown at code that calls the test after its node has crashed, to end that code. */
const errorsOfCrashes = new WeakSet<object>();

export function isErrorOfCrash(thrown: unknown): boolean {
  return withCauses(thrown).some((each) => errorsOfCrashes.has(each as object));
}

export class Boundary {
  /** Objects of the incarnation itself, such as its `Node` and its service. They need no wrapper. */
  private readonly own = new WeakSet<object>();
  /** What each side gets for a value of the other side. */
  private readonly counterparts = { node: new WeakMap<object, object>(), test: new WeakMap<object, object>() };

  constructor(private readonly host: BoundaryHost) {}

  /**
   * Declares that a value and its parts belong to the incarnation. For a promise, that includes its result. The caller
   * then gets a new promise, so that a rejection still counts as unhandled if nothing awaits it.
   */
  adopt(value: unknown): unknown {
    const adopted = value instanceof Promise ? value.then((result) => this.adopt(result)) : value;
    for (const part of this.partsOf(adopted)) this.own.add(part);
    return adopted;
  }

  /** What the solution gets for a value of the test. */
  toNode(value: unknown): unknown {
    return this.cross(value, 'node');
  }

  private cross(value: unknown, to: Side): unknown {
    if (!isObject(value) || this.own.has(value)) return value;
    const known = this.counterparts[to].get(value);
    if (known !== undefined) return known;
    const parts = [...this.partsOf(value)];
    for (const part of parts) {
      if (to === 'node' && canKeepState(part)) this.host.given(part);
      // The test may hand an instance back, and the solution must then recognize it.
      if (to === 'test' && typeof part !== 'function' && canRunCode(part)) this.own.add(part);
    }
    // A test may copy or compare the solution's objects, so only their functions are wrapped.
    if (!parts.some(to === 'node' ? canRunCode : (part) => typeof part === 'function')) return value;
    const wrapper = this.wrap(value, to);
    this.counterparts[to].set(value, wrapper);
    this.counterparts[OPPOSITE[to]].set(wrapper, value);
    return wrapper;
  }

  private wrap(value: object, to: Side): object {
    if (typeof value === 'function') return this.wrapFunction(value as Callable, to);
    return value instanceof Promise ? this.wrapPromise(value) : this.wrapObject(value, to);
  }

  private wrapFunction(original: Callable, to: Side): Callable {
    const { host } = this;
    const forward = (value: unknown): unknown => this.cross(value, to);
    const back = (value: unknown): unknown => this.cross(value, OPPOSITE[to]);
    let isAsync = Object.prototype.toString.call(original) === '[object AsyncFunction]';
    const afterCrash = (): unknown => (to === 'test' ? undefined : isAsync ? new Promise(() => {}) : this.unwind());
    function wrapper(this: unknown, ...given: unknown[]): unknown {
      if (!host.isAlive()) return afterCrash();
      const [values, target] = [given.map(back), new.target as Callable | undefined];
      const result: unknown = host.within(() =>
        target === undefined
          ? Reflect.apply(original, back(this), values)
          : Reflect.construct(original, values, target === wrapper ? original : target),
      );
      isAsync ||= result instanceof Promise;
      return target === undefined || target === wrapper ? forward(result) : result;
    }
    // Known before the properties cross, because one of them may lead back to the function.
    this.counterparts[to].set(original, wrapper);
    const { prototype, ...properties } = Object.getOwnPropertyDescriptors<object>(original) as PropertyDescriptorMap;
    for (const [key, property] of Object.entries(properties))
      if (property.configurable === true && 'value' in property)
        Object.defineProperty(wrapper, key, { ...property, value: forward(property.value) });
    // Only a class has a constant prototype.
    if (prototype?.writable === false) Object.setPrototypeOf(wrapper.prototype, prototype.value as object);
    const isInstance = (value: unknown): boolean => back(value) instanceof original;
    return Object.defineProperty(wrapper, Symbol.hasInstance, { value: isInstance });
  }

  /** A node can crash in the middle of a step, such as when it sends a message. Its code must not reach the test. */
  private unwind(): never {
    const error = new TypeKVError('Stopped', 'the node has crashed');
    errorsOfCrashes.add(error);
    this.host.expectError(error);
    throw error;
  }

  private wrapPromise(original: Promise<unknown>): Promise<unknown> {
    return new Promise((resolve, reject) => {
      original.then(
        (value) => this.host.whenRunning(() => resolve(this.toNode(value))),
        (error: Error) => this.host.whenRunning(() => reject(error)),
      );
    });
  }

  /** The proxy has an empty target, because a proxy of a frozen object may not change the results of reads. */
  private wrapObject(original: object, to: Side): object {
    const isArray = Array.isArray(original);
    const get = (target: object, key: string | symbol): unknown => {
      if (!Object.isExtensible(target) && Object.hasOwn(target, key)) return Reflect.get(target, key);
      const value: unknown = Reflect.get(original, key);
      // The built-in methods of arrays and plain objects work on the proxy.
      return (isArray || isPlain(original)) && !Object.hasOwn(original, key) ? value : this.cross(value, to);
    };
    const handler: ProxyHandler<object> = {
      get,
      set: (_, key, value) => Reflect.set(original, key, this.cross(value, OPPOSITE[to])),
      has: (_, key) => Reflect.has(original, key),
      ownKeys: () => Reflect.ownKeys(original),
      deleteProperty: (_, key) => Reflect.deleteProperty(original, key),
      getPrototypeOf: () => Reflect.getPrototypeOf(original),
      getOwnPropertyDescriptor(target, key) {
        const { enumerable } = Reflect.getOwnPropertyDescriptor(original, key) ?? {};
        if (enumerable === undefined) return undefined;
        return { value: get(target, key), writable: true, enumerable, configurable: !Object.hasOwn(target, key) };
      },
      // A frozen proxy must agree with its target. So the target gets the fields, and only methods still need a trap.
      preventExtensions(target) {
        Object.defineProperties(target, Object.getOwnPropertyDescriptors(proxy));
        Object.setPrototypeOf(target, Reflect.getPrototypeOf(original));
        for (const trap of Object.keys(handler)) if (trap !== 'get') Reflect.deleteProperty(handler, trap);
        return Reflect.preventExtensions(target);
      },
    };
    const proxy = new Proxy(isArray ? [] : {}, handler);
    return proxy;
  }

  /** The value and the objects in it, without those that have a side already. It calls no getter. */
  private partsOf(whole: unknown): Set<object> {
    const isNew = (value: unknown): value is object =>
      isObject(value) && !this.own.has(value) && (value === whole || !this.counterparts.test.has(value));
    const parts = new Set([whole].filter(isNew));
    // The loop also visits the parts that it adds.
    for (const part of parts) for (const child of childrenOf(part)) if (isNew(child)) parts.add(child);
    return parts;
  }
}

/** The objects of a test that have reached the solution in one run. */
export class Sharing {
  private readonly holders = new WeakMap<object, object>();

  /** Whether the object has reached another incarnation before. */
  isShared(value: object, incarnation: object): boolean {
    if (!this.holders.has(value)) this.holders.set(value, incarnation);
    return this.holders.get(value) !== incarnation;
  }
}

function isObject(value: unknown): value is object {
  return typeof value === 'function' || (typeof value === 'object' && value !== null);
}

/** An instance of a class without methods counts as plain, because `structuredClone` cannot copy a proxy. */
function isPlain(value: object): boolean {
  const prototype = Reflect.getPrototypeOf(value);
  if (prototype === null || prototype === Object.prototype) return true;
  return Reflect.ownKeys(prototype).every((key) => key === 'constructor') && isPlain(prototype);
}

function isContainer(value: object): boolean {
  return Array.isArray(value) || isPlain(value) || value instanceof Map || value instanceof Set;
}

/** The fields of an instance of a class cross the boundary when they are read. */
export function childrenOf(value: object): Iterable<unknown> {
  if (Array.isArray(value) || value instanceof Set) return value;
  if (value instanceof Map) return [...value.keys(), ...value.values()];
  const properties = isPlain(value) ? Object.values(Object.getOwnPropertyDescriptors(value)) : [];
  return properties.map((property: { get?: unknown; value?: unknown }) => property.get ?? property.value);
}

/** Whether a value is a function, a promise, or an instance of a class that may have methods of the test. */
function canRunCode(value: object): boolean {
  const isBuiltIn = [Error, Date, RegExp, ArrayBuffer].some((kind) => value instanceof kind);
  return !isContainer(value) && !isBuiltIn && !ArrayBuffer.isView(value);
}

/** `Object.freeze` does not protect the content of a map or a set. */
function canKeepState(value: object): boolean {
  if (typeof value === 'function' || value instanceof Promise) return false;
  return !Object.isFrozen(value) || value instanceof Map || value instanceof Set;
}
