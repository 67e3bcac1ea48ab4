/** Why a score is doubtful. A penalty that follows from the course file is not, unless it leaves 0. */
import { quantity } from '#kit/quantity';
import { aboutLoadError, isLoadError } from '#teach/class/failure-words';
import { type NamedRow, mayReplace } from '#teach/class/mailed-work';
import type { FindArrival } from '#teach/class/regrade/repository-log';
import type { SubmissionOrigin, SubmissionResult } from '#teach/class/results';
import type { RepositoryCommit } from '#teach/hand-in/hand-in';

import { instantsOfAttempt, withPlatformExtension } from './counting-work';
import type { Assignment } from './course';
import { daysLate, timeText } from './times';
import type { WorkScore } from './work-score';

/** The work that counts, as the course file scores it. */
export interface ScoredWork extends WorkScore {
  readonly assignment: Assignment;
  readonly repository?: RepositoryCommit;
  /** The attempts or commits with which it has competed. */
  readonly rivals?: readonly Omit<ScoredWork, 'assignment'>[];
  /** Compares a commit with what earlier runs have found in its repository. */
  readonly findArrival?: FindArrival;
}

type TimedWork = Pick<ScoredWork, 'assignment' | 'timing' | 'rivals'>;

/**
 * Why the instructor must decide on a score, and how to change it; `undefined` if there is no reason.
 *
 * @param work missing without a course file
 */
export function reasonsToCheck(row: SubmissionResult, work?: ScoredWork): string | undefined {
  const isZero = (work?.before ?? row.earned) === 0;
  const reasons = [
    isZero ? aboutZero(row) : work?.score === 0 && aboutFullPenalty(row, work),
    aboutBrokenPart(row),
    aboutLeftOut(row, work, isZero),
    work && aboutTime(row, work),
    work && aboutLateRival(row, work),
    work && aboutBackdatedCommit(work),
  ];
  return reasons.filter(Boolean).join(' ') || undefined;
}

function aboutTime(row: SubmissionOrigin, work: ScoredWork): string {
  return [aboutLateness(row, work), aboutRewrittenCommit(work)].filter(Boolean).join(' ');
}

/** Work with more points may have lost only because its time is wrong. */
function aboutLateRival(row: SubmissionOrigin, work: ScoredWork): string | undefined {
  const { assignment, rivals = [] } = work;
  if (aboutTime(row, work) !== '') return undefined;
  const better = rivals.filter(({ before, timing }) => before > work.before && timing.daysLate !== null);
  const reason = better.map((rival) => aboutTime(row, { ...rival, assignment })).findLast(Boolean);
  return reason && `Later work has more points, and loses by its late days. ${reason}`;
}

/** A hand-in with only the name of a stored row gets a row of its own. Both are doubtful while both exist. */
export function aboutOtherHandIn(row: NamedRow, rows: readonly NamedRow[]): string | undefined {
  const earlier = rows.find(({ key }) => key === row.namesake && key !== row.key);
  if (earlier !== undefined)
    return (
      `Only the name connects ${row.source} with the earlier ${earlier.source}. To replace that, give ${row.source} ` +
      `to class with --remove ${earlier.key}. Confirm a score only if they are from two students.`
    );
  const rival = row.contestedBy ?? rows.find(({ key, namesake }) => namesake === row.key && key !== row.key)?.source;
  return rival === undefined
    ? aboutMailedWork(row, rows)
    : `The hand-in ${rival} may replace it. Settle that one first.`;
}

/** A file beside a download may be later work of a student in it. Both are doubtful while both rows exist. */
export function aboutMailedWork(row: NamedRow, rows: readonly NamedRow[]): string | undefined {
  const mailed = rows.find((other) => mayReplace(other, row, rows));
  if (mailed !== undefined)
    return (
      `By its name, ${mailed.source} may be from the same student. To let it replace this work, give only that ` +
      `file to class, with --remove ${row.key}. To discard it, run class with only --remove ${mailed.key}. ` +
      'Confirm the scores only if they are from two students.'
    );
  const uploaded = rows.find((other) => mayReplace(row, other, rows));
  return uploaded && `By its name, it may be from the author of ${uploaded.source}, whose row is ${uploaded.key}.`;
}

