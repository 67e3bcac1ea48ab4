/**
 * Keeps a solution from changing data that others still use. There are two cases:
 *
 * - If the solution may change a value after it has passed it, the simulation takes a copy. The value may be a subclass
 *   or a proxy of the expected class, so it is read once, and only by means that the solution cannot replace.
 * - If the solution and the given code share a value, a test freezes it. A change then fails the run at once, and the
 *   failure names the object and the line. Otherwise the damage would show much later, and only in rare schedules.
 */
import { violation } from '#harness/verdict/verdict';
import { copyBytes, equalBytes } from '#kit/bytes';
import type { IteratorRange, WriteBatch, WriteOperation } from '#kit/engine';
import { TypeKVError } from '#kit/errors';

import { callerFrames } from './caller';
import { refuseChanges } from './changes/watch';
import { countArray } from './milestones';

const typedArrayLength = Object.getOwnPropertyDescriptor(
  Object.getPrototypeOf(Uint8Array.prototype) as object,
  'length',
)!.get!;

/** The maximum number of operations in a write batch. Legitimate batches stay below it. */
const MAX_OPERATIONS = 1_000_000;

/** Copies bytes into a plain `Uint8Array`. Throws if they are not a real byte array, for example a proxy. */
export function ownBytes(bytes: unknown): Uint8Array {
  try {
    // Use the built-in `length` getter: it rejects a proxy, and a subclass cannot override it.
    const copy = new Uint8Array(typedArrayLength.call(bytes) as number);
    copy.set(bytes as Uint8Array);
    countArray(copy);
    return copy;
  } catch {
    throw new TypeKVError('InvalidArgument', `expected a Uint8Array, found ${kindOf(bytes)}`);
  }
}

export function ownText(text: unknown): string {
  if (typeof text === 'string') return text;
  throw new TypeKVError('InvalidArgument', `expected a string, found ${kindOf(text)}`);
}

export function ownNumber(value: unknown): number {
  if (typeof value === 'number' && !Number.isNaN(value)) return value;
  throw new TypeKVError('InvalidArgument', `expected a number, found ${kindOf(value)}`);
}

export function ownFunction<Function extends (...parameters: never[]) => unknown>(value: Function): Function {
  if (typeof value === 'function') return value;
  throw new TypeKVError('InvalidArgument', `expected a function, found ${kindOf(value)}`);
}

export function ownRange(range: IteratorRange | undefined): IteratorRange {
  if (range === undefined) return {};
  const { start, end, isDescending } = range;
  return {
    ...(start === undefined ? {} : { start: ownBytes(start) }),
    ...(end === undefined ? {} : { end: ownBytes(end) }),
    ...(isDescending === true && { isDescending }),
  };
}

export function ownBatch(batch: WriteBatch): WriteBatch {
  if (!Array.isArray(batch))
    throw new TypeKVError('InvalidArgument', `expected an array of operations, found ${kindOf(batch)}`);
  const { length } = batch;
  if (length > MAX_OPERATIONS)
    throw new TypeKVError('InvalidArgument', `a batch has ${length} operations, more than ${MAX_OPERATIONS}`);
  const copy: WriteOperation[] = [];
  for (let i = 0; i < length; i++) copy.push(ownOperation(batch[i] as WriteOperation));
  return copy;
}

function ownOperation(operation: WriteOperation): WriteOperation {
  const { type, cf, key } = operation;
  if (type === 'put') return { type, cf: ownText(cf), key: ownBytes(key), value: ownBytes(operation.value) };
  if (type === 'delete') return { type, cf: ownText(cf), key: ownBytes(key) };
  throw new TypeKVError('InvalidArgument', `an operation is neither 'put' nor 'delete'`);
}

function kindOf(value: unknown): string {
  return value === null ? 'null' : typeof value;
}

/**
 * Deeply freezes plain data that the solution shares with the given code. JavaScript cannot freeze bytes: see `share`.
 * @param name what the solution calls the data, such as `peer.region`. Without a name, a change throws JavaScript's
 *   `TypeError`, which has the line, too. That is much faster, so it suits tests with thousands of inputs
 */
export function frozen<Data>(data: Data, name?: string): Data {
  if (!isContainer(data) || Object.isFrozen(data)) return data;
  if (name === undefined) {
    for (const value of Object.values(data)) frozen(value);
    return Object.freeze(data);
  }
  for (const [path, value] of children(data, name)) frozen(value, path);
  refuseChanges(data, (access) => {
    throw changedInPlace(`Your code changed \`${name}${access}\``, callerFrames());
  });
  return data;
}

/**
 * Like `frozen`, but also copies the bytes in the data.
 * @param named the data, by the names that the solution has for them
 * @returns a function that fails the run if the bytes have changed since. It gets the name of the solution's function
 */
export function share(named: Readonly<Record<string, unknown>>): (called: string) => void {
  const buffers: { path: string; bytes: Uint8Array; copy: Uint8Array }[] = [];
  const collect = (value: unknown, path: string): void => {
    if (value instanceof Uint8Array) buffers.push({ path, bytes: value, copy: copyBytes(value) });
    else if (isContainer(value)) for (const [inner, child] of children(value, path)) collect(child, inner);
  };
  for (const [name, data] of Object.entries(named)) collect(frozen(data, name), name);
  return (called) => {
    const changed = buffers.find(({ bytes, copy }) => !equalBytes(bytes, copy));
    if (changed !== undefined) throw changedInPlace(`${called} changed the bytes of \`${changed.path}\``);
  };
}

function isContainer(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !ArrayBuffer.isView(value);
}

/** The objects in an object or an array, each with its path. */
function children(data: object, path: string): [path: string, value: unknown][] {
  return Object.entries(data)
    .filter(([, value]) => typeof value === 'object')
    .map(([key, value]) => [Array.isArray(data) ? `${path}[${key}]` : `${path}.${key}`, value]);
}

function changedInPlace(what: string, frames: readonly string[] = []): Error {
  const message = `${what} in place, but the given code still uses this object. Make a copy, and change the copy.`;
  return violation('unmodified input', [message, ...frames].join('\n'));
}
