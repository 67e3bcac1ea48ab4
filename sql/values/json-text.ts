/** Parses and prints JSON. `JSON.parse` would round large numbers, and would sort keys that look like integers. */
import { bytesOf } from '#kit/bytes';
import type { Value } from '#kit/sql/value';

import { compareText } from './compare-text';
import { toText } from './convert';
import { Coercibility, type SqlType, isExact, isJson } from './sql-type';

/** A scalar is its text as written: a string has its quotes. So has a key. */
export type Json = string | { readonly items: readonly Json[]; readonly keys?: readonly string[] };

export const JSON_TYPE: SqlType = { kind: 'text', coercibility: Coercibility.SYSCONST, declared: { name: 'json' } };

/** MariaDB's limit for nested arrays and objects. */
const DEPTH_MAX = 31;

const SPACE = /[ \t\r\n]*/y;
const WORD = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null/y;
const PLAIN_CHARACTERS = /[ !#-[\]-\uffff]*/y;
const ESCAPE = /\\(?:["\\/bfnrt]|u[\da-fA-F]{4})/y;

class JsonParser {
  private at = 0;

  constructor(private readonly text: string) {}

  document(): Json | undefined {
    const found = this.value(0);
    this.skip(SPACE);
    return this.at === this.text.length ? found : undefined;
  }

  private value(depth: number): Json | undefined {
    const isObject = this.accept('{');
    if (!isObject && !this.accept('[')) return this.scalar();
    if (depth === DEPTH_MAX) return undefined;
    const [items, keys, end]: [Json[], string[], string] = [[], [], isObject ? '}' : ']'];
    while (!this.accept(end)) {
      if (items.length > 0 && !this.accept(',')) return undefined;
      if (isObject) {
        const key = this.scalar();
        if (key?.[0] !== '"' || !this.accept(':')) return undefined;
        keys.push(key);
      }
      const item = this.value(depth + 1);
      if (item === undefined) return undefined;
      items.push(item);
    }
    return isObject ? { items, keys } : { items };
  }

  private scalar(): string | undefined {
    this.skip(SPACE);
    const start = this.at;
    if (!this.accept('"')) return this.skip(WORD) ? this.text.slice(start, this.at) : undefined;
    do this.skip(PLAIN_CHARACTERS);
    while (this.skip(ESCAPE));
    return this.text[this.at++] === '"' ? this.text.slice(start, this.at) : undefined;
  }

  private accept(symbol: string): boolean {
    this.skip(SPACE);
    const isNext = this.text[this.at] === symbol;
    if (isNext) this.at++;
    return isNext;
  }

  private skip(pattern: RegExp): boolean {
    pattern.lastIndex = this.at;
    const isNext = pattern.test(this.text);
    if (isNext) this.at = pattern.lastIndex;
    return isNext;
  }
}

/** @returns `undefined` if the text is no JSON. A document with duplicate keys is `normalized` */
export function parseJson(text: string): Json | undefined {
  const json = new JsonParser(text).document();
  return json !== undefined && hasDuplicateKeys(text) ? normalized(json) : json;
}

/** The text of a value of the type JSON. It stays as it was written, unless an object in it has a key twice. */
export function withoutDuplicateKeys(text: string): string {
  const json = hasDuplicateKeys(text) ? parseJson(text) : undefined;
  return json === undefined ? text : printJson(json);
}

/** Each JSON value that is read from a table is tested, so this builds no tree. For invalid JSON, any result will do. */
function hasDuplicateKeys(text: string): boolean {
  const openObjects: Set<string>[] = [];
  let [stringStart, stringEnd] = [0, 0];
  for (let at = 0; at < text.length; at++) {
    const character = text[at];
    if (character === '"') {
      stringStart = at;
      at = closingQuote(text, at);
      stringEnd = at + 1;
    } else if (character === '{') openObjects.push(new Set());
    else if (character === '}') openObjects.pop();
    else if (character === ':') {
      const key = text.slice(stringStart, stringEnd);
      const names = openObjects.at(-1);
      if (names === undefined || (key.includes('\\') && new JsonParser(key).document() === undefined)) return false;
      if (names.size === names.add(unquoted(key)).size) return true;
    }
  }
  return false;
}

function closingQuote(text: string, openingQuote: number): number {
  let at = openingQuote + 1;
  while (at < text.length && text[at] !== '"') at += text[at] === '\\' ? 2 : 1;
  return at;
}

/**
 * A document as MySQL stores it: see `sortedMembers`. Strings have only the escapes that they need.
 * @param spellNumber by default, a number stays as it is. It may have been a `DECIMAL`, whose zeros MySQL keeps
 */
export function normalized(json: Json, spellNumber = (number: string): string => number): Json {
  if (typeof json === 'string') return /^[-\d]/.test(json) ? spellNumber(json) : withFewestEscapes(json);
  if (json.keys === undefined) return { items: json.items.map((item) => normalized(item, spellNumber)) };
  const members = sortedMembers(json.keys, json.items);
  return {
    items: members.map(({ item }) => normalized(item, spellNumber)),
    keys: members.map(({ key }) => withFewestEscapes(key)),
  };
}

function withFewestEscapes(scalar: string): string {
  return scalar.includes('\\') ? JSON.stringify(JSON.parse(scalar)) : scalar;
}

interface Member {
  readonly key: string;
  /** The key without its quotes and escapes. */
  readonly name: string;
  readonly item: Json;
}

/** The members of an object in MySQL's order: names with fewer bytes come first. Of duplicates, the last one stays. */
export function sortedMembers(keys: readonly string[], items: readonly Json[]): readonly Member[] {
  const byName = new Map<string, Member & { readonly bytes: number }>();
  for (const [i, key] of keys.entries()) {
    const name = unquoted(key);
    byName.set(name, { key, name, item: items[i]!, bytes: /^[\0-\x7f]*$/.test(name) ? name.length : bytesOf(name).length });
  }
  return [...byName.values()].sort((left, right) => left.bytes - right.bytes || compareText(left.name, right.name));
}

export function printJson(json: Json): string {
  if (typeof json === 'string') return json;
  const { items, keys } = json;
  if (keys === undefined) return `[${items.map(printJson).join(', ')}]`;
  return `{${items.map((item, i) => `${keys[i]}: ${printJson(item)}`).join(', ')}}`;
}

/** The text of a scalar: a string without its quotes and escapes. A surrogate without its partner keeps its escape. */
export function unquoted(scalar: string): string {
  if (scalar[0] !== '"') return scalar;
  if (!scalar.includes('\\')) return scalar.slice(1, -1);
  const text = JSON.parse(scalar) as string;
  return /[\ud800-\udfff]/u.test(text) ? scalar : text;
}

/** An SQL value as JSON. A text becomes a string, unless its type is JSON. */
export function jsonOfValue(value: Value, type: SqlType): string {
  if (value === null) return 'null';
  if ('isBoolean' in type) return value === 0n ? 'false' : 'true';
  const text = toText(value, type);
  return isExact(type) || type.kind === 'double' || isJson(type) ? text : JSON.stringify(text);
}
