import { types } from 'node:util';

import { deepFreeze, isLockedDown } from '#harness/workers/deep-freeze';

/**
 * Freezes a value of a shared module, and reports each assignment to one of its functions, classes or records. Any code
 * can get a function, as a callback or as a method, and can catch the error of such an assignment.
 */
export function guard(value: unknown, report: () => void): void {
  // Otherwise we could not tell the module's own values from those of the kit.
  if (!isLockedDown()) return;
  const refuse = (): never => {
    report();
    throw new TypeError('A shared module cannot be changed.');
  };
  const found = new Set([value]);
  const prototypes = new Set<unknown>();
  for (const each of found) {
    if (!isObject(each)) continue;
    // `instanceof` would also hold for the prototype of a subclass, which cannot have entries.
    const isCollection = types.isMap(each) || types.isSet(each);
    if (isCollection) for (const entry of each.entries()) found.add(entry);
    // A frozen function is imported, but the module may have frozen a table itself.
    if (typeof each === 'function' && Object.isFrozen(each)) continue;
    if (typeof each === 'function') prototypes.add(each.prototype);
    for (const key of Reflect.ownKeys(each)) found.add(Object.getOwnPropertyDescriptor(each, key)!.value);
    if (Object.isFrozen(each) || Array.isArray(each) || isCollection) continue;

    guardOwnProperties(each, refuse);
    // Each new field of an instance would pass through the guard of its prototype.
    if (!prototypes.has(each)) guardNewProperties(each, refuse);
  }
  deepFreeze([...found]);
}

function isObject(value: unknown): value is object {
  return Object(value) === value;
}

function guardOwnProperties(target: object, refuse: () => never): void {
  for (const key of Reflect.ownKeys(target)) {
    const { value, writable, configurable } = Object.getOwnPropertyDescriptor(target, key)!;
    // The console finds the name of a class only through a plain `constructor`.
    if (!writable || !configurable || key === 'constructor') continue;
    Object.defineProperty(target, key, {
      get: () => value as unknown,
      set(this: object, own: unknown) {
        // An instance may hide a method, as in `this.run = this.run.bind(this)`.
        if (!Reflect.defineProperty(this, key, { value: own, writable, configurable, enumerable: true })) refuse();
      },
    });
  }
}

/** An assignment to a new property asks the prototypes first, even if the object is frozen. */
function guardNewProperties(target: object, refuse: () => never): void {
  const parent = Object.getPrototypeOf(target) as object;
  const isBaseClass = typeof parent === 'function' && parent !== Function.prototype;
  Object.setPrototypeOf(target, new Proxy(isBaseClass ? parent : (Object.create(parent) as object), { set: refuse }));
}
