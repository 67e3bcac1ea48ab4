/** Parses and prints JSON. `JSON.parse` would round large numbers, and would sort keys that look like integers. */
import { bytesOf } from '#kit/bytes';
import { unsupported } from '#kit/sql/errors';
import type { Value } from '#kit/sql/value';
import { STEPS_MAX, spend, tooManySteps } from '#sql/limits/work';

import { compareText } from './compare-text';
import { toText } from './convert';
import { formatDouble } from './format-double';
import { Coercibility, type SqlType, isExact, isJson } from './sql-type';

/** A scalar is its text as written: a string has its quotes. So has a key. */
export type Json = string | JsonContainer;

interface JsonContainer {
  readonly items: readonly Json[];
  readonly keys?: readonly string[];
  /** Whether it is a result of `normalized`. */
  readonly isNormalized?: boolean;
}

export const JSON_TYPE: SqlType = { kind: 'text', coercibility: Coercibility.SYSCONST, declared: { name: 'json' } };

/** MariaDB's limit for nested arrays and objects. */
const DEPTH_MAX = 31;

/** The steps for each value of a document. They include what a function then does with it, such as printing it. */
const SCALAR_STEPS = 24;
const CONTAINER_STEPS = 64;
/** The steps for taking a number apart. */
export const NUMBER_STEPS = 100;

const SPACE = /[ \t\r\n]*/y;
const WORD = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null/y;
const PLAIN_CHARACTERS = /[ !#-[\]-\uffff]*/y;
const ESCAPE = /\\(?:["\\/bfnrt]|u[\da-fA-F]{4})/y;

class JsonParser {
  hasDuplicateKeys = false;
  private at = 0;
  private steps = 0;

  constructor(private readonly text: string) {}

  document(): Json | undefined {
    const found = this.value(0);
    this.skipSpace();
    spend(this.steps);
    return this.at === this.text.length ? found : undefined;
  }

  private value(depth: number): Json | undefined {
    // The limit also holds without a meter, because it bounds the memory of the result.
    if (this.steps > STEPS_MAX) throw tooManySteps();
    const isObject = this.accept('{');
    if (!isObject && !this.accept('[')) return this.scalar();
    if (depth === DEPTH_MAX) return undefined;
    this.steps += CONTAINER_STEPS;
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
    this.hasDuplicateKeys ||= hasDuplicates(keys);
    // An array that has grown has room for 17 items, and its copy has none to spare.
    return isObject ? { items: items.slice(), keys: keys.slice() } : { items: items.slice() };
  }

  private scalar(): string | undefined {
    this.steps += SCALAR_STEPS;
    this.skipSpace();
    const start = this.at;
    if (!this.accept('"')) return this.skip(WORD) ? this.text.slice(start, this.at) : undefined;
    do this.skip(PLAIN_CHARACTERS);
    while (this.text[this.at] === '\\' && this.skip(ESCAPE));
    return this.text[this.at++] === '"' ? this.text.slice(start, this.at) : undefined;
  }

  private accept(symbol: string): boolean {
    this.skipSpace();
    const isNext = this.text[this.at] === symbol;
    if (isNext) this.at++;
    return isNext;
  }

  private skipSpace(): void {
    if (this.text.charCodeAt(this.at) <= 0x20) this.skip(SPACE);
  }

  private skip(pattern: RegExp): boolean {
    pattern.lastIndex = this.at;
    const isNext = pattern.test(this.text);
    if (isNext) this.at = pattern.lastIndex;
    return isNext;
  }
}

/** Whether two keys are the same, even if they have different escapes. */
export function hasDuplicates(keys: readonly string[]): boolean {
  return keys.length > 1 && new Set(keys.map(unquoted)).size < keys.length;
}

/** @returns `undefined` if the text is no JSON. A document with duplicate keys is `normalized` */
export function parseJson(text: string): Json | undefined {
  const parser = new JsonParser(text);
  const json = parser.document();
  return json !== undefined && parser.hasDuplicateKeys ? normalized(json, asDouble) : json;
}

/** The text that a `JSON` column stores. It stays as it was written, unless an object in it has a key twice. */
export function withoutDuplicateKeys(text: string): string {
  const json = parseJson(text);
  return isNormalized(json) ? printJson(json!) : text;
}

export function isNormalized(json: Json | undefined): boolean {
  return typeof json === 'object' && json.isNormalized === true;
}

/**
 * A document as MySQL stores it: see `sortedMembers`. Strings have only the escapes that they need.
 * @param spellNumber by default, a number without an exponent stays as it is, because it may have been a `DECIMAL`
 */
export function normalized(json: Json, spellNumber = withoutExponent): Json {
  if (typeof json === 'string') return /^[-\d]/.test(json) ? spellNumber(json) : withFewestEscapes(json);
  if (json.keys === undefined)
    return { items: json.items.map((item) => normalized(item, spellNumber)), isNormalized: true };
  const members = sortedMembers(json.keys, json.items);
  return {
    items: members.map(({ item }) => normalized(item, spellNumber)),
    keys: members.map(({ key }) => withFewestEscapes(key)),
    isNormalized: true,
  };
}

function withFewestEscapes(scalar: string): string {
  return scalar[0] === '"' && scalar.includes('\\') ? JSON.stringify(JSON.parse(scalar)) : scalar;
}

function withoutExponent(number: string): string {
  return /e/i.test(number) ? asDouble(number) : number;
}

/** MySQL reads a number with a point or an exponent as a double. Here it stays as it is if it would lose digits. */
export function asDouble(number: string): string {
  if (!/[.e]/i.test(number) || !Number.isFinite(Number(number))) return number;
  spend(NUMBER_STEPS);
  const shortest = formatDouble(Number(number));
  if (significantDigits(shortest) !== significantDigits(number)) return number;
  return /[.e]/.test(shortest) ? shortest : `${shortest}.0`;
}

function significantDigits(number: string): string | undefined {
  return /[1-9](?:\d*[1-9])?/.exec(number.replace(/\.|e.*/gi, ''))?.[0];
}

interface Member {
  readonly key: string;
  /** The key without its quotes and escapes. */
  readonly name: string;
  readonly item: Json;
}

/** The members of an object in MySQL's order: names with fewer bytes come first. Of duplicates, the last one stays. */
export function sortedMembers(keys: readonly string[], items: readonly Json[]): readonly Member[] {
  spend(CONTAINER_STEPS * keys.length);
  const byName = new Map<string, Member & { readonly bytes: number }>();
  for (const [i, key] of keys.entries()) {
    const name = unquoted(key);
    const bytes = /^[ -~]*$/.test(name) ? name.length : bytesOf(name).length;
    byName.set(name, { key, name, item: items[i]!, bytes });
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
  if (type.declared?.name === 'bit') throw unsupported('a BIT in JSON: add 0 to it');
  const text = toText(value, type);
  return isExact(type) || type.kind === 'double' || isJson(type) ? text : JSON.stringify(text);
}
