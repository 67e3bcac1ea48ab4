/** Prints messages of a solution's own design. Nothing is known about their shape, except that they are plain data. */
import { printBytes } from '#kit/bytes';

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
function shorten(text: string): string {
  return text.length <= TEXT_MAX ? text : `${text.slice(0, TEXT_MAX / 4)}…${text.slice((-TEXT_MAX * 3) / 4 + 1)}`;
}
