/**
 * Part 6a: rows as values of the store. A stored row says which columns it has, so it can still be
 * read after the table has gained or lost columns.
 */
import { bytesOf, concatBytes, textOf } from '#kit/bytes';
import { Decimal } from '#kit/sql/decimal';
import type { Value } from '#kit/sql/value';

const TAGS = {
  null: 0,
  integer: 1,
  unsigned: 2,
  double: 3,
  decimal: 4,
  text: 5,
  binary: 6,
} as const;

/**
 * Encodes the columns of a row, in a format of your choice. Later calls do not change the returned
 * bytes.
 *
 * @param row the value of each column, at the position of the column's id. It is `undefined` if the
 *   column was dropped
 *
 * @hint
 * For each column that exists, write its id, a tag for the kind of its value, and the value. A text
 * or a binary value needs its length in bytes before it.
 */
export function encodeRow(row: readonly (Value | undefined)[]): Uint8Array {
  const pieces: Uint8Array[] = [];
  for (const [id, value] of row.entries()) {
    if (value !== undefined) pieces.push(...encodeColumn(id, value));
  }
  return concatBytes(...pieces);
}

function encodeColumn(id: number, value: Value): Uint8Array[] {
  if (value === null) return [header(id, TAGS.null)];
  if (typeof value === 'bigint') {
    return [withNumber(id, value >= 2n ** 63n ? TAGS.unsigned : TAGS.integer, value)];
  }
  if (typeof value === 'number') return [withNumber(id, TAGS.double, value)];
  const tag =
    value instanceof Decimal ? TAGS.decimal : typeof value === 'string' ? TAGS.text : TAGS.binary;
  const bytes = value instanceof Uint8Array ? value : bytesOf(value.toString());
  const start = header(id, tag, 4);
  new DataView(start.buffer).setUint32(3, bytes.length);
  return [start, bytes];
}

/** Two bytes for the id, one for the tag, and room for more. */
function header(id: number, tag: number, more = 0): Uint8Array {
  const bytes = new Uint8Array(3 + more);
  bytes[0] = id >> 8;
  bytes[1] = id;
  bytes[2] = tag;
  return bytes;
}

function withNumber(id: number, tag: number, value: number | bigint): Uint8Array {
  const bytes = header(id, tag, 8);
  const view = new DataView(bytes.buffer);
  if (typeof value === 'number') view.setFloat64(3, value);
  else view.setBigInt64(3, BigInt.asIntN(64, value));
  return bytes;
}

/**
 * Decodes a row: the inverse of `encodeRow`. It does not know the table, so the bytes must say what
 * kind each value is. `Value` in `#kit/sql/value` lists the kinds.
 *
 * @param bytes may be a part of a larger buffer, which others overwrite later
 * @returns the value of each column, at the position of the column's id; `undefined` for columns
 *   that the row was written without
 */
export function decodeRow(bytes: Uint8Array): (Value | undefined)[] {
  const row: (Value | undefined)[] = [];
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  for (let at = 0; at < bytes.length;) {
    const [id, tag] = [view.getUint16(at), bytes[at + 2]!];
    at += 3;
    if (tag === TAGS.null) {
      row[id] = null;
    } else if (tag <= TAGS.double) {
      row[id] =
        tag === TAGS.double
          ? view.getFloat64(at)
          : tag === TAGS.integer
            ? view.getBigInt64(at)
            : view.getBigUint64(at);
      at += 8;
    } else {
      const start = at + 4;
      at = start + view.getUint32(at);
      row[id] = decodeLong(tag, bytes.subarray(start, at));
    }
  }
  return row;
}

function decodeLong(tag: number, bytes: Uint8Array): Value {
  if (tag === TAGS.binary) return bytes.slice();
  const text = textOf(bytes);
  return tag === TAGS.text ? text : Decimal.parse(text)!;
}
