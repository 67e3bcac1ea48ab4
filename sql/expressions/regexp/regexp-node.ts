/** The syntax tree of a regular expression. Both parsers produce it, and both matchers compile it. */
import type { CharacterSet } from './character-sets';

export type RegexpNode =
  | { readonly kind: 'character'; readonly has: CharacterSet }
  | { readonly kind: 'assertion'; readonly holds: Assertion }
  | { readonly kind: 'sequence' | 'alternatives'; readonly items: readonly RegexpNode[] }
  | { readonly kind: 'capture'; readonly group: number; readonly body: RegexpNode }
  /** The text must equal that of the group after `fold` has replaced each character of both. */
  | { readonly kind: 'backreference'; readonly group: number; readonly fold: (codePoint: number) => string }
  | { readonly kind: 'atomic'; readonly body: RegexpNode }
  | { readonly kind: 'lookaround'; readonly body: RegexpNode; readonly isBehind: boolean; readonly isNegated: boolean }
  | FoldedNode
  | RepeatNode;

/** A test of a position, such as `\b`. */
export type Assertion = (text: string, position: number) => boolean;

export interface RepeatNode {
  readonly kind: 'repeat';
  readonly body: RegexpNode;
  readonly min: number;
  readonly max: number;
  readonly isLazy: boolean;
}

/** A literal text in which one character can match several, as `ß` matches `ss` if case is ignored. */
export interface FoldedNode {
  readonly kind: 'folded';
  readonly length: number;
  /** A character that matches the literal text from one position up to another. Sorted by `from`. */
  readonly spans: readonly { readonly from: number; readonly to: number; readonly character: RegexpNode }[];
}

export function oneOf(has: CharacterSet): RegexpNode {
  return { kind: 'character', has };
}

/** @param regexp is sticky, and looks only at a few characters around the position */
export function assertionOf(regexp: RegExp): RegexpNode {
  const holds: Assertion = (text, position) => {
    regexp.lastIndex = position;
    return regexp.test(text);
  };
  return { kind: 'assertion', holds };
}

/** Matches a carriage return with its line feed, or else one character of a set. */
export function crlfOr(has: CharacterSet): RegexpNode {
  const crlf: RegexpNode = { kind: 'sequence', items: [0x0d, 0x0a].map((own) => oneOf((other) => other === own)) };
  const notCrlf: RegexpNode = { kind: 'sequence', items: [assertionOf(/(?!\r\n)/y), oneOf(has)] };
  return { kind: 'alternatives', items: [crlf, notCrlf] };
}

/** The character that ends at a position. `undefined` at the start of the text. */
export function codePointBefore(text: string, position: number): number | undefined {
  const pair = text.codePointAt(position - 2);
  return pair !== undefined && pair > 0xffff ? pair : text.codePointAt(position - 1);
}
