import { VERSION } from '#grader/version';
import { withPlatformId } from '#teach/stored/platform-id';

import { withDistinctNames } from './describe';
import { matchRows } from './match-rows';
import type { ClassResults, SubmissionResult, SubmissionState } from './results';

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
  /** The points earned in the earlier run and in this one. If both have a grade, only their common tests count. */
  readonly before: number;
  readonly after: number;
  /** The states in both runs, unless both have a grade. */
  readonly states?: readonly [SubmissionState, SubmissionState];
  /** The scores in both runs, if they differ. */
  readonly scores?: readonly [number | undefined, number | undefined];
  /** The ids of the tests that newly pass, and of those that newly fail. */
  readonly gained: readonly string[];
  readonly lost: readonly string[];
  /** Known only if the earlier run is the last one into the same folder. */
  readonly causes?: ChangeCauses;
}

/** What differs between two runs for one row, besides its files. */
export interface ChangeCauses {
  readonly hasOtherOptions: boolean;
  readonly hasOtherCourse: boolean;
  readonly hasOtherRoster: boolean;
  /** Present if another TypeKV has graded the row before. Its version may be unknown. */
  readonly typekv?: { readonly version: string | undefined };
}

/** The points and the scores: `6 → 3, score 20 → 10`. */
export function describePoints({ before, after, states = ['graded', 'graded'], scores }: SubmissionChange): string {
  const [from, to] = [before, after].map((points, i) => (states[i] === 'graded' ? `${points}` : states[i]!));
  const score = scores === undefined ? '' : `, score ${scores.map((each) => each ?? 'none').join(' → ')}`;
  return `${from === to ? to : `${from} → ${to}`}${score}`;
}

/** A sentence about the causes; empty if none is known. */
export function describeCauses({ hasOtherFiles, causes }: Pick<SubmissionChange, 'hasOtherFiles' | 'causes'>): string {
  if (causes === undefined) return '';
  const all = [
    hasOtherFiles && 'other files',
    causes.hasOtherOptions && 'other options',
    causes.hasOtherCourse && 'a change of the course file or its tests',
    causes.hasOtherRoster && 'a change of the roster',
    causes.typekv !== undefined && describeUpgrade(causes.typekv.version),
  ].filter((cause) => cause !== false);
  return all.length === 0 ? '' : `${all.length === 1 ? 'Cause' : 'Possible causes'}: ${all.join('; ')}.`;
}

function describeUpgrade(before: string | undefined): string {
  const isKnown = before !== undefined && before !== VERSION;
  return isKnown ? `version ${VERSION} of TypeKV instead of ${before}` : 'another version of TypeKV';
}

/** The submissions that are new, missing, or have other files or results, in the order of their keys. */
export function changesSince(earlier: ClassResults, now: ClassResults): readonly SubmissionChange[] {
  const [before, after] = [handedIn(earlier), handedIn(now)];
  const matches = matchRows(before, after);
  const matched = new Set(matches.values());
  const gone = before.filter((row) => !matched.has(row));
  const changes = [
    ...after.map((row) => (matches.has(row) ? compareRows(matches.get(row)!, row) : onlyIn('new', row))),
    ...gone.map((row) => onlyIn('missing', row)),
  ];
  // A student who is gone can be the namesake of one who is there.
  const names = withDistinctNames([...after, ...gone]).map(({ name }) => name);
  return changes
    .map((change, i) => ({ ...change, name: names[i]! }))
    .filter(isChange)
    .sort((left, right) => (left.key < right.key ? -1 : 1));
}

function handedIn({ submissions }: ClassResults): readonly SubmissionResult[] {
  return submissions.filter(({ state }) => state !== 'missing').map(withPlatformId);
}

function isChange({ kind, hasOtherFiles, before, after, states, scores, gained, lost }: SubmissionChange): boolean {
  const hasOtherPoints = states === undefined ? before !== after : states[0] !== states[1];
  const differs = hasOtherPoints || scores !== undefined || gained.length + lost.length > 0;
  return kind !== 'changed' || hasOtherFiles || differs;
}

function onlyIn(kind: 'new' | 'missing', { key, name }: SubmissionResult): SubmissionChange {
  return { key, name, kind, hasOtherFiles: true, before: 0, after: 0, gained: [], lost: [] };
}

export function compareRows(before: SubmissionResult, after: SubmissionResult): SubmissionChange {
  const { key, name } = after;
  const about = { key, name, kind: 'changed' as const, hasOtherFiles: before.filesHash !== after.filesHash };
  if (before.state !== 'graded' || after.state !== 'graded') {
    const states = [before.state, after.state] as const;
    return { ...about, states, before: before.earned, after: after.earned, gained: [], lost: [] };
  }
  const earned = new Map(before.tests.map((test) => [test.id, test.earned]));
  const common = after.tests.filter((test) => earned.has(test.id));
  const hasOtherScore = before.score !== undefined && after.score !== undefined && before.score !== after.score;
  return {
    ...about,
    scores: hasOtherScore ? [before.score, after.score] : undefined,
    before: common.reduce((sum, test) => sum + earned.get(test.id)!, 0),
    after: common.reduce((sum, test) => sum + test.earned, 0),
    // A test that passes in both runs is in neither list, even if it is now worth other points.
    gained: common.filter((test) => test.earned > 0 && earned.get(test.id) === 0).map(({ id }) => id),
    lost: common.filter((test) => test.earned === 0 && earned.get(test.id)! > 0).map(({ id }) => id),
  };
}
