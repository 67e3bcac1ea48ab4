/**
 * Placeholders for the modules of parts that a test does not load. A test loads only its own part and those that it
 * builds on, so that unfinished work in later parts does not lower the grade.
 */
import { NotImplemented } from '#kit/errors';
import { ForbiddenCall } from '#harness/workers/loader/solution-error';

/** All loaders use the same placeholders, so that they can share the modules that import them. */
const placeholders = new Map<string, object>();

/**
 * For the given code, which imports all parts: each export is a function that throws `NotImplemented`.
 * @param name `#labs/lab2c/raft-snapshot`
 */
export function absentPart(name: string): object {
  return placeholder(`given ${name}`, (exported) => {
    return function notImplemented(): never {
      throw new NotImplemented(`${name.split('/')[1]}: ${exported}`);
    };
  });
}

/** For a solution: only a call is refused, because a helper may import a later part that this test does not need. */
export function forbiddenPart(refusal: string): object {
  return placeholder(`solution ${refusal}`, () => {
    return function refuse(): never {
      throw new ForbiddenCall(refusal);
    };
  });
}

function placeholder(key: string, makeExport: (name: string) => unknown): object {
  if (!placeholders.has(key)) {
    const get = (target: object, property: string | symbol): unknown =>
      property in target || typeof property === 'symbol' ? Reflect.get(target, property) : makeExport(property);
    placeholders.set(key, new Proxy(Object.freeze({ __esModule: true }), { get }));
  }
  return placeholders.get(key)!;
}
