import type { Decimal } from './decimal';

/**
 * A value while a statement runs. Integers are `bigint`, so all 64 bits are exact. Dates are text in one form per type:
 * `2024-02-29`, `2024-02-29 12:00:00.5`. The type of an expression says what its text means.
 */
export type Value = null | bigint | number | Decimal | string | Uint8Array;

/** The values of a row, or of several joined rows, one after the other. */
export type Row = readonly Value[];

export const TRUE = 1n;
export const FALSE = 0n;

/** `TRUE` or `FALSE`: SQL has integers instead of booleans. */
export function booleanOf(condition: boolean): bigint {
  return condition ? TRUE : FALSE;
}
