/**
 * Sets of characters, as tests of a code point. A pattern never becomes a regular expression of JavaScript, because
 * nothing could count or interrupt its compilation.
 */
import { spend } from '#sql/limits/work';

export type CharacterSet = (codePoint: number) => boolean;
export type Range = readonly [first: number, last: number];

export const ANY: CharacterSet = () => true;

/** The results for the code points below this one are cached. They include Latin, Greek, Cyrillic and Arabic. */
const CACHED_END = 0x800;
const [UNKNOWN, INSIDE, OUTSIDE] = [0, 1, 2];
/** The steps for compiling a Unicode property. */
const COMPILE_STEPS = 10_000;

/** The sources are fixed, or name a Unicode property, so their number is bounded. */
const bySource = new Map<string, CharacterSet>();

/**
 * @param source a class in JavaScript's syntax
 * @throws SyntaxError if it is invalid
 */
export function namedSet(source: string): CharacterSet {
  const known = bySource.get(source);
  if (known !== undefined) return known;
  spend(COMPILE_STEPS);
  const regexp = new RegExp(`^(?:${source})`, 'u');
  const cache = new Uint8Array(CACHED_END);
  const test: CharacterSet = (codePoint) => regexp.test(String.fromCodePoint(codePoint));
  const has: CharacterSet = (codePoint) => {
    if (codePoint >= CACHED_END) return test(codePoint);
    if (cache[codePoint] === UNKNOWN) cache[codePoint] = test(codePoint) ? INSIDE : OUTSIDE;
    return cache[codePoint] === INSIDE;
  };
  bySource.set(source, has);
  return has;
}

/** The set `\p{name}` of JavaScript, if it has that property. */
export function unicodeProperty(name: string): CharacterSet | undefined {
  try {
    return /^[\w=]+$/.test(name) ? namedSet(`\\p{${name}}`) : undefined;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

const complements = new WeakMap<CharacterSet, CharacterSet>();

/** Returns the same function for the same set, so that `union` can drop duplicates. */
export function complement(has: CharacterSet): CharacterSet {
  if (!complements.has(has)) complements.set(has, (codePoint) => !has(codePoint));
  return complements.get(has)!;
}

export function union(sets: readonly CharacterSet[]): CharacterSet {
  return combined('some', sets);
}

export function intersection(sets: readonly CharacterSet[]): CharacterSet {
  return combined('every', sets);
}

/** A matcher's step includes this many tests of sets. */
export const TESTS_PER_STEP = 4;

function combined(quantifier: 'some' | 'every', sets: readonly CharacterSet[]): CharacterSet {
  const different = [...new Set(sets)];
  if (different.length === 1) return different[0]!;
  return (codePoint) => {
    if (different.length > TESTS_PER_STEP) spend(different.length / TESTS_PER_STEP);
    return different[quantifier]((has) => has(codePoint));
  };
}

/** Merges the ranges, so that a test is a binary search. */
export function inRanges(ranges: readonly Range[]): CharacterSet {
  const merged: [first: number, last: number][] = [];
  for (const [first, last] of ranges.toSorted(([left], [right]) => left - right)) {
    const previous = merged.at(-1);
    if (previous !== undefined && first <= previous[1]) previous[1] = Math.max(previous[1], last);
    else merged.push([first, last]);
  }
  return (codePoint) => {
    let low = 0;
    let high = merged.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (merged[middle]![1] < codePoint) low = middle + 1;
      else high = middle;
    }
    return low < merged.length && merged[low]![0] <= codePoint;
  };
}
