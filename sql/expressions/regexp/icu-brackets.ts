/** The characters and classes in ICU's syntax. A class in brackets can contain other classes, and `&&` and `--`. */
import { unsupported } from '#kit/sql/errors';
import { spend } from '#sql/limits/work';

import { inAnyCase } from './case-folding';
import {
  type CharacterSet,
  type Range,
  TESTS_PER_STEP,
  complement,
  inRanges,
  intersection,
  union,
} from './character-sets';
import { escapedClass, property } from './icu-classes';
import { RegexpParser, checkedCodePoint, checkedRange, invalidRegexp } from './regexp-parser';

const CONTROL_CHARACTERS: Readonly<Record<string, number>> = { a: 7, t: 9, n: 10, f: 12, r: 13, e: 27 };

const HEXADECIMAL = /\\(?:x\{([\da-fA-F]{1,8})\}|x([\da-fA-F]{1,2})|u([\da-fA-F]{4})|U([\da-fA-F]{8}))/y;

/** Each of these operators nests the class before it, so its test needs a deeper stack. */
const SHORT_OPERATORS_MAX = 250;

/** The members of a class between two of the operators `&&` and `--`. */
interface Members {
  readonly ranges: Range[];
  readonly classes: CharacterSet[];
}

export abstract class IcuClassParser extends RegexpParser {
  private shortOperatorCount = 0;

  /** With the flag `x`, spaces and comments do not count, even in brackets. */
  protected skipSpaces(): void {
    if (this.flags.includes('x')) while (this.accept(/\p{Pattern_White_Space}+|#[^\n\r\x85\u2028]*/uy));
  }

  /** Parses a class in brackets, or an escape that is a class. */
  protected characterClass(): CharacterSet | undefined {
    const letter = this.accept(/\\([dhsvw])/iy)?.[1];
    return letter === undefined ? this.propertyOrBrackets() : escapedClass(letter);
  }

  /** Parses a character, or an escape that stands for one. */
  protected literal(): number {
    const hexadecimal = this.accept(HEXADECIMAL);
    if (hexadecimal) return checkedCodePoint(parseInt(hexadecimal.slice(1).join(''), 16));
    const octal = this.accept(/\\0([0-3][0-7]{2}|[0-7]{1,2})/y);
    if (octal) return parseInt(octal[1]!, 8);
    const control = this.accept(/\\c([a-zA-Z])/y);
    if (control) return control[1]!.charCodeAt(0) % 32;
    const other = this.accept(/\\[0cxuUNpP]/y);
    if (other) throw unsupported(`this use of ${other[0]} in a regular expression`);
    const [, escaped, plain] = this.accept(/\\([^])|([^\\])/uy) ?? [];
    if (escaped !== undefined) return CONTROL_CHARACTERS[escaped] ?? escaped.codePointAt(0)!;
    if (plain === undefined) throw invalidRegexp('unexpected end of pattern');
    return plain.codePointAt(0)!;
  }

  private propertyOrBrackets(): CharacterSet | undefined {
    const [, letter, name] = this.accept(/\\([pP])\{([^{}]*)\}/y) ?? [];
    if (name !== undefined) return this.named(name, letter === 'P');
    const [, negation, posixName] = this.accept(/\[:(\^?)([^:]+):\]/y) ?? [];
    if (posixName !== undefined) return this.named(posixName, negation === '^');
    return this.accept(/\[/y) ? this.nested(() => this.bracketed()) : undefined;
  }

  private named(name: string, isNegated: boolean): CharacterSet {
    return this.finished(property(name), isNegated);
  }

  /** ICU adds the other cases first, and negates afterwards. */
  private finished(set: CharacterSet, isNegated: boolean): CharacterSet {
    const closed = this.ignoresCase ? inAnyCase(set) : set;
    return isNegated ? complement(closed) : closed;
  }

  /** Parses what follows an opening bracket. */
  private bracketed(): CharacterSet {
    this.skipSpaces();
    const isNegated = this.accept(/\^/y) !== null;
    this.skipSpaces();
    if (this.accept(/--|&&/y)) throw invalidRegexp('an operator at the start of a class');
    const operands = [this.members()];
    for (let operator; (operator = this.accept(/--|&&/y)?.[0]);) {
      this.skipSpaces();
      if (this.accept(/\]/y)) throw invalidRegexp('an operator at the end of a class');
      const operand = this.members();
      operands.push(operator === '--' ? complement(operand) : operand);
    }
    this.accept(/\]/y);
    return this.finished(intersection(operands), isNegated);
  }

  /** Parses up to `]`, `&&` or `--`. The first character is a member, even if it is one of these. */
  private members(): CharacterSet {
    const members: Members = { ranges: [], classes: [] };
    do {
      this.member(members);
      this.skipSpaces();
    } while (!this.accept(/(?=\]|--|&&)/y));
    return setOf(members);
  }

  private member(members: Members): void {
    const letter = this.accept(/\\([dhsvw])/iy)?.[1];
    if (letter !== undefined) {
      members.classes.push(escapedClass(letter));
      return;
    }
    const inner = this.propertyOrBrackets();
    if (inner !== undefined) {
      members.classes.push(charged(inner));
      return this.shortOperators(members);
    }
    // ICU would begin such a range at an earlier character.
    if (this.accept(/[-&]-(?![-[\]])/y)) throw invalidRegexp('a range must not begin with an unescaped - or &');
    const first = this.literal();
    this.skipSpaces();
    if (!this.accept(/-(?![-[\]])/y)) return void members.ranges.push([first, first]);
    this.skipSpaces();
    if (this.accept(/\\[dsw]|[-[\]]/iy)) throw invalidRegexp('invalid range in character class');
    members.ranges.push(checkedRange(first, this.literal()));
  }

  /** Between two classes, a single `-` or `&` is an operator, too. It applies to all members before it. */
  private shortOperators(members: Members): void {
    this.skipSpaces();
    for (let operator; (operator = this.accept(/[-&](?=\[)/y)?.[0]); this.skipSpaces()) {
      if (++this.shortOperatorCount > SHORT_OPERATORS_MAX) throw invalidRegexp('too many operators in classes');
      const operand = charged(this.propertyOrBrackets()!);
      const result = intersection([setOf(members), operator === '-' ? complement(operand) : operand]);
      // ICU would add such a member to the right operand.
      if (this.accept(/\\[dhpsvw]|([-&])(?!\1|\[)/iy))
        throw unsupported('this member after a single - or & in a class');
      members.ranges.length = 0;
      members.classes.splice(0, Infinity, result);
    }
  }
}

function setOf({ ranges, classes }: Members): CharacterSet {
  return union(ranges.length === 0 ? classes : [inRanges(ranges), ...classes]);
}

/** If case is ignored, each level of nested classes multiplies the tests. */
function charged(has: CharacterSet): CharacterSet {
  return (codePoint) => {
    spend(1 / TESTS_PER_STEP);
    return has(codePoint);
  };
}
