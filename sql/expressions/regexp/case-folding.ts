/** Unicode's case folding, which maps all cases of a character to the same text. It is derived from JavaScript's. */
import type { CharacterSet } from './character-sets';

/** No later character has a case. */
const CASED_END = 0x1f000;
/** Its upper case is `I`, but only Turkish folds the two together. */
const DOTLESS_I = 0x131;

interface Tables {
  readonly folds: ReadonlyMap<number, string>;
  readonly byFold: ReadonlyMap<string, readonly number[]>;
  readonly variants: ReadonlyMap<number, readonly number[]>;
}

let tables: Tables | undefined;

function buildTables(): Tables {
  const hasCase = /\p{Changes_When_Casemapped}/u;
  const folds = new Map<number, string>();
  const byFold = new Map<string, number[]>();
  const variants = new Map<number, number[]>();
  for (let codePoint = 0; codePoint < CASED_END; codePoint++) {
    const character = String.fromCodePoint(codePoint);
    if (codePoint === DOTLESS_I || !hasCase.test(character)) continue;
    const fold = character.toLowerCase().toUpperCase().toLowerCase();
    const same = byFold.get(fold) ?? [];
    same.push(codePoint);
    folds.set(codePoint, fold);
    byFold.set(fold, same);
    variants.set(codePoint, same);
  }
  return { folds, byFold, variants };
}

/** Full case folding: the result has up to three characters. For `ß`, it is `ss`. */
export function fullFold(codePoint: number): string {
  return (tables ??= buildTables()).folds.get(codePoint) ?? String.fromCodePoint(codePoint);
}

/** Simple case folding: the result is one character. */
export function simpleFold(codePoint: number): string {
  return String.fromCodePoint(caseVariants(codePoint)?.[0] ?? codePoint);
}

/** The characters whose full case folding is `fold`; `undefined` if no character with a case has it. */
export function foldingTo(fold: string): readonly number[] | undefined {
  return (tables ??= buildTables()).byFold.get(fold);
}

/** A character in all of its cases; `undefined` if it has no case. */
export function caseVariants(codePoint: number): readonly number[] | undefined {
  return (tables ??= buildTables()).variants.get(codePoint);
}

/** The set with its characters in all of their cases. */
export function inAnyCase(has: CharacterSet): CharacterSet {
  return (codePoint) => caseVariants(codePoint)?.some((variant) => has(variant)) ?? has(codePoint);
}

/** The set of one character. */
export function literalSet(own: number, ignoresCase: boolean): CharacterSet {
  const variants = ignoresCase ? caseVariants(own) : undefined;
  return variants === undefined ? (codePoint) => codePoint === own : (codePoint) => variants.includes(codePoint);
}
