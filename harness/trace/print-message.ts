/** Prints messages of a solution's own design. Nothing is known about their shape, except that they are plain data. */
import { printBytes } from '#kit/bytes';

import type { MessageNote, PlainValue } from './facts';

/** The maximum length of a whole message, and of one text in it, in characters. */
const MESSAGE_MAX = 200;
const TEXT_MAX = 32;

/** The limits on the items of a collection and on the nesting, from the most detailed to the shortest. */
const DETAILS = [
  { items: 4, depth: 5 },
  { items: 2, depth: 4 },
  { items: 2, depth: 2 },
  { items: 2, depth: 1 },
  { items: 2, depth: 0 },
];

/** Stands for a part that the caller has left out. */
export const OMITTED = Symbol('omitted');

type Detail = (typeof DETAILS)[number];

/**
 * Prints the fields of a message except `type`, in one line: `term 3, entries [{term 3, key "x"}, …5 more], commit 7`.
 * A long message loses the details of its collections first, so that the fields after a collection are still shown.
 */
export function printMessage(message: object): string {
  const fields = Object.entries(message).filter(([name]) => name !== 'type');
  let text = '';
  for (const detail of DETAILS) {
    text = printFields(fields, detail).join(', ');
    if (text.length <= MESSAGE_MAX) return text;
  }
  return `${text.slice(0, MESSAGE_MAX - 1)}…`;
}

/** Prints any JSON value. An object is printed like a message, after its `type` if it has one. */
export function printCommand(command: unknown): string {
  if (!isRecord(command)) return shorten(print(command, DETAILS[0]!), MESSAGE_MAX);
  const { type } = command;
  const name = type === undefined ? '' : typeof type === 'string' ? shorten(type) : `type ${print(type, DETAILS[1]!)}`;
  return [name, printMessage(command)].filter(Boolean).join(': ') || '{}';
}

export function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !(Symbol.iterator in value);
}

export function ownMessageNote(message: object): MessageNote {
  const names = namesIn(message);
  const values = valuesIn({ ...message, type: undefined });
  return { summary: printMessage(message), values, ...(names.length > 0 && { names }) };
}

/** The default number of values and objects that a search visits, and the length of a text that it returns. */
const VISITS_MAX = 96;
const VALUE_MAX = 200;

/** The first texts, numbers, booleans and printed bytes in any data, depth first. Empty ones are left out. */
export function valuesIn(data: unknown, visitsMax = VISITS_MAX, lengthMax = VALUE_MAX): PlainValue[] {
  const values = partsOf(data, visitsMax).map((value): PlainValue => {
    if (typeof value === 'boolean') return value;
    // JSON has no Infinity and no NaN.
    if (typeof value === 'number') return Number.isFinite(value) ? value : String(value);
    if (typeof value === 'string' || typeof value === 'bigint') return shorten(String(value), lengthMax);
    return value instanceof Uint8Array && value.length > 0 ? printBytes(value) : '';
  });
  return values.filter((value) => value !== '');
}

/** The first names of fields in the objects that are nested in any data. */
export function namesIn(data: unknown, visitsMax = VISITS_MAX): string[] {
  const names = partsOf(data, visitsMax).slice(1).filter(isRecord).flatMap(Object.keys);
  return [...new Set(names)].slice(0, visitsMax).map((name) => shorten(name, VALUE_MAX));
}

/** The data and their first parts, depth first. */
function partsOf(data: unknown, visitsMax: number): unknown[] {
  const parts: unknown[] = [];
  const visit = (value: unknown): void => {
    parts.push(value);
    if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return;
    const isCollection = Array.isArray(value) || value instanceof Set || value instanceof Map;
    for (const item of isCollection ? value : Object.values(value)) {
      if (parts.length > visitsMax) return;
      visit(item);
    }
  };
  visit(data);
  return parts;
}

function printFields(fields: readonly (readonly [string, unknown])[], detail: Detail): string[] {
  // Without quotes, the name `clerk 1` would run into its value.
  const printName = (name: string): string => (/^\S+$/.test(name) ? shorten(name) : print(name, detail));
  return fields.flatMap(([name, value]) => (value === undefined ? [] : [`${printName(name)} ${print(value, detail)}`]));
}

function print(value: unknown, { items, depth }: Detail): string {
  if (value === OMITTED) return '…';
  if (typeof value === 'string') return JSON.stringify(shorten(value));
  if (typeof value !== 'object' || value === null) return String(value);
  if (value instanceof Uint8Array) return value.length > TEXT_MAX ? `${value.length} bytes` : printBytes(value);
  const inner = { items, depth: depth - 1 };
  if (Array.isArray(value) || value instanceof Set) {
    const all: unknown[] = [...value];
    if (depth === 0 && all.length > 0) return `[…${all.length}]`;
    return `[${firstOf(all, items, (item) => print(item, inner))}]`;
  }
  if (depth === 0) return '{…}';
  if (!(value instanceof Map)) return `{${printFields(Object.entries(value), inner).join(', ')}}`;
  return `{${firstOf([...value], items, ([key, item]) => `${print(key, inner)} ${print(item, inner)}`)}}`;
}

function firstOf<Item>(all: readonly Item[], count: number, printItem: (item: Item) => string): string {
  const more = all.length > count ? [`…${all.length - count} more`] : [];
  return [...all.slice(0, count).map(printItem), ...more].join(', ');
}

/** Keeps both ends of a long text, because values that grow by appending differ only at the end. */
function shorten(text: string, length = TEXT_MAX): string {
  return text.length <= length ? text : `${text.slice(0, length / 4)}…${text.slice((-length * 3) / 4 + 1)}`;
}
