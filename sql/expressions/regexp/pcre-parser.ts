/** Parses a regular expression in the syntax of PCRE, which MariaDB uses, without recursion and conditions. */
import { unsupported } from '#kit/sql/errors';
import { spend } from '#sql/limits/work';

import { inAnyCase, literalSet, simpleFold } from './case-folding';
import { ANY, type CharacterSet, type Range, complement, inRanges, union } from './character-sets';
import { escapedClass, posixClass } from './pcre-classes';
import { type RegexpNode, assertionOf, codePointBefore, oneOf } from './regexp-node';
import {
  NotPcre,
  QUANTIFIER,
  RegexpParser,
  checkedCodePoint,
  checkedRange,
  invalidRegexp,
  lineBreak,
} from './regexp-parser';

const ASSERTIONS: Readonly<Record<string, RegExp>> = {
  '^': /^/y,
  $: /\n?$/y,
  '\\A': /^/y,
  '\\z': /$/y,
  '\\Z': /\n?$/y,
};
/** No line begins after a final line end. */
const MULTILINE_ASSERTIONS: Readonly<Record<string, RegExp>> = { '^': /^|(?<=\n)(?!$)/y, $: /\n|$/y };
/** Each is told whether the characters before and after the position belong to a word. */
const WORD_BOUNDARIES: Readonly<Record<string, (before: boolean, after: boolean) => boolean>> = {
  '\\b': (before, after) => before !== after,
  '\\B': (before, after) => before === after,
  '[[:<:]]': (before, after) => !before && after,
  '[[:>:]]': (before, after) => before && !after,
};

/** `\b` is a backspace only in a class. */
const CONTROL_CHARACTERS: Readonly<Record<string, number>> = { a: 7, b: 8, t: 9, n: 10, f: 12, r: 13, e: 27 };

const ESCAPE = /\\(?:[opPx]\{[^{}]*\}|[pP]\w|x[\da-fA-F]{1,2}|c[a-zA-Z]|[0-7]{1,3}|[^])/uy;
const CLASS_ITEM = new RegExp(`${ESCAPE.source}|\\[:\\^?\\w+:\\]|[^]`, 'uy');

/** Above the depth of the most deeply nested pattern. */
const LENGTH_DEPTH_MAX = 1_300;

const NOT_LINE_FEED: CharacterSet = (codePoint) => codePoint !== 0x0a;

export class PcreParser extends RegexpParser {
  private readonly lookbehinds: RegexpNode[] = [];

  /** @param isBytes whether the pattern and the texts are bytes, with one code unit for each */
  constructor(
    pattern: string,
    flags: string,
    private readonly isBytes: boolean,
  ) {
    super(pattern, flags);
  }

  /** @throws NotPcre, and the errors of `RegexpParser` */
  override parse(): RegexpNode {
    const root = super.parse();
    // Only the outermost alternatives of a lookbehind may differ in their lengths.
    const branches = this.lookbehinds.flatMap((body) => (body.kind === 'alternatives' ? body.items : [body]));
    if (branches.some((branch) => Number.isNaN(this.fixedLength(branch, 0))))
      throw new NotPcre('lookbehind assertion is not fixed length');
    return root;
  }

  /** The number of characters that a node matches. `NaN` if it varies. */
  private fixedLength(node: RegexpNode, depth: number): number {
    spend(1);
    const of = (inner: RegexpNode | undefined): number =>
      // A group can refer to itself.
      inner === undefined || depth > LENGTH_DEPTH_MAX ? NaN : this.fixedLength(inner, depth + 1);
    switch (node.kind) {
      case 'character':
        return 1;
      case 'assertion':
      case 'lookaround':
        return 0;
      case 'sequence':
        return node.items.reduce((sum, item) => (Number.isNaN(sum) ? sum : sum + of(item)), 0);
      case 'alternatives': {
        const length = of(node.items[0]);
        return node.items.slice(1).every((item) => !Number.isNaN(length) && of(item) === length) ? length : NaN;
      }
      case 'capture':
      case 'atomic':
        return of(node.body);
      case 'backreference':
        return of(this.bodies.get(node.group));
      case 'repeat':
        if (node.body.kind === 'lookaround' && !node.body.isBehind) return 0;
        return node.min === node.max ? node.min * of(node.body) : NaN;
      case 'folded':
        return NaN;
    }
  }

