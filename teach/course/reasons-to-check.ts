/** Scores that follow the rules, but that a fair instructor wants to see before they count. */
import type { SubmissionResult } from '#teach/class/results';
import type { RepositoryCommit } from '#teach/hand-in/hand-in';

import type { Assignment } from './course';
import { timeText } from './times';
import type { WorkScore } from './work-score';

/** The work that counts, as the course file scores it. */
export interface ScoredWork extends WorkScore {
  readonly assignment: Assignment;
  readonly repository?: RepositoryCommit;
}

/**
 * Why the instructor should look at a score, and how to change it; `undefined` if there is no reason. A zero on real
 * work always has a reason. Otherwise, a reason is given only if the student has lost something by it.
 *
 * @param work missing without a course file
 * @param score with the points by hand
 */
export function reasonsToCheck(row: SubmissionResult, work?: ScoredWork, score = work?.score): string | undefined {
  const isZero = work === undefined ? row.earned === 0 : work.score === 0 || score === 0;
  const reasons = [
    aboutBrokenPart(row),
    aboutLeftOut(row, work),
    work && aboutDeadline(row, work),
    work && aboutDelay(work),
  ];
  const known = reasons.filter((reason) => reason !== undefined).join(' ');
  // An attempt that does not count may have work, even if the graded one has only stubs.
  const hasWork = row.isUntouched !== true || (row.gradedAttempts?.length ?? row.attempt?.count ?? 1) > 1;
  if (!isZero || !hasWork) return known || undefined;
  const remedy = known || (work === undefined ? 'Look at its failures.' : CONFIRM_ZERO);
  const stopsAtStubs = row.tests.length > 0 && row.tests.every(({ failure }) => failure?.rule === 'not implemented');
  return `${aboutZero(work)} ${stopsAtStubs ? `${AT_STUBS} ` : ''}${remedy}`;
}

const AT_STUBS = 'Each test stops at a stub. If that is in an earlier part, --assume can replace the part.';

const CONFIRM_ZERO = "To confirm the 0, enter 'score: 0' with a reason in the course file.";

function aboutZero(work: ScoredWork | undefined): string {
  if (work === undefined || work.before === 0) return 'The hand-in has work, but earns no points.';
  if (work.score !== 0) return 'The points by hand lower the score to 0.';
  const isTooLate = work.timing.daysLate! > work.assignment.late.lastDay;
  const cause = isTooLate ? 'The work came after the last day' : 'The work has the full late penalty';
  return `${cause}, and scores 0 instead of ${work.before}. 'extension' accepts it.`;
}

/** Students keep working in their repositories. So a commit after the last day matters only for a part with 0. */
function aboutLeftOut(row: SubmissionResult, work: ScoredWork | undefined): string | undefined {
  // Of several graded commits, only the last one leaves out work that nobody has graded.
  const { leftOut, isLeftOutLate } = (row.gradedAttempts?.at(-1) ?? row).repository ?? {};
  const counting = row.tests.filter(({ id }) => work?.assignment.dropped.some((test) => test.id === id) !== true);
  const partOf = (id: string): string => id.split('/')[0]!;
  const earning = new Set(counting.filter(({ earned }) => earned > 0).map(({ id }) => partOf(id)));
  const failed = counting.filter(({ verdict }) => verdict !== 'pass');
  return failed.some(({ id }) => isLeftOutLate !== true || !earning.has(partOf(id))) ? leftOut : undefined;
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

/** The student may have an extension. That matters if the work is late, or if later work was left out. */
function aboutDeadline({ choice, attempt, repository }: SubmissionResult, work: ScoredWork): string | undefined {
  const unclear = choice?.attempts.at(-1)?.unclearDeadline;
  const hasLaterWork = attempt?.number !== attempt?.count || repository?.leftOut !== undefined;
  if (unclear === undefined || (work.timing.daysLate === 0 && !hasLaterWork)) return undefined;
  return `Moodle's worksheet shows ${unclear} for this student. If that is an extension, enter it with 'extension'.`;
}

/** Commits whose two dates differ by more were merged, rebased or amended. */
const REWRITTEN_MS = 3_600_000;

function aboutDelay({ assignment, timing, repository, before, score, spent }: ScoredWork): string | undefined {
  const { zone, attempt, commit } = assignment;
  if (score === before && spent === 0) return undefined;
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
