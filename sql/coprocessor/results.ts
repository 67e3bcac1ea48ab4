/** The encoding of a coprocessor's result: a sequence of rows, or the error that an expression threw. */
import { bytesOf, concatBytes } from '#kit/bytes';
import { SqlError } from '#kit/sql/errors';
import { decodeRow } from '#labs/lab6a/row-codec';
import type { Value } from '#kit/sql/value';

/** A row in which the values that the query does not need are `undefined`. The other values keep their positions. */
export type PartialRow = readonly (Value | undefined)[];

const ROWS = Uint8Array.of(0);
const ERROR = Uint8Array.of(1);
export const LENGTH_BYTES = 4;

const decoder = new TextDecoder();

/** Joins encoded rows, each prefixed with its length. One buffer for all of them costs much less than one per row. */
export function encodeRows(rows: readonly Uint8Array[]): Uint8Array {
  const bytes = new Uint8Array(rows.reduce((sum, row) => sum + LENGTH_BYTES + row.length, ROWS.length));
  const prefixes = new DataView(bytes.buffer);
  bytes.set(ROWS);
  let at = ROWS.length;
  for (const row of rows) {
    prefixes.setUint32(at, row.length);
    bytes.set(row, at + LENGTH_BYTES);
    at += LENGTH_BYTES + row.length;
  }
  return bytes;
}

export function encodeError({ code, sqlState, message }: SqlError): Uint8Array {
  return concatBytes(ERROR, bytesOf(JSON.stringify({ code, sqlState, message })));
}

/**
 * Decodes the rows that a store returned.
 * @param width the number of values in a row. Missing values become NULL
 * @throws SqlError if the result is an error
 */
export function* decodeResults(bytes: Uint8Array, width: number): Generator<Value[]> {
  if (bytes[0] === ERROR[0]) {
    const { code, sqlState, message } = JSON.parse(decoder.decode(bytes.subarray(1))) as SqlError;
    throw new SqlError(code, sqlState, message);
  }
  const { buffer, byteOffset, byteLength } = bytes;
  const view = new DataView(buffer, byteOffset, byteLength);
  for (let at = ROWS.length; at < bytes.length;) {
    const start = at + LENGTH_BYTES;
    at = start + view.getUint32(at);
    const row = decodeRow(bytes.subarray(start, at));
    for (let i = 0; i < width; i++) row[i] ??= null;
    yield row as Value[];
  }
}
