/**
 * Keeps a solution from changing data that others still use. There are two cases:
 *
 * - If the solution may change a value after it has passed it, the simulation takes a copy. The value may be a subclass
 *   or a proxy of the expected class, so it is read once, and only by means that the solution cannot replace.
 * - If the solution and the given code share a value, a test freezes it. A change then fails the run at once, at the
 *   line that makes it. Otherwise the damage would show much later, and only in rare schedules.
 */
import { assert } from '#kit/assert';
import { copyBytes, equalBytes } from '#kit/bytes';
import type { IteratorRange, WriteBatch, WriteOperation } from '#kit/engine';
import { TypeKVError } from '#kit/errors';

import { changedInPlace } from './failure-from';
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
    // The elements of another typed array may not fit into bytes.
    assert(bytes instanceof Uint8Array || copy.every((byte, i) => byte === (bytes as number[])[i]), 'bytes are lost');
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
  if (value === null) return 'null';
  return typeof value === 'object' && builtInClass(value) !== 'Object' ? builtInClass(value) : typeof value;
}

/** `Map`, `Date` and so on. It is `Object` for a record, and for an instance of a solution's own class. */
export function builtInClass(value: object): string {
  return Object.prototype.toString.call(value).slice('[object '.length, -1);
}

/** Deeply freezes plain data that the solution shares with the given code. Bytes cannot be frozen: see `share`. */
export function frozen<Data>(data: Data): Data {
  if (!isContainer(data) || Object.isFrozen(data)) return data;
  for (const value of Object.values(data)) frozen(value);
  return Object.freeze(data);
}

/**
 * Like `frozen`, but also copies the bytes in the data.
 * @param named the data, by the names that the solution has for them
 * @returns a function that fails the run if the bytes have changed since. It gets the name of the solution's function
 */
export function share(named: Readonly<Record<string, unknown>>): (called: string) => void {
  const buffers: { name: string; bytes: Uint8Array; copy: Uint8Array }[] = [];
  const collect = (value: unknown, name: string): void => {
    if (value instanceof Uint8Array && value.length > 0) buffers.push({ name, bytes: value, copy: copyBytes(value) });
    else if (isContainer(value)) for (const child of Object.values(value)) collect(child, name);
  };
  for (const [name, data] of Object.entries(named)) collect(frozen(data), name);
  return (called) => {
    const changed = buffers.find(({ bytes, copy }) => !equalBytes(bytes, copy));
    if (changed !== undefined) throw changedInPlace(`${called} changed bytes of \`${changed.name}\``);
  };
}

function isContainer(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !ArrayBuffer.isView(value);
}
