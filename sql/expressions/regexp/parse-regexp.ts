/** Parses a regular expression in the syntax of PCRE, which MariaDB uses, without recursion and conditions. */
import { type SqlError, sqlError, unsupported } from '#kit/sql/errors';

export type RegexpNode =
  /** One character, or an assertion such as `\b`. `source` is in JavaScript's syntax, and never backtracks. */
  | { readonly kind: 'character' | 'assertion'; readonly source: string; readonly ignoresCase: boolean }
  | { readonly kind: 'sequence' | 'alternatives'; readonly items: readonly RegexpNode[] }
  | { readonly kind: 'capture'; readonly group: number; readonly body: RegexpNode }
  | { readonly kind: 'backreference'; readonly group: number; readonly ignoresCase: boolean }
  | { readonly kind: 'atomic'; readonly body: RegexpNode }
  | { readonly kind: 'lookaround'; readonly body: RegexpNode; readonly isBehind: boolean; readonly isNegated: boolean }
  | RepeatNode;

export interface RepeatNode {
  readonly kind: 'repeat';
  readonly body: RegexpNode;
  readonly min: number;
  readonly max: number;
  readonly isLazy: boolean;
}

/** PCRE has the same limit. */
const NESTING_MAX = 250;

const ASSERTIONS: Readonly<Record<string, string>> = {
  '\\A': '^',
  '\\z': '$',
  '\\Z': '(?=\\n?$)',
  '\\b': '\\b',
  '\\B': '\\B',
  '[[:<:]]': '\\b(?=\\w)',
  '[[:>:]]': '\\b(?<=\\w)',
};

const POSIX_CLASSES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    alnum: '\\p{L}\\p{N}',
    alpha: '\\p{L}',
    ascii: '\\x00-\\x7f',
    blank: '\\t\\p{Zs}',
    cntrl: '\\p{Cc}',
    digit: '\\p{Nd}',
    graph: '\\p{L}\\p{M}\\p{N}\\p{P}\\p{S}',
    lower: '\\p{Ll}',
    print: '\\p{L}\\p{M}\\p{N}\\p{P}\\p{S}\\p{Zs}',
    punct: '\\p{P}$+<=>\\^`|~',
    space: '\\s',
    upper: '\\p{Lu}',
    word: '\\p{L}\\p{N}_',
    xdigit: '0-9A-Fa-f',
  }),
);

const ESCAPE = /\\(?:[pPxu]\{[^{}]*\}|[pP]\w|x[\da-fA-F]{2}|u[\da-fA-F]{4}|c[a-zA-Z]|[^])/uy;
const CLASS_ITEM = new RegExp(`${ESCAPE.source}|\\[:\\w+:\\]|[^]`, 'uy');

/** @throws SqlError ER_REGEXP_ERROR if the pattern is invalid */
export function parseRegexp(pattern: string, isCaseSensitive: boolean): RegexpNode {
  // `\Q…\E` quotes the characters in it.
  const plain = pattern.replace(/\\Q([^]*?)(?:\\E|$)|\\[^]/g, (escape, quoted?: string) =>
    quoted === undefined ? escape : Array.from(quoted, literal).join(''),
  );
  return new RegexpParser(plain, isCaseSensitive ? '' : 'i').parse();
}

export function invalidRegexp(reason: string): SqlError {
  return sqlError('ER_REGEXP_ERROR', `Got error '${reason}' from regexp`);
}

class RegexpParser {
  private position = 0;
  private depth = 0;
  /** The number of capturing groups. The first group has the number 1. */
  private groups = 0;
  private readonly namedGroups = new Map<string, number>();
  private referencedMax = 0;

