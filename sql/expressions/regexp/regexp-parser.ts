/** What the syntaxes of PCRE and ICU have in common: alternatives, groups, flags and quantifiers. */
import { type SqlError, sqlError } from '#kit/sql/errors';
import { spend } from '#sql/limits/work';

import { namedSet } from './character-sets';
import { type RegexpNode, crlfOr } from './regexp-node';

/** PCRE has the same limits. */
const NESTING_MAX = 250;
const COUNT_MAX = 65_535;
/** The steps for trying one rule of the syntax. */
const RULE_STEPS = 5;

/** Its groups are: `*`, `+` or `?`; the two numbers in braces; and the mode, `?` or `+`. */
export const QUANTIFIER = /(?:([*+?])|\{(\d+)(?:,(\d*))?\})([?+]?)/y;

/** `\v` */
export const VERTICAL_SPACE = String.raw`[\n-\r\x85\u2028\u2029]`;

/** `\R` */
export function lineBreak(): RegexpNode {
  return crlfOr(namedSet(VERTICAL_SPACE));
}

/** PCRE rejects the pattern, but ICU may accept it. */
export class NotPcre extends Error {}

export function invalidRegexp(reason: string): SqlError {
  return sqlError('ER_REGEXP_ERROR', `Got error '${reason}' from regexp`);
}

export abstract class RegexpParser {
  private readonly pattern: string;
  private position = 0;
  /** The number of capturing groups. The first group has the number 1. */
  protected groups = 0;
  private readonly namedGroups = new Map<string, number>();
  /** The bodies of the capturing groups that have ended. */
  protected readonly bodies = new Map<number, RegexpNode>();
  private depth = 0;
  private referencedMax = 0;

  /** @param flags the letters of the active flags, as in `(?i)` */
  constructor(
    pattern: string,
    protected flags: string,
  ) {
    this.pattern = withoutQuotes(pattern);
  }

  /** @throws SqlError ER_REGEXP_ERROR if the pattern is invalid, and ER_NOT_SUPPORTED_YET for rare syntax */
  parse(): RegexpNode {
    const node = this.alternatives();
    if (this.position < this.pattern.length) throw invalidRegexp('unmatched closing parenthesis');
    if (this.referencedMax > this.groups) throw invalidRegexp('reference to a group that does not exist');
    return node;
  }

  /** Parses up to a `|`, a `)` or the end. */
  protected abstract sequence(): RegexpNode;

  protected get ignoresCase(): boolean {
    return this.flags.includes('i');
  }

  protected accept(sticky: RegExp): RegExpExecArray | null {
    spend(RULE_STEPS);
    sticky.lastIndex = this.position;
    const found = sticky.exec(this.pattern);
    if (found !== null) this.position = sticky.lastIndex;
    return found;
  }

  protected changeFlags([, added = '', removed = '']: RegExpExecArray): void {
    const off = new Set(removed);
    this.flags = [...new Set(this.flags + added)].filter((flag) => !off.has(flag)).join('');
  }

  /**
   * @param quantifier a match of `QUANTIFIER`
   * @param isLazyByDefault whether the mode `?` has the opposite meaning
   */
  protected repeat(body: RegexpNode, quantifier: RegExpExecArray, isLazyByDefault = false): RegexpNode {
    const [, sign, from, to = from, mode] = quantifier;
    const min = sign === undefined ? Number(from) : Number(sign === '+');
    const max = sign === '?' ? 1 : to ? Number(to) : Infinity;
    if (min > max) throw invalidRegexp('numbers out of order in {} quantifier');
    if (Math.max(min, Number(to ?? 0)) > COUNT_MAX) throw invalidRegexp('number too big in {} quantifier');
    const isLazy = mode !== '+' && (mode === '?') !== isLazyByDefault;
    const node: RegexpNode = { kind: 'repeat', body, min, max, isLazy };
    return mode === '+' ? { kind: 'atomic', body: node } : node;
  }

  /** @param target the number or the name of a group */
  protected backreference(target: number | string, fold: (codePoint: number) => string): RegexpNode {
    const group = typeof target === 'number' ? target : (this.namedGroups.get(target) ?? Infinity);
    this.referencedMax = Math.max(this.referencedMax, group);
    return { kind: 'backreference', group, fold: this.ignoresCase ? fold : String.fromCodePoint };
  }

  protected capture(name: string | undefined): RegexpNode {
    const group = ++this.groups;
    if (name !== undefined && this.namedGroups.has(name)) throw invalidRegexp('two groups have the same name');
    if (name !== undefined) this.namedGroups.set(name, group);
    const body = this.body();
    this.bodies.set(group, body);
    return { kind: 'capture', group, body };
  }

  /** Parses the rest of a group. A change of the flags ends with its group. */
  protected body(changes?: RegExpExecArray): RegexpNode {
    const { flags } = this;
    if (changes) this.changeFlags(changes);
    const node = this.nested(() => this.alternatives());
    if (!this.accept(/\)/y)) throw invalidRegexp('missing closing parenthesis');
    this.flags = flags;
    return node;
  }

  protected nested<Result>(parse: () => Result): Result {
    if (++this.depth > NESTING_MAX) throw invalidRegexp('parentheses are too deeply nested');
    const result = parse();
    this.depth--;
    return result;
  }

  private alternatives(): RegexpNode {
    const items = [this.sequence()];
    while (this.accept(/\|/y)) items.push(this.sequence());
    return { kind: 'alternatives', items };
  }
}

export function checkedRange(first: number, last: number): readonly [number, number] {
  if (last < first) throw invalidRegexp('range out of order in character class');
  return [first, last];
}

export function checkedCodePoint(codePoint: number): number {
  if (codePoint > 0x10ffff || (codePoint >= 0xd800 && codePoint <= 0xdfff)) throw invalidRegexp('invalid code point');
  return codePoint;
}

/** `\Q…\E` quotes the characters in it. */
function withoutQuotes(pattern: string): string {
  const escaped = (character: string): string => `\\x{${character.codePointAt(0)!.toString(16)}}`;
  return pattern.replace(/\\Q([^]*?)(?:\\E|$)|\\[^]/g, (escape, quoted?: string) =>
    quoted === undefined ? escape : Array.from(quoted, escaped).join(''),
  );
}
