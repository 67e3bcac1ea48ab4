import type { ClassResults, SubmissionResult } from './results';

/** How a student's submission and its results differ from an earlier grading run. */
export interface SubmissionChange {
  readonly key: string;
  readonly name: string;
  /** `new`: the submission exists only in this run. `missing`: it exists only in the earlier run. */
  readonly kind: 'new' | 'missing' | 'changed';
  /**
   * Whether the student has handed in different files. If not, the change comes from another TypeKV version or other
   * seeds.
   */
  readonly hasOtherFiles: boolean;
  /** The points earned in the earlier run and in this one. Only the tests that are in both runs count. */
  readonly before: number;
  readonly after: number;
  /** The ids of the tests that newly pass, and of those that newly fail. */
  readonly gained: readonly string[];
  readonly lost: readonly string[];
}

/** The submissions that are new, missing, or have other files or results, in the order of their keys. */
export function changesSince(earlier: ClassResults, now: ClassResults): readonly SubmissionChange[] {
  const [before, after] = [earlier, now].map(({ submissions }) => new Map(submissions.map((each) => [each.key, each])));
  const keys = [...new Set([...before!.keys(), ...after!.keys()])].sort();
  return keys.flatMap((key) => {
    const change = compare(before!.get(key), after!.get(key));
    return change.kind === 'changed' && !change.hasOtherFiles && change.gained.length + change.lost.length === 0
      ? []
      : [change];
  });
}

/** Compares two results of a submission. At least one of them is defined. */
function compare(before: SubmissionResult | undefined, after: SubmissionResult | undefined): SubmissionChange {
  const { key, name } = (after ?? before)!;
  const earned = new Map(before?.tests.map((test) => [test.id, test.earned]));
  // Points can be compared only if both runs were graded.
  const isComparable = [before, after].every((each) => each?.state === 'graded');
  const common = isComparable ? after!.tests.filter((test) => earned.has(test.id)) : [];
  return {
    key,
    name,
    kind: before === undefined ? 'new' : after === undefined ? 'missing' : 'changed',
    hasOtherFiles: before?.filesHash !== after?.filesHash,
    before: common.reduce((sum, test) => sum + earned.get(test.id)!, 0),
    after: common.reduce((sum, test) => sum + test.earned, 0),
    gained: common.filter((test) => test.earned > earned.get(test.id)!).map(({ id }) => id),
    lost: common.filter((test) => test.earned < earned.get(test.id)!).map(({ id }) => id),
  };
}
