/** Parses a regular expression in the syntax of ICU, which MySQL uses. */
import { unsupported } from '#kit/sql/errors';
import { spend } from '#sql/limits/work';

import { foldingTo, fullFold, literalSet } from './case-folding';
import { ANY, complement, namedSet } from './character-sets';
import { IcuClassParser } from './icu-brackets';
import { wordBoundary } from './icu-classes';
import { type FoldedNode, type RegexpNode, assertionOf, crlfOr, oneOf } from './regexp-node';
import { QUANTIFIER, VERTICAL_SPACE, invalidRegexp, lineBreak } from './regexp-parser';

const START = /^/y;
const BEFORE_LAST_LINE_END = new RegExp(String.raw`$|\r\n$|(?!(?<=\r)\n)${VERTICAL_SPACE}$`, 'y');

/** `^` and `$` by the active flags: `m` means multiline, and with `d` only a line feed ends a line. */
const ANCHORS: Readonly<Record<string, Readonly<Record<string, RegExp>>>> = {
  '': { '^': START, $: BEFORE_LAST_LINE_END },
  d: { '^': START, $: /\n?$/y },
  m: {
    '^': new RegExp(`^|(?<=${VERTICAL_SPACE})(?!$)`, 'y'),
    $: new RegExp(String.raw`$|(?!(?<=\r)\n)${VERTICAL_SPACE}`, 'y'),
  },
  md: { '^': /^|(?<=\n)/y, $: /\n|$/y },
};
const ESCAPED_ANCHORS: Readonly<Record<string, RegExp>> = { A: START, G: START, z: /$/y, Z: BEFORE_LAST_LINE_END };

/** The most characters that one character can fold to. */
const FOLD_LENGTH_MAX = 3;

export class IcuParser extends IcuClassParser {
  private readonly lineStarts = new Set<RegexpNode>();

  /** If a pattern begins with a multiline `^`, ICU searches line by line, and never starts between `\r` and `\n`. */
  override parse(): RegexpNode {
    const root = super.parse();
    if (!this.beginsWithLineStart(root)) return root;
    return { kind: 'sequence', items: [assertionOf(/(?!(?<=\r)\n)/y), root] };
  }

  private beginsWithLineStart(node: RegexpNode): boolean {
    if (node.kind === 'capture' || node.kind === 'atomic') return this.beginsWithLineStart(node.body);
    if (node.kind === 'alternatives') return node.items.length === 1 && this.beginsWithLineStart(node.items[0]!);
    if (node.kind !== 'sequence') return this.lineStarts.has(node);
    const first = node.items.find((item) => item.kind !== 'assertion' || this.lineStarts.has(item));
    return first !== undefined && this.beginsWithLineStart(first);
  }

