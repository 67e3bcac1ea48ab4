/** What the instructor must look at. The terminal, the overview and the exit code all follow this one list. */
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { timeOfList, whyWithheld } from '#teach/course/confirmations';
import { aboutOtherHandIn } from '#teach/course/reasons-to-check';
import type { FileAccount } from '#teach/hand-in/hand-in';

import { nameWithId } from './describe';
import { needsScore } from './personal-grades';
import type { SubmissionOrigin, SubmissionResult, SubmissionState } from './results';

/** A row of the results. Before the grade, a row without a problem has no state. */
export type ProblemRow = SubmissionOrigin & Partial<SubmissionResult>;

export interface Problem {
  /** The student with the id by which the course file names them, or the path of a file. */
  readonly subject: string;
  readonly reason: string;
  /** The row that it is about. */
  readonly row?: ProblemRow;
}

export const TO_CHECK = 'Not imported: confirm or replace these scores';
export const CONFLICTS = 'No hand-in, but the platform disagrees: settle these';
export const TO_CONFIRM = 'Missing: they score 0 when you confirm this list';

/** Problems of one kind. */
export interface ProblemGroup {
  readonly title: string;
  /** What applies to all of its problems. */
  readonly advice?: string;
  readonly exitCode: ExitCode;
  readonly problems: readonly Problem[];
}

/**
 * The groups that are not empty, the most urgent first.
 *
 * @param account the files that belong to no row
 */
export function problemGroups(
  rows: readonly ProblemRow[],
  account: readonly FileAccount[] = [],
  courseProblems: readonly Problem[] = [],
): ProblemGroup[] {
  // A row first needs an author and its files. Until then, other advice about it would compete with that decision.
  const others = rows.filter((row) => !isOpenNamesake(row, rows));
  const undecided = rows.filter((row) => !others.includes(row) || row.state === 'ambiguous');
  const ofCourse = courseProblems.filter(({ subject }) => !undecided.some(({ key }) => key === subject));
  const inState = (state: SubmissionState, some = rows): Problem[] =>
    findProblems(some, (row) => reasonForState(row, state));
  const unmatched = findProblems(others, reasonOfRoster);
  const handedIn = rows.filter(({ state }) => state !== 'missing');
  const doubtful = findProblems(handedIn, (row) => reasonToConfirm(row, rows));
  const conflicts = findProblems(rows, ({ state, toCheck }) => (state === 'missing' ? toCheck : undefined));
  const otherMissing = rows.filter(({ toCheck, missingAt }) => (toCheck ?? missingAt) === undefined);
  const unclaimed = account
    .filter(({ use }) => use === 'ambiguous')
    .map(({ path, reason }) => ({ subject: path, reason }));
  return [
    {
      title: 'No verdict: remove the cause, and grade again',
      exitCode: EXIT.internalError,
      problems: inState('no verdict'),
    },
    { title: 'Ambiguous: decide what counts', exitCode: EXIT.failed, problems: inState('ambiguous', others) },
    { title: 'Cannot be read: ask the student', exitCode: EXIT.failed, problems: inState('unreadable') },
    { title: 'Not on the roster: find out who they are', exitCode: EXIT.failed, problems: unmatched },
    { title: 'Files without a student: find out whose they are', exitCode: EXIT.failed, problems: unclaimed },
    { title: 'The course file: correct or complete it', exitCode: EXIT.failed, problems: ofCourse },
    { title: TO_CHECK, exitCode: EXIT.failed, problems: doubtful },
    { title: CONFLICTS, exitCode: EXIT.failed, problems: conflicts },
    { title: 'Nothing handed in', exitCode: EXIT.pass, problems: inState('missing', otherMissing) },
    ...listToConfirm(rows),
  ].filter(({ problems }) => problems.length > 0);
}

function listToConfirm(rows: readonly ProblemRow[]): ProblemGroup[] {
  const listed = rows.flatMap(({ missingAt, ...row }) => (missingAt === undefined ? [] : { ...row, missingAt }));
  if (listed.length === 0) return [];
  const problems = findProblems(listed, () => '');
  return [{ title: TO_CONFIRM, advice: aboutDownload(timeOfList(listed)), exitCode: EXIT.pass, problems }];
}

export function aboutDownload(time: string): string {
  return `The download must have been made after ${time}, and must be complete.`;
}

/** The title of its group says all about a student who has handed in nothing, unless the platform disagrees. */
export function showsReason({ row }: Problem): boolean {
  return row?.state !== 'missing' || row.toCheck !== undefined;
}

/** Makes a problem of each row for which `readReason` returns a reason. */
function findProblems(rows: readonly ProblemRow[], readReason: (row: ProblemRow) => string | undefined): Problem[] {
  const problems: Problem[] = [];
  for (const row of rows) {
    const reason = readReason(row);
    if (reason !== undefined) problems.push({ subject: nameWithId(row), reason, row });
  }
  return problems;
}

/** Why a row is in this state; `undefined` if it is in another one, or if nobody's grade depends on it. */
function reasonForState(row: ProblemRow, state: SubmissionState): string | undefined {
  if (row.state !== state) return undefined;
  // A missing hand-in is listed even if the instructor has given it a score by hand.
  const judged = state === 'missing' ? { ...row, byHand: undefined } : row;
  if (!needsScore(judged)) return undefined;
  return row.reason ?? '';
}

/** Why the score of a row is withheld; `undefined` if it is not. */
function reasonToConfirm(row: ProblemRow, rows: readonly ProblemRow[]): string | undefined {
  const other = aboutOtherHandIn(row, rows);
  if (row.isWithheld !== true) return isOpenNamesake(row, rows) ? other : undefined;
  // A dry run has no points.
  if (row.earned === undefined) return row.toCheck;
  return whyWithheld([row.toCheck, other], row.score ?? row.earned, row.confirmedScore);
}

/** Whether the instructor has yet to say if this row replaces an earlier one with the same name. */
function isOpenNamesake(row: ProblemRow, rows: readonly ProblemRow[]): boolean {
  if (row.namesake === undefined || row.confirmedScore !== undefined || !needsScore(row)) return false;
  return row.isWithheld === true || rows.some(({ key, isWithheld }) => key === row.namesake && isWithheld === true);
}

/** Why a row does not match the roster. That is no problem if all its students have withdrawn. */
export function reasonOfRoster({ rosterProblem, personal }: ProblemRow): string | undefined {
  const haveAllWithdrawn = personal?.every(({ state }) => state === 'withdrawn') === true;
  return haveAllWithdrawn ? undefined : rosterProblem;
}

export function exitCodeOf(groups: readonly ProblemGroup[]): ExitCode {
  return groups[0]?.exitCode ?? EXIT.pass;
}
