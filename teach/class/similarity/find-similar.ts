import { type EqualPlace, equalPlaces } from './equal-places';
import { fingerprints, fragmentHashes } from './fingerprints';
import { groupsOf } from './groups';
import { type CodeFiles, normalize } from './normalize';
import type { ReleasedPrints } from './released-references';
import { unlessTooComplex } from './syntax-tree';
import { type FilePrints, allPrints, weightsOf } from './weights';

export interface ClassCode {
  /** The code of each submission, by its key. */
  readonly submissions: ReadonlyMap<string, CodeFiles>;
  /** Code of earlier terms, by labels that are no keys. It is compared only with the submissions. */
  readonly earlier?: ReadonlyMap<string, CodeFiles>;
  /** The code that students were given. It is ignored, because every submission has it. */
  readonly given: CodeFiles;
  /** The reference solution; `undefined` in an edition without solutions. */
  readonly reference?: CodeFiles;
  /** The references of earlier releases. A copy of one counts as a copy of the reference. */
  readonly released?: ReleasedPrints;
  /** The files of `reference` that solve the instructor's own labs. They complete the reference of each release. */
  readonly ownReference?: CodeFiles;
  /** The tests, contracts and checkers of the students' edition. Some of their models are nearly solutions. */
  readonly tests?: CodeFiles;
}

/** Code of the course that a student may have copied. */
export interface Source {
  readonly name: string;
  readonly field: 'reference' | 'tests';
  /** Whether a large match in a single file of a submission is enough, whatever its share. */
  readonly countsSingleFiles: boolean;
}

export const REFERENCE: Source = { name: 'the reference solution', field: 'reference', countsSingleFiles: false };

/** A copied model replaces the work of one part, so single files count. */
export const EDITION_TESTS: Source = { name: "the edition's tests", field: 'tests', countsSingleFiles: true };

export const SOURCES: readonly Source[] = [REFERENCE, EDITION_TESTS];

export interface SimilarPair {
  readonly left: string;
  /** The key of a submission, the label of an earlier one, or a source. */
  readonly right: string | Source;
  /**
   * The fraction of the smaller submission that matches, from 0 to 1. Code that many submissions share has little
   * weight.
   */
  readonly share: number;
  /**
   * The latest release whose reference matches best, if it matches better than today's. Then `share` is about that
   * release, while `places` still compares with today's reference.
   */
  readonly release?: string;
  readonly places: readonly EqualPlace[];
}

/** Code that is too long or too complex to be compared. */
export interface SkippedFile {
  /** The key of a submission, or the label of an earlier one. */
  readonly owner: string;
  /** `undefined` for all of its files. */
  readonly file: string | undefined;
}

/** The minimum share for reporting a pair. Independent solutions of the same tasks have up to a third in common. */
const SHARE_MIN = 0.5;

/**
 * A pair is reported only if the weights of its matching fingerprints add up to at least this; a rare fingerprint
 * weighs 1. A smaller match amounts to one or two functions, which two students may well write in the same way.
 */
const WEIGHT_MIN = 15;

/**
 * Finds submissions that are so similar that somebody should look at them. It does not prove that somebody copied.
 *
 * @returns the pairs that connect each group of similar submissions. See `groupsOf`
 */
export function findSimilar(classCode: ClassCode, onSkip?: (skipped: SkippedFile) => void): readonly SimilarPair[] {
  const { submissions, earlier = new Map(), given } = classCode;
  const ignored = allFragments(given);
  const code = new Map([...submissions, ...earlier]);
  const all = Array.from(code, ([key, files]) => ({
    key,
    prints: printsOf(files, ignored, (file) => onSkip?.({ owner: key, file })),
  }));
  const filesOf = (owner: string | Source): CodeFiles =>
    typeof owner === 'string' ? code.get(owner)! : (classCode[owner.field] ?? new Map());
  const sources: SourcePrints[] = SOURCES.map((source) => ({
    source,
    known: allPrints(printsOf(filesOf(source), ignored)),
  }));
  const ofOwnLabs = allPrints(printsOf(classCode.ownReference ?? new Map(), ignored));
  // Of a submission's pairs with the reference, `groupsOf` keeps only the first with the highest share.
  const latestFirst = [...(classCode.released ?? [])].reverse();
  for (const [release, prints] of latestFirst) {
    sources.push({ source: REFERENCE, release, known: new Set([...prints, ...ofOwnLabs]) });
  }
  const copies = all.slice(0, submissions.size).flatMap(({ key: left, prints }) => {
    const whole = allPrints(prints);
    return sources
      .filter(({ source, known }) => isCopy(whole, known) || (source.countsSingleFiles && hasCopiedFile(prints, known)))
      .map(({ source, release, known }) => ({ left, right: source, release, share: shareOf(whole, known) }));
  });
  // Ignore fingerprints that a source has too. Those of the reference are just the usual way to write the code, and two
  // students who have the code of a test need not have it from each other.
  const inSources = new Set(sources.flatMap(({ known }) => [...known]));
  const own = all.map(({ key, prints }) => ({ key, prints: without(prints, inSources) }));
  const found = [...copies, ...similarPairs(own, submissions.size)]
    .map((pair) => ({ ...pair, share: Math.round(pair.share * 100) / 100 }))
    .sort((one, other) => other.share - one.share);
  return groupsOf(found)
    .flatMap(({ pairs }) => pairs)
    .map((pair) => ({
      ...pair,
      places: unlessTooComplex(() => equalPlaces(filesOf(pair.left), filesOf(pair.right), ignored)) ?? [],
    }));
}

