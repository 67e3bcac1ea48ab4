/** Prints and compares the data of a protocol that the harness does not know. */
import { shorten } from '#harness/verdict/verdict';

import { NO_ANSWER } from './api';

const PRINTED_MAX = 500;

/** Prints a value as in source code: `{key: "x", votes: [1, 2]}`. A long text is cut. */
export function printData(value: unknown): string {
  return shorten(canonical(value), PRINTED_MAX);
}

export function isSameData(left: unknown, right: unknown): boolean {
  return canonical(left) === canonical(right);
}

/**
 * A text that is equal for two values if they have the same content. The order of fields and of the items of sets and
 * maps does not matter, and neither do fields that are `undefined`.
 *
 * @param around the objects that contain the value
 */
export function canonical(value: unknown, around: readonly object[] = []): string {
  if (value === NO_ANSWER) return 'no answer';
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value === 'function') return 'a function';
  if (typeof value !== 'object' || value === null) return String(value);
  if (value instanceof Promise) return 'a Promise that was not awaited';
  if (around.includes(value)) return 'a cycle';
  const inner = (item: unknown): string => canonical(item, [...around, value]);
  const sorted = (items: string[]): string => `{${items.sort().join(', ')}}`;
  if (value instanceof Uint8Array) return `bytes [${value.join(', ')}]`;
  if (Array.isArray(value)) return `[${Array.from(value, inner).join(', ')}]`;
  if (value instanceof Set) return `Set ${sorted(Array.from(value, inner))}`;
  if (value instanceof Map) return `Map ${sorted(Array.from(value, (entry) => entry.map(inner).join(': ')))}`;
  const fields = Object.entries(value).filter(([, field]) => field !== undefined);
  return sorted(fields.map(([name, field]) => `${/^\w+$/.test(name) ? name : inner(name)}: ${inner(field)}`));
}
