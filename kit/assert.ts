/**
 * Says that the code has a bug: it reached a state that should be impossible. For a caller's mistake, throw a
 * `TypeKVError` instead.
 */
export class AssertionError extends Error {
  override readonly name = 'AssertionError';
}

/** Throws an `AssertionError` unless `condition` holds. `message` describes the impossible state. */
export function assert(condition: unknown, message: string): asserts condition {
  if (!condition) throw new AssertionError(message);
}
