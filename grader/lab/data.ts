/** Copies, prints and compares the data of a protocol that the harness does not know. */
import { builtInClass, ownBytes } from '#harness/simulation/own-data';
import { shorten } from '#harness/verdict/verdict';

import { NO_ANSWER } from './api';

const PRINTED_MAX = 500;
const DEPTH_MAX = 90;

/**
 * A deep copy that reads each field once, so that the test and the solution never share an object.
 *
 * @param refuse gets the name of a part that the copy cannot represent: `a function`
 * @param keepsCollections whether sets and maps are allowed. The network cannot carry them
 */
export function copyData<Value>(whole: Value, refuse: (what: string) => never, keepsCollections = false): Value {
  const copy = (value: unknown, depth: number): unknown => {
    if (typeof value === 'function' || typeof value === 'symbol') refuse(`a ${typeof value}`);
    if (typeof value !== 'object' || value === null) return value;
    if (depth > DEPTH_MAX) refuse(`a cycle, or more than ${DEPTH_MAX} levels of objects`);
    const inner = (item: unknown): unknown => copy(item, depth + 1);
    if (value instanceof Uint8Array) return ownBytes(value);
    if (Array.isArray(value)) return Array.from(value, inner);
    if (keepsCollections && value instanceof Set) return new Set(Array.from(value, inner));
    if (keepsCollections && value instanceof Map) return new Map(Array.from(value, inner) as [unknown, unknown][]);
    const kind = builtInClass(value);
    if (kind !== 'Object') refuse(`an object of the class ${kind}`);
    return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, inner(field)]));
  };
  return copy(whole, 0) as Value;
}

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
  if (value instanceof Date) return `Date ${value.getTime()}`;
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