  protected sequence(): RegexpNode {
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

  private repeated(body: RegexpNode): RegexpNode {
    this.skipComments();
    const quantifier = this.accept(QUANTIFIER);
    if (quantifier === null) return body;
    if (body.kind === 'assertion') throw new NotPcre('quantifier does not follow a repeatable item');
    return this.repeat(body, quantifier, this.flags.includes('U'));
  }

  private atom(): RegexpNode {
    if (this.accept(QUANTIFIER)) throw invalidRegexp('nothing to repeat');
    if (this.accept(/\(/y)) return this.group();
    const assertion = this.accept(/[$^]|\\[AzZbB]|\[\[:[<>]:\]\]/y)?.[0];
    if (assertion !== undefined) return this.assertion(assertion);
    if (this.accept(/\\R/y)) return lineBreak();
    // Three digits are the octal code of a character.
    const reference = this.accept(/\\(?![1-3][0-7]{2})([1-9]\d*)|\\k<(\w+)>/y);
    return reference ? this.backreference(reference[2] ?? Number(reference[1]), simpleFold) : oneOf(this.character());
  }

  private assertion(written: string): RegexpNode {
    // PCRE replaces such a boundary with two assertions, and repeats only the second.
    if (written.startsWith('[') && this.accept(/[*+?]|\{\d/y)) throw unsupported(`a repeated ${written} in a REGEXP`);
    const isBoundary = WORD_BOUNDARIES[written];
    if (isBoundary === undefined) {
      const multiline = this.flags.includes('m') ? MULTILINE_ASSERTIONS[written] : undefined;
      return assertionOf(multiline ?? ASSERTIONS[written]!);
    }
    const word = posixClass('word', this.isBytes)!;
    const isWord = (codePoint: number | undefined): boolean => codePoint !== undefined && word(codePoint);
    return {
      kind: 'assertion',
      holds: (text, position) =>
        isBoundary(isWord(codePointBefore(text, position)), isWord(text.codePointAt(position))),
    };
  }

  /** Parses what follows an opening parenthesis. */
  private group(): RegexpNode {
    const look = this.accept(/\?(<?)([=!])/y);
    if (look) {
      const [body, isBehind] = [this.body(), look[1] === '<'];
      if (isBehind) this.lookbehinds.push(body);
      return { kind: 'lookaround', body, isBehind, isNegated: look[2] === '!' };
    }
    if (this.accept(/\?>/y)) return { kind: 'atomic', body: this.body() };
    const flags = this.accept(/\?(?!\w*xx)([imsxU]*)(?:-([imsxU]*))?:/y);
    if (flags) return this.body(flags);
    const name = this.accept(/\?P?<([A-Za-z_]\w*)>/y)?.[1];
    const other = name === undefined ? this.accept(/\?[^]/y) : null;
    if (other) throw unsupported(`(${other[0]} in a REGEXP`);
    return this.capture(name);
  }

  private character(): CharacterSet {
    if (this.accept(/\./y)) return this.flags.includes('s') ? ANY : NOT_LINE_FEED;
    if (this.accept(/\\N(?!\{(?!\d+(?:,\d*)?\}))/y)) return NOT_LINE_FEED;
    if (this.accept(/\[([:.=])[^\]]{0,64}\1\]/y))
      throw invalidRegexp('POSIX named classes are supported only within a class');
    const opening = this.accept(/\[\^?/y)?.[0];
    if (opening !== undefined) return opening === '[^' ? complement(this.bracketed()) : this.bracketed();
    if (this.accept(/\\$/y)) throw invalidRegexp('\\ at end of pattern');
    const item = this.item((this.accept(ESCAPE) ?? this.accept(/[^]/uy)!)[0]);
    return typeof item === 'number' ? literalSet(item, this.ignoresCase) : item;
  }

  /** Parses what follows an opening bracket. The first character can be `]`. Case always matters in a named class. */
  private bracketed(): CharacterSet {
    const ranges: Range[] = [];
    const classes: CharacterSet[] = [];
    do {
      const first = this.classItem();
      const isRange = this.accept(/-(?!\])/y) !== null;
      if (typeof first === 'number') ranges.push(checkedRange(first, isRange ? this.endOfRange() : first));
      else if (isRange) throw new NotPcre('invalid range in character class');
      else classes.push(first);
    } while (!this.accept(/\]/y));
    return union([this.ignoresCase ? inAnyCase(inRanges(ranges)) : inRanges(ranges), ...new Set(classes)]);
  }

  private endOfRange(): number {
    const last = this.classItem();
    if (typeof last !== 'number') throw invalidRegexp('invalid range in character class');
    return last;
  }

  private classItem(): number | CharacterSet {
    if (this.accept(/\[([.=])[^\]]{0,64}\1\]/y)) throw invalidRegexp('POSIX collating elements are not supported');
    const written = this.accept(CLASS_ITEM)?.[0];
    if (written === undefined) throw invalidRegexp('missing terminating ] for character class');
    const [, negation, name] = /^\[:(\^?)(\w+):\]$/.exec(written) ?? [];
    if (name === undefined) return this.item(written);
    const found = posixClass(name, this.isBytes);
    if (found === undefined) throw invalidRegexp('unknown POSIX class name');
    return negation === '' ? found : complement(found);
  }

  /** @returns the code point of a character, or a class */
  private item(written: string): number | CharacterSet {
    const item = escapedClass(written, this.isBytes) ?? codePointOf(written);
    if (typeof item === 'number' && item > 0x7f && this.isBytes && this.ignoresCase)
      throw unsupported('a REGEXP of bytes above 127 that ignores case');
    return item;
  }
}

/** @param written a character, or an escape that stands for one */
function codePointOf(written: string): number {
  if (!/^\\[a-z\d]/i.test(written)) return written.codePointAt(/^\\[^]/.test(written) ? 1 : 0)!;
  if (/^\\c[a-z]$/i.test(written)) return written.charCodeAt(2) % 32;
  if (/^\\u/i.test(written)) throw new NotPcre(`PCRE does not support ${written}`);
  const [, hex, octal] = /^\\(?:x\{?([\da-fA-F]+)|(?:o\{)?([0-7]+))\}?$/.exec(written) ?? [];
  const found =
    CONTROL_CHARACTERS[written.slice(1)] ?? (hex === undefined ? parseInt(octal ?? '', 8) : parseInt(hex, 16));
  if (Number.isNaN(found)) throw unsupported(`${written} in a REGEXP`);
  return checkedCodePoint(found);
}