  protected sequence(): RegexpNode {
    const items: RegexpNode[] = [];
    // Adjacent literal characters are folded together, because one character of the text can match several of them.
    const literals: number[] = [];
    const add = (node?: RegexpNode): void => {
      if (literals.length > 0) items.push(this.text(literals.splice(0)));
      if (node !== undefined) items.push(node);
    };
    for (this.skipComments(); !this.accept(/(?=[|)]|$)/y); this.skipComments()) {
      const flags = this.accept(/\(\?(?=[^)])([dimsux]*)(?:-([dimsux]*))?\)/y);
      const atom = flags ? undefined : (this.unrepeatable() ?? this.repeatable(literals));
      if (flags || atom !== undefined) add(atom);
      if (flags) this.changeFlags(flags);
    }
    add();
    return { kind: 'sequence', items };
  }

  private skipComments(): void {
    do this.skipSpaces();
    while (this.accept(/\(\?#[^)]*\)/y));
  }

  /** Parses an assertion that no quantifier may follow. */
  private unrepeatable(): RegexpNode | undefined {
    const letter = this.accept(/\\([AGzZbB])/y)?.[1];
    if (letter === 'b' || letter === 'B') {
      const isBoundary = wordBoundary();
      return { kind: 'assertion', holds: (text, position) => isBoundary(text, position) === (letter === 'b') };
    }
    if (letter !== undefined) return assertionOf(ESCAPED_ANCHORS[letter]!);
    const look = this.accept(/\(\?(<?)([=!])/y);
    if (look === null) return undefined;
    const [body, isBehind] = [this.body(), look[1] === '<'];
    if (isBehind && !isBounded(body)) throw invalidRegexp('lookbehind assertion has no maximum length');
    return { kind: 'lookaround', body, isBehind, isNegated: look[2] === '!' };
  }

  /** Parses an atom and its quantifier. A literal character without one is added to `literals` instead. */
  private repeatable(literals: number[]): RegexpNode | undefined {
    const atom = this.atom();
    this.skipComments();
    const quantifier = this.accept(QUANTIFIER);
    if (typeof atom !== 'number') return quantifier ? this.repeat(atom, quantifier) : atom;
    if (quantifier) return this.repeat(this.text([atom]), quantifier);
    literals.push(atom);
    return undefined;
  }

  /** @returns the code point, if the atom is a literal character */
  private atom(): RegexpNode | number {
    if (this.accept(/[*+?{}]/y)) throw invalidRegexp('a quantifier is misplaced or incomplete');
    if (this.accept(/\(/y)) return this.group();
    if (this.accept(/\./y)) return this.dot();
    const anchor = this.accept(/[$^]/y)?.[0];
    if (anchor !== undefined) return this.anchor(anchor);
    if (this.accept(/\\R/y)) return lineBreak();
    if (this.accept(/\\X/y)) throw unsupported('\\X in a regular expression');
    if (this.accept(/\\(?=[1-9])/y)) return this.backreference(this.groupNumber(), fullFold);
    if (this.accept(/\\k/y)) return this.backreference(this.accept(/<(\w+)>/y)?.[1] ?? '', fullFold);
    const set = this.characterClass();
    return set === undefined ? this.literal() : oneOf(set);
  }

  private anchor(symbol: string): RegexpNode {
    const mode = ['m', 'd'].filter((flag) => this.flags.includes(flag)).join('');
    const node = assertionOf(ANCHORS[mode]![symbol]!);
    if (mode === 'm' && symbol === '^') this.lineStarts.add(node);
    return node;
  }

  private dot(): RegexpNode {
    if (this.flags.includes('s')) return crlfOr(ANY);
    return oneOf(complement(namedSet(this.flags.includes('d') ? '\\n' : VERTICAL_SPACE)));
  }

  /** A further digit belongs to the number only while the number is less than that of the groups so far. */
  private groupNumber(): number {
    let number = 0;
    for (let digit; (digit = this.accept(/\d/y));) {
      number = number * 10 + Number(digit[0]);
      if (number >= this.groups) break;
    }
    return number;
  }

  /** Parses what follows an opening parenthesis. */
  private group(): RegexpNode {
    if (this.accept(/\?>/y)) return { kind: 'atomic', body: this.body() };
    const flags = this.accept(/\?([dimsux]*)(?:-([dimsux]*))?:/y);
    if (flags) return this.body(flags);
    const name = this.accept(/\?<([A-Za-z][A-Za-z\d]*)>/y)?.[1];
    const other = name === undefined ? this.accept(/\?[^]/y) : null;
    if (other) throw unsupported(`(${other[0]} in a regular expression`);
    return this.capture(name);
  }

  private text(codePoints: readonly number[]): RegexpNode {
    if (!this.ignoresCase) return { kind: 'sequence', items: codePoints.map((own) => oneOf(literalSet(own, false))) };
    const folded = Array.from(codePoints.map(fullFold).join(''));
    const spans: FoldedNode['spans'][number][] = [];
    for (let from = 0; from < folded.length; from++)
      for (let to = from + 1; to <= Math.min(from + FOLD_LENGTH_MAX, folded.length); to++) {
        const own = to === from + 1 ? folded[from]!.codePointAt(0) : foldingTo(folded.slice(from, to).join(''))?.[0];
        if (own !== undefined) spans.push({ from, to, character: oneOf(literalSet(own, true)) });
      }
    if (spans.length > folded.length) return { kind: 'folded', length: folded.length, spans };
    return { kind: 'sequence', items: spans.map(({ character }) => character) };
  }
}

/** Whether the texts that a node matches have a maximum length. ICU finds none for `??`. */
function isBounded(node: RegexpNode): boolean {
  spend(1);
  if (node.kind === 'backreference' || (node.kind === 'repeat' && node.max === Infinity)) return false;
  if (node.kind === 'repeat' && node.isLazy && node.min === 0 && node.max === 1) return false;
  if (node.kind === 'lookaround' && node.isBehind) return true;
  if ('items' in node) return node.items.every(isBounded);
  return 'body' in node ? isBounded(node.body) : true;
}