/** Why the late days may be wrong. This is known before any test runs. */
export function aboutLateness(row: SubmissionOrigin, work: TimedWork): string | undefined {
  return aboutStatedTime(row, work) ?? aboutDeadline(row, work) ?? aboutPlatform(work);
}

/** A time that was entered for one upload must not make a later one look earlier than it is. */
function aboutStatedTime({ statedTime }: SubmissionOrigin, work: TimedWork): string | undefined {
  const { assignment, rivals = [] } = work;
  if (statedTime?.isReplaced !== true || assignment.deadline === undefined) return undefined;
  const time = Date.parse(statedTime.time);
  // `term` may have a course file with a corrected time.
  if (![work, ...rivals].some(({ timing }) => timing.facts.settings.submitted === time)) return undefined;
  return (
    `The time ${timeText(time, assignment.zone)} in 'submitted' may be that of earlier work, because the files have ` +
    'changed. Enter the time of the new work, or remove the setting. Confirm the score only if this time is right.'
  );
}

function aboutZero(row: SubmissionResult): string {
  const { isUntouched, tests } = row;
  if (isUntouched === true) return 'The graded files are untouched stubs. The work may be in another place.';
  const stopsAtStubs = tests.length > 0 && tests.every(({ failure }) => failure?.rule === 'not implemented');
  const cause = stopsAtStubs ? AT_STUBS : aboutLoadError(row);
  return `The hand-in has work, but earns no points.${cause === undefined ? '' : ` ${cause}`}`;
}

/** A forgotten extension or a mistyped deadline would cost the whole score. */
function aboutFullPenalty({ platform }: SubmissionOrigin, { assignment, timing, before }: ScoredWork): string {
  const cause = timing.daysLate! > assignment.late.lastDay ? 'came after the last day' : 'has the full late penalty';
  const reason = `The work ${cause}, and would score ${before} on time. 'extension' accepts it.`;
  return platform === 'gradescope' ? `${reason} ${ONLY_ACTIVE_UPLOAD}` : reason;
}

const ONLY_ACTIVE_UPLOAD = 'If the student has an earlier upload, activate that on Gradescope, and export again.';

const AT_STUBS = 'Each test stops at a stub. If that is in an earlier part, --assume can replace the part.';

/** Students keep working in their repositories. So a commit after the last day is named only to explain a zero. */
function aboutLeftOut(row: SubmissionResult, work: ScoredWork | undefined, isZero: boolean): string | undefined {
  // Of several graded commits, only the last one leaves out work that nobody has graded.
  const { leftOut, isLeftOutLate } = (row.gradedAttempts?.at(-1) ?? row).repository ?? {};
  const counting = row.tests.filter(({ id }) => work?.assignment.dropped.some((test) => test.id === id) !== true);
  const hasFailure = counting.some(({ verdict }) => verdict !== 'pass');
  return isZero || (hasFailure && isLeftOutLate !== true) ? leftOut : undefined;
}

/** A last commit with a slip, or one that restores the stubs, can hide a complete solution. */
function aboutBrokenPart({ repository, tests }: SubmissionResult): string | undefined {
  const [part, change] =
    Object.entries(repository?.lastChanges ?? {}).find(([name, { hasEarlierWork }]) => {
      const own = tests.filter(({ id }) => id.startsWith(`${name}/`));
      const isBroken = own.some(({ failure }) => failure !== undefined && isLoadError(failure));
      return hasEarlierWork === true && (isBroken || own.every(({ verdict }) => verdict === 'crash'));
    }) ?? [];
  return (
    change &&
    `After the commit ${change.commit.slice(0, 12)}, ${part} does not load or always crashes. ` +
      "An earlier commit has other work on it, which 'revision' can choose."
  );
}

/** The student may have an extension. That matters if the work is late, or if later work was left out. */
function aboutDeadline({ choice, attempt, repository }: SubmissionOrigin, work: TimedWork): string | undefined {
  const unclear = choice?.attempts.at(-1)?.unclearDeadline;
  const hasLaterWork = attempt?.number !== attempt?.count || repository?.leftOut !== undefined;
  if (unclear === undefined || (work.timing.daysLate === 0 && !hasLaterWork)) return undefined;
  return `Moodle's worksheet shows ${unclear} for this student. If that is an extension, enter it with 'extension'.`;
}

