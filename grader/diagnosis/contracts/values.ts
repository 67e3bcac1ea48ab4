/** Compares and prints the values of a clause. */
import { equalValues, printBoth } from '#harness/checkers/difference';
import type { Comparison } from '#harness/report/story/comparison';
import { printBytes } from '#kit/bytes';

import type { Values } from './contract';

/**
 * Prints plain data. A string stands for itself, so a contract can describe a value in words. `undefined` is "nothing",
 * and an empty list is "none".
 */
export function showValue(value: unknown): string {
  if (value === undefined) return 'nothing';
  if (value instanceof Uint8Array) return printBytes(value);
  if (Array.isArray(value)) return value.length === 0 ? 'none' : value.map(showNested).join(', ');
  // eslint-disable-next-line typescript/no-base-to-string -- the value is not an object
  if (!isObject(value)) return String(value);
  const fields = Object.entries(value).filter(([, field]) => field !== undefined);
  return fields.length === 0 ? '{}' : fields.map(([name, field]) => `${name} ${showNested(field)}`).join(', ');
}

const LISTED_MAX = 6;

/** Prints a list of any length in a few words, for `Call.given`: `1@1, 2@1, 3@1, … 900@4 (900 in all)`. */
export function showList(items: readonly unknown[]): string {
  if (items.length <= LISTED_MAX) return showValue(items);
  return `${showValue(items.slice(0, LISTED_MAX / 2))}, … ${showNested(items.at(-1))} (${items.length} in all)`;
}

function showNested(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(showNested).join(', ')}]`;
  return isObject(value) && !(value instanceof Uint8Array) ? `{${showValue(value)}}` : showValue(value);
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}

/** The maximum number of values in a table, and of characters in a value. */
const [VALUES_MAX, TEXT_MAX] = [8, 400];

/** Prints the values around the first one that differs. */
export function comparisonOf(values: Values): Comparison {
  const all = Object.entries(values);
  const first = all.findIndex(([, [expected, yours]]) => !equalValues(expected, yours));
  const from = Math.max(0, Math.min(first - VALUES_MAX / 2, all.length - VALUES_MAX));
  return all.slice(from, from + VALUES_MAX).map(([label, value]) => ({
    label: excerpt(label, 0),
    ...(value.length > 2 && { before: excerpt(showValue(value[2]), 0) }),
    ...showPair(value[0], value[1]),
  }));
}

/** Equal values get equal texts, and different values get different texts. */
function showPair(expected: unknown, yours: unknown): { expected: string; yours: string } {
  const [wanted, found] = printBoth(expected, yours, showValue);
  if (equalValues(expected, yours)) return { expected: excerpt(wanted, 0), yours: excerpt(wanted, 0) };
  const at = [...wanted].findIndex((character, i) => character !== found[i]);
  const from = Math.max(wanted.length, found.length) <= TEXT_MAX ? 0 : (at < 0 ? wanted.length : at) - TEXT_MAX / 2;
  return { expected: excerpt(wanted, from), yours: excerpt(found, from) };
}

function excerpt(text: string, from: number): string {
  const start = Math.max(0, from);
  return `${start > 0 ? '…' : ''}${text.slice(start, start + TEXT_MAX)}${text.length > start + TEXT_MAX ? '…' : ''}`;
}
