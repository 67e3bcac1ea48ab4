/** The encoding of a coprocessor's result: a sequence of rows, or the error that an expression threw. */
import { bytesOf, concatBytes } from '#kit/bytes';
import { SqlError } from '#kit/sql/errors';
import { decodeRow, encodeRow } from '#labs/lab6a/row-codec';
import type { Value } from '#kit/sql/value';

/** A row in which the values that the query does not need are `undefined`. The other values keep their positions. */
export type PartialRow = readonly (Value | undefined)[];

const ROWS = Uint8Array.of(0);
const ERROR = Uint8Array.of(1);
const LENGTH_BYTES = 4;

const decoder = new TextDecoder();

export function encodeRows(rows: readonly Uint8Array[]): Uint8Array {
  return concatBytes(ROWS, ...rows);
}

/** Encodes one row, prefixed with its length, for `encodeRows`. */
export function encodeResult(row: PartialRow): Uint8Array {
  const encoded = encodeRow(row);
  const length = new Uint8Array(LENGTH_BYTES);
  new DataView(length.buffer).setUint32(0, encoded.length);
  return concatBytes(length, encoded);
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
