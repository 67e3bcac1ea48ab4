/** The limit of a single value. `counted` checks it for every expression whose values are strings. */
import { type SqlError, sqlError } from '#kit/sql/errors';
import type { Value } from '#kit/sql/value';
import { toBinary } from '#sql/values/convert';
import type { SqlType } from '#sql/values/sql-type';

const MIB = 1024 * 1024;
export const VALUE_BYTES_MAX = 64 * MIB;
/** A code unit has at most 3 bytes in each character set, so a text up to this length need not be measured. */
const SAFE_LENGTH_MAX = Math.floor(VALUE_BYTES_MAX / 3);

/** @throws SqlError ER_WARN_ALLOWED_PACKET_OVERFLOWED if the `LENGTH` of the value exceeds the limit */
export function checkValueSize(value: Value, type: SqlType): void {
  if (typeof value !== 'string' && !(value instanceof Uint8Array)) return;
  if (value.length <= SAFE_LENGTH_MAX) return;
  if (value.length > VALUE_BYTES_MAX || toBinary(value, type).length > VALUE_BYTES_MAX) throw valueTooLarge();
}

/** A result beyond V8's longest string fails while it is built, before its size can be checked. */
export function isStringOverflow(error: unknown): boolean {
  return (error as Partial<Error> | undefined)?.message === 'Invalid string length';
}

export function valueTooLarge(): SqlError {
  return sqlError(
    'ER_WARN_ALLOWED_PACKET_OVERFLOWED',
    `Result of an expression was larger than ${VALUE_BYTES_MAX / MIB} MiB, the limit of a value. Use smaller values`,
  );
}
