/** Parses a regular expression in the syntax of PCRE, which MariaDB uses, without recursion and conditions. */
import { type SqlError, sqlError, unsupported } from '#kit/sql/errors';

import { VERTICAL_SPACE, complement, escapedClass, posixClass } from './character-classes';

export type RegexpNode =
  | CharacterNode
  | AssertionNode
  | { readonly kind: 'sequence' | 'alternatives'; readonly items: readonly RegexpNode[] }
  | { readonly kind: 'capture'; readonly group: number; readonly body: RegexpNode }
  | { readonly kind: 'backreference'; readonly group: number; readonly ignoresCase: boolean }
  | { readonly kind: 'atomic'; readonly body: RegexpNode }
  | { readonly kind: 'lookaround'; readonly body: RegexpNode; readonly isBehind: boolean; readonly isNegated: boolean }
  | RepeatNode;

/** One character of a set. The fields are in JavaScript's syntax. */
export interface CharacterNode {
  readonly kind: 'character';
  /** Single characters and ranges, as between the brackets of a class. */
  readonly ranges: string;
  /** Named classes, such as that of `\w`. As in PCRE, `ignoresCase` does not apply to them. */
  readonly classes: readonly string[];
  readonly isNegated: boolean;
  readonly ignoresCase: boolean;
}

/** A test of a position, such as `\b`, in JavaScript's syntax. */
export interface AssertionNode {
  readonly kind: 'assertion';
  readonly source: string;
}

export interface RepeatNode {
  readonly kind: 'repeat';
  readonly body: RegexpNode;
  readonly min: number;
  readonly max: number;
  readonly isLazy: boolean;
}

/** PCRE has the same limits. */
const NESTING_MAX = 250;
const COUNT_MAX = 65_535;

/** `\w` stands for the class of word characters. */
const ASSERTIONS: Readonly<Record<string, string>> = {
  '^': '^',
  $: '(?=\\n?$)',
  '\\A': '^',
  '\\z': '$',
  '\\Z': '(?=\\n?$)',
  '\\b': '(?<=\\w)(?!\\w)|(?<!\\w)(?=\\w)',
  '\\B': '(?<=\\w)(?=\\w)|(?<!\\w)(?!\\w)',
  '[[:<:]]': '(?<!\\w)(?=\\w)',
  '[[:>:]]': '(?<=\\w)(?!\\w)',
};
/** No line begins after a final line end. */
const MULTILINE_ASSERTIONS: Readonly<Record<string, string>> = { '^': '^|(?<=\\n)(?!$)', $: '(?![^\\n])' };

/** `\b` is a backspace only in a class. */
const CONTROL_CHARACTERS: Readonly<Record<string, number>> = { a: 7, b: 8, t: 9, n: 10, f: 12, r: 13, e: 27 };

const ESCAPE = /\\(?:[opPxu]\{[^{}]*\}|[pP]\w|x[\da-fA-F]{1,2}|u[\da-fA-F]{4}|c[a-zA-Z]|[0-7]{1,3}|[^])/uy;
const CLASS_ITEM = new RegExp(`${ESCAPE.source}|\\[:\\^?\\w+:\\]|[^]`, 'uy');

interface RegexpOptions {
  readonly isCaseSensitive: boolean;
  /** Whether the pattern and the texts are bytes, with one code unit for each. */
  readonly isBytes: boolean;
}

/** @throws SqlError ER_REGEXP_ERROR if the pattern is invalid, and ER_NOT_SUPPORTED_YET for rare syntax */
export function parseRegexp(pattern: string, { isCaseSensitive, isBytes }: RegexpOptions): RegexpNode {
  // `\Q…\E` quotes the characters in it.
  const plain = pattern.replace(/\\Q([^]*?)(?:\\E|$)|\\[^]/g, (escape, quoted?: string) =>
    quoted === undefined ? escape : Array.from(quoted, (each) => literal(each.codePointAt(0)!)).join(''),
  );
  return new RegexpParser(plain, isCaseSensitive ? '' : 'i', isBytes).parse();
}

/** `\R` */
const LINE_BREAK: RegexpNode = {
  kind: 'atomic',
  body: {
    kind: 'alternatives',
    items: [{ kind: 'sequence', items: [oneOf('\\r'), oneOf('\\n')] }, oneOf(VERTICAL_SPACE)],
  },
};

function oneOf(source: string): CharacterNode {
  return { kind: 'character', ranges: '', classes: [source], isNegated: false, ignoresCase: false };
}

function invalidRegexp(reason: string): SqlError {
  return sqlError('ER_REGEXP_ERROR', `Got error '${reason}' from regexp`);
}

