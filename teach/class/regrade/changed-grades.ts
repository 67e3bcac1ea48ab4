/** The stored grades that a run changes, and why. */
import { type ChangeCauses, type SubmissionChange, compareRows } from '#teach/class/changes';
import type { SubmissionResult } from '#teach/class/results';

/** @returns `undefined` if the row had no grade, or if it has the same one */
export function changedGrade(
  before: SubmissionResult,
  after: SubmissionResult,
  differences: ChangeCauses,
): SubmissionChange | undefined {
  if (before.state !== 'graded') return undefined;
  // `--since` compares only the common tests. But the stored points also change if a test is new or gone.
  const known = new Set(before.tests.map(({ id }) => id));
  const failedNew = after.tests.filter(({ id, verdict }) => !known.has(id) && verdict !== 'pass').map(({ id }) => id);
  const common = compareRows(before, after);
  const change = { ...common, before: before.earned, after: after.earned, lost: [...common.lost, ...failedNew] };
  const hasOtherPoints =
    after.state !== 'graded' || before.earned !== after.earned || common.gained.length + common.lost.length > 0;
  // A first score changes nothing that was stored, but the loss of a score does.
  const scores = (before.score ?? after.score) === after.score ? undefined : ([before.score, after.score] as const);
  if (!hasOtherPoints && scores === undefined) return undefined;
  // If the tests give the same points, a new version is the cause of another score only if nothing else has changed.
  const { typekv, ...others } = differences;
  const isExplained = !hasOtherPoints && (common.hasOtherFiles || Object.values(others).includes(true));
  return { ...change, scores, causes: isExplained ? others : differences };
}
