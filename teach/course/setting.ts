import { diffChars } from 'diff';
import { LineCounter, type ParsedNode, isAlias, isMap, isScalar, isSeq, parseDocument } from 'yaml';

import { UsageError } from '#grader/usage-error';
import { visibleText } from '#kit/visible-text';

import type { Place } from './course';
import { oddCharacterHint, withoutTypographicQuotes } from './pasted-text';

interface Source {
  readonly placeAt: (offset: number) => Place;
  /** Names a character in the line at this offset that may be the cause of a mistake. */
  readonly hintAt: (offset: number) => string;
  /** Replaces an alias with the node that it refers to. */
  readonly resolve: (node: ParsedNode | null) => ParsedNode | null | undefined;
  readonly text: string;
  readonly warn: Warn | undefined;
}

export type Warn = (message: string) => void;

/**
 * A comment that reads as the rest of a text: `#3`, `#grading`, `# 12 was wrong`, `# of points`. An ordinary comment
 * has a space after its `#`, and begins with another word or a date.
 */
const REST_OF_TEXT = /^[ \t]+(#(?:[^\s#]| (?:\d+(?![\d:/-]|\.\d)|of\b)).*)/;

/** A value of a YAML file, with its key and its line. Each method throws a `UsageError` that names both. */
export class Setting {
  private constructor(
    readonly key: string,
    private readonly offset: number,
    private readonly node: ParsedNode | null | undefined,
    private readonly source: Source,
  ) {}

  /** @param name what messages call the whole file */
  static parse(text: string, file: string, name = 'the course file', warn?: Warn): Setting {
    const lineCounter = new LineCounter();
    // In the failsafe schema every scalar is a string. So the id 00123 and the tag 1.10 keep their zeros.
    const document = parseDocument(text, { schema: 'failsafe', lineCounter, prettyErrors: false, uniqueKeys: false });
    const source: Source = {
      placeAt: (offset) => `${file}:${lineCounter.linePos(offset).line}`,
      hintAt: (offset) => oddCharacterHint(text.split('\n')[lineCounter.linePos(offset).line - 1] ?? ''),
      resolve: (node) => (isAlias(node) ? (node.resolve(document) as ParsedNode | undefined) : node),
      text,
      warn,
    };
    const [problem] = [...document.errors, ...document.warnings];
    if (problem === undefined) return new Setting(name, 0, document.contents, source);
    const [start, end] = problem.pos;
    const hint = source.hintAt(start) || source.hintAt(end);
    throw new UsageError(visibleText(`${source.placeAt(start)}: invalid YAML: ${problem.message}.${hint}`));
  }

  get place(): Place {
    return this.source.placeAt(this.offset);
  }

  get isMap(): boolean {
    return isMap(this.node);
  }

  refuse(message: string): never {
    throw new UsageError(this.describe(message));
  }

  warn(message: string): void {
    this.source.warn?.(this.describe(message));
  }

  /** The message with the line and the key. */
  describe(message: string): string {
    return visibleText(`${this.place}: ${this.key}: ${message}${this.source.hintAt(this.offset)}`);
  }

  text(): string {
    const { node } = this;
    if (isMap(node) || isSeq(node)) this.refuse('expected a single value.');
    const text = isScalar(node) ? withoutTypographicQuotes(String(node.value).trim()) : '';
    return text === '' ? this.refuse('the value is missing.') : text;
  }

  /** Like `text`, for a sentence or a name. YAML ends it at ` #`, so this warns if a part of it seems to be lost. */
  freeText(): string {
    const { node, source } = this;
    const text = this.text();
    if (!isScalar(node) || node.type !== 'PLAIN') return text;
    if (/^(?:null|Null|NULL|~)$/.test(text))
      this.warn(`this is read as the text '${text}'. If you mean no value, remove the key.`);
    const rest = REST_OF_TEXT.exec(source.text.slice(node.range[1]));
    if (rest === null) return text;
    const advice = 'If it belongs to the text, put the whole text in quotes.';
    source.warn?.(
      `${this.place}: ${this.key}: the text is only '${text}', because '${rest[1]}' is a comment. ${advice}`,
    );
    return text;
  }

  /** @param expected describes the pattern, whose first group is the number */
  number(pattern: RegExp, expected: string): number {
    const found = pattern.exec(this.text());
    return found === null ? this.refuse(`expected ${expected}, found '${this.text()}'.`) : Number(found[1]);
  }

  oneOf<const Word extends string>(words: readonly Word[]): Word {
    const text = this.text();
    return words.find((word) => word === text) ?? this.refuse(`unknown value '${text}'. ${suggest(text, words)}`);
  }

  /** Accepts the spellings of YAML 1.2. */
  boolean(): boolean {
    if (['True', 'TRUE'].includes(this.text())) return true;
    if (['False', 'FALSE'].includes(this.text())) return false;
    return this.oneOf(['true', 'false']) === 'true';
  }

  /** The items of a list. A single value is a list of one. */
  items(): readonly Setting[] {
    if (!isSeq(this.node)) return [this];
    const items = this.node.items.map((item) => this.child(this.key, item, item));
    // In `[lab1: 12,5]`, the first item is a map without braces, and the second is the rest of its value.
    const isPair = (item?: Setting): boolean => item?.isMap === true && !'{*'.includes(this.source.text[item.offset]!);
    const rest = items.find(({ node }, i) => isScalar(node) && isPair(items[i - 1]));
    if (this.node.flow === true && rest !== undefined) this.refuseComma('value', rest.text());
    return items;
  }

  /** The values of a map whose keys the user chooses. */
  entries(): readonly Setting[] {
    if (!isMap(this.node)) this.refuse("expected lines of the form 'key: value'.");
    const entries = this.node.items.map(({ key, value }) =>
      this.child(this.child(this.key, key, key).text(), key, value),
    );
    for (const [i, entry] of entries.entries()) {
      if (this.node.flow === true && entry.node === null) {
        if (isScalar(entries[i - 1]?.node)) entries[i - 1]!.refuseComma('value', entry.key);
        if (entries[i + 1]?.isMap === true) entry.refuseComma('key', entries[i + 1]!.key);
      }
      const first = entries.find(({ key }) => key === entry.key)!;
      if (first !== entry) entry.refuse(`this key is also at ${first.place}. Keep one of them.`);
    }
    return entries;
  }

  /**
   * The values of a map with known keys.
   * @param retired the keys of earlier versions that have no effect, each with the advice for its warning
   */
  fields<const Key extends string>(
    keys: readonly Key[],
    retired: Readonly<Record<string, string>> = {},
  ): Partial<Record<Key, Setting>> {
    const entries = this.entries().filter((entry) => {
      const isRetired = Object.hasOwn(retired, entry.key);
      if (isRetired) entry.warn(`this setting has no effect. ${retired[entry.key]}`);
      return !isRetired;
    });
    const unknown = entries.find(({ key }) => !keys.includes(key as Key));
    const followsText = /[a-z], *$/i.test(this.source.text.slice(0, unknown?.offset ?? 0));
    const hint = followsText ? ' If it belongs to the text before the comma, put that text in quotes.' : '';
    unknown?.refuse(`unknown key. ${suggest(unknown.key, keys)}${hint}`);
    return Object.fromEntries(entries.map((entry) => [entry.key, entry])) as Partial<Record<Key, Setting>>;
  }

  private refuseComma(what: 'key' | 'value', rest: string): never {
    const advice = 'Write a number with a point, as in 12.5, and put a text in quotes.';
    this.refuse(`inside { } and [ ], a comma ends the ${what}, so '${rest}' is not part of it. ${advice}`);
  }

  private child(key: string, at: ParsedNode, node: ParsedNode | null): Setting {
    return new Setting(key, at.range[0], this.source.resolve(node), this.source);
  }
}

/** Names the available word that differs in the fewest letters, if these are few, and lists all. */
export function suggest(word: string, available: readonly string[]): string {
  const isWithin = (edits: number, other: string): boolean =>
    diffChars(word, other, { ignoreCase: true, maxEditLength: edits }) !== undefined;
  const [similar] = [1, 2, 3].flatMap((edits) => available.filter((each) => isWithin(edits, each)));
  return `${similar === undefined ? '' : `Did you mean ${similar}? `}Available: ${available.join(', ')}.`;
}
