import { type EqualPlace, equalPlaces } from './equal-places';
import { fingerprints, fragmentHashes } from './fingerprints';
import { type CodeFiles, normalize } from './normalize';

export interface ClassCode {
  /** The code of each submission, by its key. */
  readonly submissions: ReadonlyMap<string, CodeFiles>;
  /** The code that students were given. It is ignored, because every submission has it. */
  readonly given: CodeFiles;
  /** The reference solution; `undefined` in an edition without solutions. */
  readonly reference?: CodeFiles;
}

export interface SimilarPair {
  readonly left: string;
  /** The key of a submission; `null`: the reference solution. */
  readonly right: string | null;
  /**
   * The fraction of the smaller submission that matches, from 0 to 1. Code that many submissions share has little
   * weight.
   */
  readonly share: number;
  readonly places: readonly EqualPlace[];
}

/** The minimum share for reporting a pair. Independent solutions of the same tasks have up to a third in common. */
const SHARE_MIN = 0.5;

/**
 * A pair is reported only if the weights of its matching fingerprints add up to at least this; a rare fingerprint
 * weighs 1. A smaller match amounts to one or two functions, which two students may well write in the same way.
 */
const WEIGHT_MIN = 15;

/** The maximum number of reported pairs. The most similar ones are kept. */
const PAIRS_MAX = 200;

/**
 * Finds submissions that are so similar that somebody should look at them. It does not prove that somebody copied.
 *
 * @returns the most similar pair first
 */
export function findSimilar({ submissions, given, reference }: ClassCode): readonly SimilarPair[] {
  const ignored = new Set(piecesOf(given).flatMap(fragmentHashes));
  const all = [...submissions].map(([key, files]) => ({ key, files, prints: printsOf(files, ignored) }));
  const referencePrints = reference === undefined ? new Set<number>() : printsOf(reference, ignored);
  const likeReference = all.flatMap(({ key, files, prints }): FoundPair[] => {
    const equal = [...prints].filter((print) => referencePrints.has(print)).length;
    const share = equal / Math.max(prints.size, 1);
    return equal < WEIGHT_MIN || share < SHARE_MIN
      ? []
      : [{ left: key, right: null, share, files: [files, reference!] }];
  });
  // Ignore fingerprints that the reference has too: they are just the usual way to write the code.
  const own = all.map((each) => ({ ...each, prints: [...each.prints].filter((print) => !referencePrints.has(print)) }));
  const found = [...likeReference, ...similarPairs(own)].sort((one, other) => other.share - one.share);
  return found.slice(0, PAIRS_MAX).map(({ left, right, share, files }) => {
    return { left, right, share: Math.round(share * 100) / 100, places: equalPlaces(files[0], files[1], ignored) };
  });
}

interface FoundPair extends Omit<SimilarPair, 'places'> {
  readonly files: readonly [CodeFiles, CodeFiles];
}

interface Submission {
  readonly key: string;
  readonly files: CodeFiles;
  readonly prints: readonly number[];
}

function similarPairs(all: readonly Submission[]): FoundPair[] {
  const owners = new Map<number, number[]>();
  all.forEach(({ prints }, i) => {
    for (const print of prints) {
      const known = owners.get(print);
      if (known === undefined) owners.set(print, [i]);
      else known.push(i);
    }
  });
  const weightOf = (print: number): number => weight(owners.get(print)!.length, all.length);
  const totals = all.map(({ prints }) => prints.reduce((sum, print) => sum + weightOf(print), 0));
  const equal = equalWeights([...owners.values()], all.length);
  return all.flatMap((left, i) =>
    all.slice(i + 1).flatMap((right, at): FoundPair[] => {
      const j = i + 1 + at;
      const weightOfEqual = equal[i * all.length + j]!;
      const share = weightOfEqual / Math.min(totals[i]!, totals[j]!);
      return weightOfEqual < WEIGHT_MIN || share < SHARE_MIN
        ? []
        : [{ left: left.key, right: right.key, share, files: [left.files, right.files] }];
    }),
  );
}

/**
 * For each pair of submissions, the total weight of their shared fingerprints. The pair `i < j` is at index
 * `i * count + j`.
 */
function equalWeights(owners: readonly (readonly number[])[], count: number): Float64Array {
  const sums = new Float64Array(count * count);
  for (const who of owners) {
    const weightOfPrint = weight(who.length, count);
    if (weightOfPrint < NEGLIGIBLE) continue;
    for (const [at, i] of who.entries())
      for (let next = at + 1; next < who.length; next++) sums[i * count + who[next]!]! += weightOfPrint;
  }
  return sums;
}

/** Fragments with a smaller weight are skipped to save time. Nearly all submissions have them. */
const NEGLIGIBLE = 0.05;

/**
 * The weight of a code fragment that occurs in `owners` out of `count` submissions: 1 if it is rare, near 0 if most
 * have it. The formula adds 8 to the class size, because a small class is weak evidence that a fragment is common.
 */
function weight(owners: number, count: number): number {
  const assumed = count + 8;
  return Math.log(assumed / owners) / Math.log(assumed);
}

function printsOf(files: CodeFiles, ignored: ReadonlySet<number>): ReadonlySet<number> {
  return new Set([...fingerprints(piecesOf(files))].filter((print) => !ignored.has(print)));
}

function piecesOf(files: CodeFiles): ReturnType<typeof normalize> {
  return [...files.values()].flatMap(normalize);
}
