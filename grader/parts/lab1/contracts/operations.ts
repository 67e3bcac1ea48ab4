/** What the contracts of the storage and of the raw requests need to know about operations and errors. */
import { showList } from '#grader/diagnosis/contracts/values';
import { copyBytes, keyId, printBytes } from '#kit/bytes';
import { COLUMN_FAMILIES } from '#kit/column-family';
import type { WriteBatch, WriteOperation } from '#kit/engine';
import { type ErrorCode, TypeKVError } from '#kit/errors';
import { MAX_KEY_BYTES } from '#kit/limits';
import { printEnds } from '#kit/print-ends';

export interface Slot {
  readonly cf: string;
  readonly key: Uint8Array;
}

export function slotId({ cf, key }: Slot): string {
  return `${cf}/${keyId(key)}`;
}

export function showSlot({ cf, key }: Slot): string {
  return `${cf}/${printEnds(key)}`;
}

export function showOperation(operation: WriteOperation): string {
  return `${operation.type} ${showSlot(operation)}${operation.type === 'put' ? `=${printBytes(operation.value)}` : ''}`;
}

export function describeBatch(batch: WriteBatch): string {
  return batch.length === 0 ? 'It got an empty batch.' : `It got the batch ${showList(batch.map(showOperation))}.`;
}

/** The value that a key has after the operation. */
export function valueAfter(operation: WriteOperation): Uint8Array | undefined {
  return operation.type === 'put' ? operation.value : undefined;
}

/** Callers may change their buffers as soon as they have made a call. */
export function copyOperation(operation: WriteOperation): WriteOperation {
  const slot = { cf: operation.cf, key: copyBytes(operation.key) };
  return operation.type === 'put'
    ? { type: 'put', ...slot, value: copyBytes(operation.value) }
    : { type: 'delete', ...slot };
}

export function isFamily(cf: string): boolean {
  return COLUMN_FAMILIES.some((family) => family === cf);
}

/** The codes with which a storage may refuse a batch. Empty if the batch is valid. */
export function refusalsOf(batch: WriteBatch): ErrorCode[] {
  return [
    ...(batch.every(({ cf }) => isFamily(cf)) ? [] : (['UnknownColumnFamily'] as const)),
    ...(batch.every(({ key }) => key.length <= MAX_KEY_BYTES) ? [] : (['KeyTooLarge'] as const)),
  ];
}

export function hasCode(error: unknown, codes: readonly ErrorCode[]): boolean {
  return error instanceof TypeKVError && codes.includes(error.code);
}

/** `the error Stopped`, or `RangeError: …` for an exception that has no code. */
export function showError(error: unknown): string {
  return error instanceof TypeKVError ? `the error ${error.code}` : String(error);
}
