import { Decimal } from '#kit/sql/decimal';
import type { Value } from '#kit/sql/value';

/** Copies bytes into the middle of a larger buffer. The server's handles and binary values are such views, too. */
export function viewOf(bytes: Uint8Array): Uint8Array {
  const buffer = new Uint8Array(bytes.length + 5).fill(0xa5);
  buffer.set(bytes, 3);
  return buffer.subarray(3, 3 + bytes.length);
}

/** An equal value that is another object. */
export function copyOfValue<Column extends Value | undefined>(value: Column): Column | Value {
  if (value instanceof Decimal) return new Decimal(value.unscaled, value.scale);
  return value instanceof Uint8Array ? viewOf(value) : value;
}
