import { toHex } from '#kit/bytes';
import type { ColumnType } from '#kit/sql/column-type';
import { Decimal } from '#kit/sql/decimal';
import type { Value } from '#kit/sql/value';
import { encodeKeyValue } from '#labs/lab6a/key-codec';
import { encodeRow } from '#labs/lab6a/row-codec';

/** One sample value of each kind. Their encodings form the fingerprint of the row format. */
const SAMPLES: readonly (readonly [Value, ColumnType])[] = [
  [null, { name: 'int' }],
  [-5n, { name: 'bigint' }],
  [2n ** 63n, { name: 'bigint', isUnsigned: true }],
  [-1.5, { name: 'double' }],
  [new Decimal(-150n, 2), { name: 'decimal', precision: 7, scale: 2 }],
  ['é', { name: 'varchar', length: 9 }],
  [Uint8Array.of(0, 255), { name: 'varbinary', length: 9 }],
  ['-01:02:03', { name: 'time' }],
];

let known: string | undefined;

/**
 * A fingerprint of how lab6a encodes rows and keys. Each solution has its own encoding, and a store may run another
 * solution than a SQL server. If their fingerprints differ, the store cannot decode the server's rows.
 */
export function formatOfRows(): string {
  known ??= [encodeRow(SAMPLES.map(([value]) => value)), ...SAMPLES.map(([value, type]) => encodeKeyValue(value, type))]
    .map(toHex)
    .join();
  return known;
}
