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

export function ownMessageNote(message: object): MessageNote {
  return { summary: printMessage(message), values: valuesIn({ ...message, type: undefined }) };
}

/** The limits of `valuesIn`: the number of values and objects that it visits, and the length of a text. */
const VISITS_MAX = 96;
const VALUE_MAX = 200;

/** The first texts, numbers, booleans and printed bytes in any data, depth first. Empty ones are left out. */
export function valuesIn(data: unknown): PlainValue[] {
  const values: PlainValue[] = [];
  let visits = 0;
  const visit = (value: unknown): void => {
    if (typeof value === 'boolean') values.push(value);
    // JSON has no Infinity and no NaN.
    else if (typeof value === 'number') values.push(Number.isFinite(value) ? value : String(value));
    else if (typeof value === 'string' || typeof value === 'bigint') values.push(shorten(String(value), VALUE_MAX));
    else if (value instanceof Uint8Array) values.push(value.length === 0 ? '' : printBytes(value));
    else if (typeof value === 'object' && value !== null) {
      for (const item of Array.isArray(value) || value instanceof Set || value instanceof Map
        ? value
        : Object.values(value)) {
        if (++visits > VISITS_MAX) return;
        visit(item);
      }
    }
  };
  visit(data);
  return values.filter((value) => value !== '');
}

function printFields(fields: readonly (readonly [string, unknown])[], detail: Detail): string[] {
  return fields.flatMap(([name, value]) => (value === undefined ? [] : [`${shorten(name)} ${print(value, detail)}`]));
}

function print(value: unknown, { items, depth }: Detail): string {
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