class RegexpParser {
  private position = 0;
  private depth = 0;
  /** The number of capturing groups. The first group has the number 1. */
  private groups = 0;
  private readonly namedGroups = new Map<string, number>();
  private referencedMax = 0;

  /** @param flags the active ones of `i`, `m`, `s`, `x` and `U` */
  constructor(
    private readonly pattern: string,
    private flags: string,
    private readonly isBytes: boolean,
  ) {}

  parse(): RegexpNode {
    const node = this.alternatives();
    if (this.position < this.pattern.length) throw invalidRegexp('unmatched closing parenthesis');
    if (this.referencedMax > this.groups) throw invalidRegexp('reference to a group that does not exist');
    return node;
  }

  private accept(sticky: RegExp): RegExpExecArray | null {
    sticky.lastIndex = this.position;
    const found = sticky.exec(this.pattern);
    if (found !== null) this.position = sticky.lastIndex;
    return found;
  }

  private alternatives(): RegexpNode {
    const items = [this.sequence()];
    while (this.accept(/\|/y)) items.push(this.sequence());
    return { kind: 'alternatives', items };
  }

  private sequence(): RegexpNode {
    const items: RegexpNode[] = [];
    for (this.skipComments(); !this.accept(/(?=[|)]|$)/y); this.skipComments()) {
      const flags = this.accept(/\(\?(?!\w*xx)([imsxU]*)(?:-([imsxU]*))?\)/y);
      if (flags) this.changeFlags(flags);
      else items.push(this.repeated(this.atom()));
    }
    return { kind: 'sequence', items };
  }

  private skipComments(): void {
    while (
      this.accept(/\(\?#[^)]*\)/y) ||
      (this.flags.includes('x') && this.accept(/\p{Pattern_White_Space}+|#[^\n]*/uy))
    );
  }

  private changeFlags([, added = '', removed = '']: RegExpExecArray): void {
    this.flags = Array.from('imsxU')
      .filter((flag) => (this.flags + added).includes(flag) && !removed.includes(flag))
      .join('');
  }

  private repeated(body: RegexpNode): RegexpNode {
    this.skipComments();
    const found = this.accept(/(?:([*+?])|\{(\d+)(?:,(\d*))?\})([?+]?)/y);
    if (found === null) return body;
    const [, sign, from, to = from, mode] = found;
    const min = sign === undefined ? Number(from) : Number(sign === '+');
    const max = sign === '?' ? 1 : to ? Number(to) : Infinity;
    if (min > max) throw invalidRegexp('numbers out of order in {} quantifier');
    if (Math.max(min, Number(to ?? 0)) > COUNT_MAX) throw invalidRegexp('number too big in {} quantifier');
    const isLazy = mode !== '+' && (mode === '?') !== this.flags.includes('U');
    const node: RegexpNode = { kind: 'repeat', body, min, max, isLazy };
    return mode === '+' ? { kind: 'atomic', body: node } : node;
  }

  private atom(): RegexpNode {
    const ignoresCase = this.flags.includes('i');
    if (this.accept(/[*+?]|\{\d+(?:,\d*)?\}/y)) throw invalidRegexp('nothing to repeat');
    if (this.accept(/\(/y)) return this.group();
    const assertion = this.accept(/[$^]|\\[AzZbB]|\[\[:[<>]:\]\]/y)?.[0];
    if (assertion !== undefined) return this.assertion(assertion);
    if (this.accept(/\\R/y)) return LINE_BREAK;
    // Three digits are the octal code of a character.
    const reference = this.accept(/\\(?![1-3][0-7]{2})([1-9]\d*)|\\k<(\w+)>/y);
    if (reference === null) return this.character();
    const group = reference[2] === undefined ? Number(reference[1]) : (this.namedGroups.get(reference[2]) ?? Infinity);
    this.referencedMax = Math.max(this.referencedMax, group);
    return { kind: 'backreference', group, ignoresCase };
  }

  private assertion(written: string): AssertionNode {
    // PCRE replaces such a boundary with two assertions, and repeats only the second.
    if (written.startsWith('[') && this.accept(/[*+?]|\{\d/y)) throw unsupported(`a repeated ${written} in a REGEXP`);
    const source = (this.flags.includes('m') ? MULTILINE_ASSERTIONS[written] : undefined) ?? ASSERTIONS[written]!;
    return { kind: 'assertion', source: source.replaceAll('\\w', posixClass('word', this.isBytes)!) };
  }

  /** Parses what follows an opening parenthesis. */
  private group(): RegexpNode {
    const look = this.accept(/\?(<?)([=!])/y);
    if (look) return { kind: 'lookaround', body: this.body(), isBehind: look[1] === '<', isNegated: look[2] === '!' };
    if (this.accept(/\?>/y)) return { kind: 'atomic', body: this.body() };
    const flags = this.accept(/\?(?!\w*xx)([imsxU]*)(?:-([imsxU]*))?:/y);
    if (flags) return this.body(flags);
    const name = this.accept(/\?P?<(\w+)>/y)?.[1];
    const other = name === undefined ? this.accept(/\?[^]/y) : null;
    if (other) throw unsupported(`(${other[0]} in a REGEXP`);
    const group = ++this.groups;
    if (name !== undefined && !this.namedGroups.has(name)) this.namedGroups.set(name, group);
    return { kind: 'capture', group, body: this.body() };
  }

  /** A change of the flags ends with its group. */
  private body(changes?: RegExpExecArray): RegexpNode {
    const { flags } = this;
    if (++this.depth > NESTING_MAX) throw invalidRegexp('parentheses are too deeply nested');
    if (changes) this.changeFlags(changes);
    const node = this.alternatives();
    if (!this.accept(/\)/y)) throw invalidRegexp('missing closing parenthesis');
    this.depth--;
    this.flags = flags;
    return node;
  }

  private character(): CharacterNode {
    if (this.accept(/\./y)) return oneOf(this.flags.includes('s') ? '[^]' : '[^\\n]');
    if (this.accept(/\\N(?!\{U)/y)) return oneOf('[^\\n]');
    if (this.accept(/\[([:.=])[^\]]{0,64}\1\]/y))
      throw invalidRegexp('POSIX named classes are supported only within a class');
    const opening = this.accept(/\[\^?/y)?.[0];
    if (opening !== undefined) return this.bracketed(opening === '[^');
    if (this.accept(/\\$/y)) throw invalidRegexp('\\ at end of pattern');
    const item = this.item((this.accept(ESCAPE) ?? this.accept(/[^]/uy)!)[0]);
    return typeof item === 'string' ? oneOf(item) : { ...this.emptySet(), ranges: literal(item) };
  }

  private emptySet(): CharacterNode {
    return { kind: 'character', ranges: '', classes: [], isNegated: false, ignoresCase: this.flags.includes('i') };
  }

  /** Parses what follows an opening bracket. The first character can be `]`. */
  private bracketed(isNegated: boolean): CharacterNode {
    let ranges = '';
    const classes: string[] = [];
    do {
      const first = this.classItem();
      if (typeof first === 'string') classes.push(first);
      else if (this.accept(/-(?!\])/y)) ranges += range(first, this.classItem());
      else ranges += literal(first);
    } while (!this.accept(/\]/y));
    return { ...this.emptySet(), ranges, classes, isNegated };
  }

  private classItem(): number | string {
    if (this.accept(/\[([.=])[^\]]{0,64}\1\]/y)) throw invalidRegexp('POSIX collating elements are not supported');
    const written = this.accept(CLASS_ITEM)?.[0];
    if (written === undefined) throw invalidRegexp('missing terminating ] for character class');
    const [, negation, name] = /^\[:(\^?)(\w+):\]$/.exec(written) ?? [];
    if (name === undefined) return this.item(written);
    const found = posixClass(name, this.isBytes);
    if (found === undefined) throw invalidRegexp('unknown POSIX class name');
    return negation === '' ? found : complement(found);
  }

  /** @returns the code point of a character, or the source of a class */
  private item(written: string): number | string {
    const item = escapedClass(written, this.isBytes) ?? codePointOf(written);
    if (typeof item === 'number' && item > 0x7f && this.isBytes && this.flags.includes('i'))
      throw unsupported('a REGEXP of bytes above 127 that ignores case');
    return item;
  }
}

function literal(codePoint: number): string {
  return `\\u{${codePoint.toString(16)}}`;
}

function range(first: number, last: number | string): string {
  if (typeof last === 'string') throw invalidRegexp('invalid range in character class');
  if (last < first) throw invalidRegexp('range out of order in character class');
  return `${literal(first)}-${literal(last)}`;
}

/** @param written a character, or an escape that stands for one */
function codePointOf(written: string): number {
  if (!/^\\[a-z\d]/i.test(written)) return written.codePointAt(/^\\[^]/.test(written) ? 1 : 0)!;
  if (/^\\c[a-z]$/i.test(written)) return written.charCodeAt(2) % 32;
  const [, hex, octal] = /^\\(?:[xu]\{?([\da-fA-F]+)|(?:o\{)?([0-7]+))\}?$/.exec(written) ?? [];
  const found =
    CONTROL_CHARACTERS[written.slice(1)] ?? (hex === undefined ? parseInt(octal ?? '', 8) : parseInt(hex, 16));
  if (Number.isNaN(found)) throw unsupported(`${written} in a REGEXP`);
  if (found > 0x10ffff || (found >= 0xd800 && found <= 0xdfff)) throw invalidRegexp('invalid code point');
  return found;
}
