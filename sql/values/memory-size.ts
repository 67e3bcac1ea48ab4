/** Estimates of the memory that V8 needs for rows and keys, for the memory limit of a statement. */
import type { Row, Value } from '#kit/sql/value';

export const ARRAY_BYTES = 48;
const VALUE_BYTES = 16;
/** An entry of a `Map` or a `Set`, and the header of its key. */
const HASH_ENTRY_BYTES = 80;

const BEYOND_LATIN1 = /[\u0100-\uffff]/;

/** A text has one byte per code unit, or two if any unit needs them. Most weights of collations do. */
function textBytes(text: string): number {
  return BEYOND_LATIN1.test(text) ? 2 * text.length : text.length;
}

export function rowBytes(row: Row): number {
  let bytes = ARRAY_BYTES + VALUE_BYTES * row.length;
  for (const value of row) {
    if (typeof value === 'string') bytes += textBytes(value);
    else if (value instanceof Uint8Array) bytes += value.length;
  }
  return bytes;
}

/** A shorter value needs less memory than the expression or the accumulator that holds it. */
const LARGE_LENGTH_MIN = 256;

/** The size of a long text or of many bytes. 0 for all other values. */
export function largeValueBytes(value: Value): number {
  if (typeof value === 'string') return value.length < LARGE_LENGTH_MIN ? 0 : textBytes(value);
  return value instanceof Uint8Array && value.length >= LARGE_LENGTH_MIN ? value.length : 0;
}

/** The size of a key in a hash table. */
export function keyBytes(key: string): number {
  return HASH_ENTRY_BYTES + textBytes(key);
}
