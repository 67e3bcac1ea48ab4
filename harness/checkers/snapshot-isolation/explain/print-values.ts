import { bytesOf, printBytes } from '#kit/bytes';
import { printTimestamp } from '#kit/timestamp';

/** Values with more characters than this are truncated. */
const LONG = 32;

/**
 * Prints a value in quotes, or `nothing` for an absent key. A long value is truncated to its end, because lists grow
 * there.
 */
export function printValue(value: string | null): string {
  if (value === null) return 'nothing';
  return printText(value.length > LONG ? `…${value.slice(1 - LONG)}` : value);
}

export function printText(text: string): string {
  return printBytes(bytesOf(text), 4 * LONG);
}

/** Prints a timestamp; undefined if it is unknown. */
export function printKnown(timestamp: bigint | undefined): string | undefined {
  return timestamp === undefined ? undefined : printTimestamp(timestamp);
}
