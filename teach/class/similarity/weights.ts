/**
 * How much a fingerprint says about copying. Code that many students have found independently says little, but code
 * does not become common by being copied. So the members of a **family**, whose code is nearly the same, count as two
 * owners, however many they are.
 */

/** The fingerprints of each file of a submission, by its path. */
export type FilePrints = ReadonlyMap<string, ReadonlySet<number>>;

/** The fraction of the larger one that two submissions of a family share. */
const SUBMISSION_SHARE_MIN = 0.85;

/** The same for one file. Students may have copied it, and written the other files themselves. */
const FILE_SHARE_MIN = 2 / 3;

/** Code with fewer fingerprints is in no family, because it can be equal by chance. */
const PRINTS_MIN = 20;

/** A small class is weak evidence that code is common, so the formulas add this to its size. */
const CLASS_SIZE_ADDED = 8;

/** The weight of each fingerprint: 1 if only one submission has it, near 0 if most families have it. */
export function weightsOf(submissions: readonly FilePrints[]): ReadonlyMap<number, number> {
  const whole = familiesOf(submissions.map(allPrints), SUBMISSION_SHARE_MIN);
  const owners = new Map<number, Map<Family, number>>();
  for (const path of new Set(submissions.flatMap((files) => [...files.keys()]))) {
    const files = submissions.map((each) => each.get(path) ?? new Set<number>());
    familiesOf(files, FILE_SHARE_MIN).forEach((ofFile, i) => {
      // A file that most of the class has, beside work of their own, probably comes from a lecture.
      const isCommon = ofFile.size > submissions.length / 2 + CLASS_SIZE_ADDED;
      const family = isCommon || ofFile.size < whole[i]!.size ? whole[i]! : ofFile;
      for (const print of files[i]!) {
        const counts = owners.get(print) ?? new Map<Family, number>();
        owners.set(print, counts.set(family, Math.min(2, (counts.get(family) ?? 0) + 1)));
      }
    });
  }
  const size = submissions.length + CLASS_SIZE_ADDED;
  const weightOf = (counts: Iterable<number>): number =>
    Math.max(0, Math.log(size / [...counts].reduce((sum, count) => sum + count)) / Math.log(size));
  return new Map(Array.from(owners, ([print, counts]) => [print, weightOf(counts.values())]));
}

export function allPrints(files: FilePrints): ReadonlySet<number> {
  return new Set([...files.values()].flatMap((prints) => [...prints]));
}

interface Family {
  /** The fingerprints of the first member. Every member resembles it, so small differences cannot add up. */
  readonly first: ReadonlySet<number>;
  size: number;
}

/** @returns the family of each set */
function familiesOf(sets: readonly ReadonlySet<number>[], shareMin: number): readonly Family[] {
  const families: Family[] = [];
  return sets.map((prints) => {
    if (prints.size < PRINTS_MIN) return { first: prints, size: 1 };
    const known = families.find(({ first }) => resembles(prints, first, shareMin));
    const family = known ?? { first: prints, size: 0 };
    if (known === undefined) families.push(family);
    family.size++;
    return family;
  });
}

function resembles(one: ReadonlySet<number>, other: ReadonlySet<number>, shareMin: number): boolean {
  let missesLeft = one.size - shareMin * Math.max(one.size, other.size);
  for (const print of one) if (missesLeft < 0 || (!other.has(print) && --missesLeft < 0)) return false;
  return true;
}