type FoundPair = Omit<SimilarPair, 'places'>;

interface SourcePrints {
  readonly source: Source;
  readonly release?: string;
  readonly known: ReadonlySet<number>;
}

function isCopy(prints: ReadonlySet<number>, source: ReadonlySet<number>): boolean {
  return countEqual(prints, source) >= WEIGHT_MIN && shareOf(prints, source) >= SHARE_MIN;
}

function hasCopiedFile(files: FilePrints, source: ReadonlySet<number>): boolean {
  return [...files.values()].some((prints) => countEqual(prints, source) >= WEIGHT_MIN);
}

/** The fraction of `prints` that `source` has, too. */
function shareOf(prints: ReadonlySet<number>, source: ReadonlySet<number>): number {
  return countEqual(prints, source) / Math.max(prints.size, 1);
}

function countEqual(prints: ReadonlySet<number>, source: ReadonlySet<number>): number {
  return [...prints].filter((print) => source.has(print)).length;
}

interface Submission {
  readonly key: string;
  readonly prints: FilePrints;
}

/** @param current the number of this term's submissions, which come first. Each pair has at least one of them */
function similarPairs(all: readonly Submission[], current: number): FoundPair[] {
  const weights = weightsOf(all.map(({ prints }) => prints));
  const owners = new Map<number, number[]>();
  const totals = all.map(({ prints }, i) => {
    let total = 0;
    for (const print of allPrints(prints)) {
      if (!owners.has(print)) owners.set(print, []);
      owners.get(print)!.push(i);
      total += weights.get(print)!;
    }
    return total;
  });
  const equal = equalWeights(owners, weights, all.length);
  return all.slice(0, current).flatMap((left, i) =>
    all.slice(i + 1).flatMap((right, at): FoundPair[] => {
      const j = i + 1 + at;
      const weightOfEqual = equal[i * all.length + j]!;
      const share = weightOfEqual / Math.min(totals[i]!, totals[j]!);
      return weightOfEqual < WEIGHT_MIN || share < SHARE_MIN ? [] : [{ left: left.key, right: right.key, share }];
    }),
  );
}

/**
 * For each pair of submissions, the total weight of their shared fingerprints. The pair `i < j` is at index
 * `i * count + j`.
 */
function equalWeights(
  owners: ReadonlyMap<number, readonly number[]>,
  weights: ReadonlyMap<number, number>,
  count: number,
): Float64Array {
  const sums = new Float64Array(count * count);
  for (const [print, who] of owners) {
    const weight = weights.get(print)!;
    if (weight < NEGLIGIBLE) continue;
    for (const [at, i] of who.entries())
      for (let next = at + 1; next < who.length; next++) sums[i * count + who[next]!]! += weight;
  }
  return sums;
}

/** Fragments with a smaller weight are skipped to save time. Nearly all submissions have them. */
const NEGLIGIBLE = 0.05;

export function allFragments(files: CodeFiles): ReadonlySet<number> {
  return new Set([...files.values()].flatMap((text) => normalize(text) ?? []).flatMap(fragmentHashes));
}

export function printsOf(files: CodeFiles, ignored: ReadonlySet<number>, onSkip?: (file?: string) => void): FilePrints {
  const prints = unlessTooComplex(() =>
    Array.from(files, ([path, text]) => {
      const pieces = normalize(text);
      if (pieces === undefined) onSkip?.(path);
      return [path, fingerprints(pieces ?? [])] as const;
    }),
  );
  if (prints === undefined) onSkip?.();
  return without(new Map(prints), ignored);
}

function without(files: FilePrints, ignored: ReadonlySet<number>): FilePrints {
  return new Map(
    Array.from(files, ([path, prints]) => [path, new Set([...prints].filter((print) => !ignored.has(print)))]),
  );
}
