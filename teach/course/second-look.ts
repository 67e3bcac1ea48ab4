/** Scores that follow the rules, but that a fair instructor wants to see before they count. */
import type { SubmissionResult } from '#teach/class/results';
import type { RepositoryCommit } from '#teach/hand-in/hand-in';

import type { Assignment } from './course';
import { timeText } from './times';
import type { WorkTiming } from './work-score';

/**
 * Why the instructor should look at a score, and how to change it; `undefined` if there is no reason.
 * @param work missing without a course file
 */
export function secondLook(
  row: SubmissionResult,
  work?: { readonly assignment: Assignment; readonly timing: WorkTiming; readonly repository?: RepositoryCommit },
): string | undefined {
  // Of several graded commits, only the last one leaves out work that nobody has graded.
  const { leftOut } = (row.gradedAttempts?.at(-1) ?? row).repository ?? {};
  const reasons = [
    aboutBrokenPart(row),
    row.tests.every(({ verdict }) => verdict === 'pass') ? undefined : leftOut,
    work?.timing.daysLate ? aboutDelay(work.assignment, work.timing, work.repository) : undefined,
  ];
  return reasons.filter((reason) => reason !== undefined).join(' ') || undefined;
}

/** A last commit with a slip, or one that restores the stubs, can hide a complete solution. */
function aboutBrokenPart({ repository, tests }: SubmissionResult): string | undefined {
  const [part, change] =
    Object.entries(repository?.lastChanges ?? {}).find(([name, { hasEarlierWork }]) => {
      const own = tests.filter(({ id }) => id.startsWith(`${name}/`));
      const isBroken = own.some(({ failure }) => failure?.rule === 'does not load');
      return hasEarlierWork === true && (isBroken || own.every(({ verdict }) => verdict === 'crash'));
    }) ?? [];
  return (
    change &&
    `After the commit ${change.commit.slice(0, 12)}, ${part} does not load or always crashes. ` +
      "An earlier commit has other work on it, which 'revision' can choose."
  );
}

/** Commits whose two dates differ by more were merged, rebased or amended. */
const REWRITTEN_MS = 3_600_000;

function aboutDelay(assignment: Assignment, timing: WorkTiming, repository?: RepositoryCommit): string | undefined {
  const { zone, late, attempt, commit } = assignment;
  if (timing.daysLate! > late.lastDay) return "The work came after the last day, and scores 0. 'extension' accepts it.";
  const changes = Object.entries(repository?.lastChanges ?? {})
    .filter(([part]) => timing.byPart.get(part)?.isLateByCommit === true)
    .map(([, change]) => change);
  const rewritten = changes.find(({ time, written = time }) => Date.parse(time) - Date.parse(written) > REWRITTEN_MS);
  if (rewritten !== undefined)
    return (
      `The work of the late commit ${rewritten.commit.slice(0, 12)} was first committed at ` +
      `${timeText(Date.parse(rewritten.written!), zone)}, and then merged, rebased or amended. ` +
      "'submitted' sets the time."
    );
  return attempt !== 'best' && commit === 'last' && changes.some(({ hasEarlierWork }) => hasEarlierWork)
    ? "A late commit changes earlier work, which may have passed. 'attempt: best' grades both."
    : undefined;
}