const [MINUTE, HOUR, DAY] = [60_000, 3_600_000, 86_400_000];

/** The late days that work of this time would have. All days after the last day have the same effect. */
function lateDaysAt(time: number, { assignment, timing }: TimedWork): number {
  const due = timing.facts.settings.extension ?? assignment.deadline!;
  return Math.min(daysLate(time, due, assignment.zone), assignment.late.lastDay + 1);
}

/**
 * Compares our late days with the platform's own word. We turn its delay into a time, and apply the course file to
 * that time, so that an extension or a grace period causes no disagreement.
 */
function aboutPlatform(work: TimedWork): string | undefined {
  const { assignment, timing } = work;
  const { attempt, settings } = timing.facts;
  const seconds = attempt.isLate === false ? 0 : attempt.lateSeconds;
  if (seconds === undefined || assignment.deadline === undefined || settings.submitted !== undefined) return undefined;
  const withGrace = withPlatformExtension(assignment, {}, attempt).extension ?? assignment.deadline;
  const due = withGrace - (withGrace % MINUTE) - (assignment.late.graceMinutes ?? 0) * MINUTE;

  // Moodle cuts a delay to its two largest units, and a time to the minute. If the two fit, the time is more exact.
  const stated = due + seconds * 1_000;
  const precision = seconds * 1_000 < DAY ? MINUTE : HOUR;
  const exact = instantsOfAttempt(attempt, assignment.zone).find(
    (time) => time >= stated - MINUTE && time < stated + precision,
  );
  const days = seconds === 0 ? 0 : lateDaysAt(exact ?? stated + precision / 2, work);
  if (days === Math.min(timing.daysLate!, assignment.late.lastDay + 1)) return undefined;

  const words = (count: number): string => (count === 0 ? 'on time' : `${quantity(count, 'day')} late`);
  const cause = timing.isLateByCommit
    ? "A commit is later than the upload. If the student had more time, enter it with 'extension'."
    : `Check that the platform has the same deadline, and that your account has the time zone ${assignment.zone}.`;
  return `By the platform, the work is ${words(days)}, but it counts as ${words(timing.daysLate!)}. ${cause}`;
}

/** A commit was backdated, or pushed long after it was made. Its date does not matter if we have seen it in time. */
function aboutBackdatedCommit({ assignment, timing, repository, findArrival }: ScoredWork): string | undefined {
  const { extension: due = assignment.deadline, submitted } = timing.facts.settings;
  if (due === undefined || submitted !== undefined) return undefined;
  const print = (time: number): string => timeText(time, assignment.zone);
  for (const [part, change] of Object.entries(repository?.lastChanges ?? {})) {
    const arrival = timing.byPart.has(part) ? findArrival?.(change) : undefined;
    if (arrival === undefined || arrival.foundAt <= due) continue;
    return (
      `The commit ${change.commit.slice(0, 12)} is dated ${print(Date.parse(change.time))}, but an earlier run shows ` +
      `that it was not in the repository at ${print(arrival.missingAt)}. 'submitted' sets the time.`
    );
  }
  return undefined;
}

/** A merge, a rebase or an amendment gives a commit a new date, which may have made the work late. */
function aboutRewrittenCommit(work: ScoredWork): string | undefined {
  const { assignment, timing, repository, before, score, spent } = work;
  if (score === before && spent === 0) return undefined;
  const rewritten = Object.entries(repository?.lastChanges ?? {}).find(([part, { time, written = time }]) => {
    const [first, last] = [Date.parse(written), Date.parse(time)];
    const isLate = timing.byPart.get(part)?.isLateByCommit === true;
    return isLate && last - first > HOUR && lateDaysAt(first, work) < lateDaysAt(last, work);
  })?.[1];
  return (
    rewritten &&
    `The work of the late commit ${rewritten.commit.slice(0, 12)} was first committed at ` +
      `${timeText(Date.parse(rewritten.written!), assignment.zone)}, and then merged, rebased or amended. ` +
      "'submitted' sets the time."
  );
}