  /** @param flags the active ones of `i`, `m`, `s` and `x` */
  constructor(
    private readonly pattern: string,
    private flags: string,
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
      const flags = this.accept(/\(\?([imsx]*)(?:-([imsx]*))?\)/y);
      if (flags) this.changeFlags(flags);
      else items.push(this.repeated(this.atom()));
    }
    return { kind: 'sequence', items };
  }

  private skipComments(): void {
    while (this.accept(/\(\?#[^)]*\)/y) || (this.flags.includes('x') && this.accept(/\s+|#[^\n]*/y)));
  }

  private changeFlags([, added = '', removed = '']: RegExpExecArray): void {
    this.flags = Array.from('imsx')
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
    const node: RegexpNode = { kind: 'repeat', body, min, max, isLazy: mode === '?' };
    return mode === '+' ? { kind: 'atomic', body: node } : node;
  }

  private atom(): RegexpNode {
    const ignoresCase = this.flags.includes('i');
    if (this.accept(/[*+?]|\{\d+(?:,\d*)?\}/y)) throw invalidRegexp('nothing to repeat');
    if (this.accept(/\(/y)) return this.group();
    const assertion = this.accept(/[$^]|\\[AzZbB]|\[\[:[<>]:\]\]/y)?.[0];
    if (assertion !== undefined) {
      const ofLine = assertion === '^' ? '(?<![^\\n])' : '(?![^\\n])';
      const source = ASSERTIONS[assertion] ?? (this.flags.includes('m') ? ofLine : assertion);
      return { kind: 'assertion', source, ignoresCase: false };
    }
    const reference = this.accept(/\\([1-9]\d*)|\\k<(\w+)>/y);
    if (reference === null) return { kind: 'character', source: this.character(), ignoresCase };
    const group = reference[2] === undefined ? Number(reference[1]) : (this.namedGroups.get(reference[2]) ?? Infinity);
    this.referencedMax = Math.max(this.referencedMax, group);
    return { kind: 'backreference', group, ignoresCase };
  }

  /** Parses what follows an opening parenthesis. */
  private group(): RegexpNode {
    const look = this.accept(/\?(<?)([=!])/y);
    if (look) return { kind: 'lookaround', body: this.body(), isBehind: look[1] === '<', isNegated: look[2] === '!' };
    if (this.accept(/\?>/y)) return { kind: 'atomic', body: this.body() };
    const flags = this.accept(/\?([imsx]*)(?:-([imsx]*))?:/y);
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

  private character(): string {
    if (this.accept(/\./y)) return this.flags.includes('s') ? '[^]' : '[^\\n]';
    let source = this.accept(/\[\^?/y)?.[0];
    if (source === undefined) {
      const escape = this.accept(ESCAPE)?.[0];
      if (escape === undefined && this.accept(/\\/y)) throw invalidRegexp('\\ at end of pattern');
      return escape === undefined ? literal(this.accept(/[^]/uy)![0]) : translateEscape(escape);
    }
    // The first character of a class can be `]`.
    do {
      const item = this.accept(CLASS_ITEM)?.[0];
      if (item === undefined) throw invalidRegexp('missing terminating ] for character class');
      source += translateClassItem(item);
    } while (!this.accept(/\]/y));
    return `${source}]`;
  }
}

function literal(character: string): string {
  return `\\u{${character.codePointAt(0)!.toString(16)}}`;
}

function translateClassItem(item: string): string {
  if (item.startsWith('\\')) return translateEscape(item);
  if (!item.startsWith('[:')) return item === '-' ? item : literal(item);
  const found = POSIX_CLASSES.get(item.slice(2, -2));
  if (found === undefined) throw invalidRegexp('unknown POSIX class name');
  return found;
}

/** JavaScript refuses a backslash before most punctuation, and writes code points and scripts in another way. */
function translateEscape(escape: string): string {
  if (!/^\\[a-z\d]/i.test(escape)) return literal(escape.slice(1));
  return escape
    .replace(/^\\x\{/, '\\u{')
    .replace(/^(\\[pP])(\w)$/, '$1{$2}')
    .replace(/^(\\[pP])\{(\w+)\}$/, (whole, start: string, name: string) =>
      isValid(whole) ? whole : `${start}{Script=${name}}`,
    );
}

function isValid(source: string): boolean {
  try {
    return new RegExp(source, 'u').unicode;
  } catch {
    return false;
  }
}
