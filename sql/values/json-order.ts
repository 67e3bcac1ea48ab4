/**
 * MySQL's order of JSON values: `null`, numbers, strings, objects, arrays, `false`, `true`. Like a collation, this
 * module maps a value to a key, and two values compare as the code points of their keys do. No key of a document is the
 * start of another one, so the key of an array can consist of the keys of its items.
 */
import { spend } from '#sql/limits/work';

import { type Json, NUMBER_STEPS, parseJson, sortedMembers, unquoted } from './json-text';

/** The first character of a key. */
const RANK = {
  null: 'a',
  negative: 'b',
  zero: 'c',
  positive: 'd',
  string: 'e',
  object: 'f',
  array: 'g',
  false: 'h',
  true: 'i',
  /** A text that is no JSON. It stands for a date, a time or bytes: see `convert`. */
  opaque: 'j',
} as const;

/** Ends the digits of a number and the items of an array. It is less than all digits and ranks. */
const END = '.';
/** Ends the digits of a negative number. It is greater than all digits. */
const NEGATIVE_END = ':';

const EXPONENT_MAX = 1e9;

/** The key for comparisons. Equal values have the same key, however they are written. */
export function jsonKey(text: string): string {
  const json = parseJson(text);
  return json === undefined ? RANK.opaque + text : keyOf(json);
}

/** The key for `ORDER BY`, which sorts arrays by their length first. */
export function jsonSortKey(text: string): string {
  const json = parseJson(text);
  if (json === undefined) return RANK.opaque + text;
  const isArray = typeof json !== 'string' && json.keys === undefined;
  return isArray ? RANK.array + fixedWidth(json.items.length) + keyOf(json) : keyOf(json);
}

function keyOf(json: Json): string {
  if (json === 'null' || json === 'false' || json === 'true') return RANK[json];
  if (typeof json === 'string') return json[0] === '"' ? stringKey(unquoted(json)) : numberKey(json);
  const { items, keys } = json;
  return keys === undefined ? RANK.array + items.map(keyOf).join('') + END : objectKey(keys, items);
}

/** Two zero characters end a string, so a zero character within it is escaped. */
function stringKey(text: string): string {
  return `${RANK.string}${text.replaceAll('\0', '\0\x01')}\0\0`;
}

/** The size decides first, and then the members, in the order in which MySQL stores them. */
function objectKey(names: readonly string[], items: readonly Json[]): string {
  const members = sortedMembers(names, items);
  const keys = members.map(({ name, item }) => stringKey(name) + keyOf(item));
  return RANK.object + fixedWidth(members.length) + keys.join('');
}

/** The position of the point decides first, and then the significant digits. A negative number has both inverted. */
function numberKey(text: string): string {
  spend(NUMBER_STEPS);
  const [, sign, whole = '', fraction = '', exponent = '0'] = /^(-?)(\d+)(?:\.(\d*))?(?:[eE](.+))?$/.exec(text)!;
  const significant = /[1-9](?:\d*[1-9])?/.exec(whole + fraction);
  if (significant === null) return RANK.zero;
  const point = whole.length - significant.index + Number(exponent);
  const digits = fixedWidth(EXPONENT_MAX + Math.max(-EXPONENT_MAX, Math.min(point, EXPONENT_MAX))) + significant[0];
  if (sign === '') return RANK.positive + digits + END;
  return RANK.negative + digits.replace(/\d/g, (digit) => String(9 - Number(digit))) + NEGATIVE_END;
}

function fixedWidth(count: number): string {
  return String(count).padStart(10, '0');
}
