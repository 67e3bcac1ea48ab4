/** What the instructor must look at. The terminal, the overview and the exit code all follow this one list. */
import { EXIT, type ExitCode } from '#cli/exit-codes';
import type { FileAccount } from '#teach/hand-in/hand-in';

import { nameWithId } from './describe';
import { needsScore } from './personal-grades';
import type { SubmissionOrigin, SubmissionState } from './results';

/** A row of the results. Before the grade, a row without a problem has no state. */
export interface ProblemRow extends SubmissionOrigin {
  readonly state?: SubmissionState;
  readonly reason?: string | null;
  readonly toCheck?: string;
  readonly unexplained?: string;
  readonly leftToTerm?: string;
}

export interface Problem {
  /** The student with the id by which the course file names them, or the path of a file. */
  readonly subject: string;
  readonly reason: string;
  /** The row that it is about. */
  readonly row?: ProblemRow;
}

export const TO_CHECK = 'Graded by the rules: check that this is fair';

/** Problems of one kind. */
export interface ProblemGroup {
  readonly title: string;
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
  const inState = (state: SubmissionState): Problem[] =>
    rows
      .filter((row) => row.state === state && needsScore(state === 'missing' ? { ...row, byHand: undefined } : row))
      .map((row) => ({ subject: nameWithId(row), reason: row.reason ?? '', row }));
  const withReason = (read: (row: ProblemRow) => string | undefined): Problem[] =>
    rows.flatMap((row) => {
      const reason = read(row);
      return reason === undefined ? [] : [{ subject: nameWithId(row), reason, row }];
    });
  const unmatched = withReason(({ rosterProblem, personal }) =>
    personal?.every(({ state }) => state === 'withdrawn') === true ? undefined : rosterProblem,
  );
  const open = withReason(({ state, leftToTerm }) => (state === 'missing' ? undefined : leftToTerm));
  const doubtful = withReason(({ toCheck }) => toCheck);
  const noReport = withReason(({ unexplained }) => unexplained);
  const unclaimed = account
    .filter(({ use }) => use === 'ambiguous')
    .map(({ path, reason }) => ({ subject: path, reason }));
  return [
    {
      title: 'No verdict: remove the cause, and grade again',
      exitCode: EXIT.internalError,
      problems: inState('no verdict'),
    },
    { title: 'Ambiguous: decide what counts', exitCode: EXIT.failed, problems: inState('ambiguous') },
    { title: 'Cannot be read: ask the student', exitCode: EXIT.failed, problems: inState('unreadable') },
    { title: 'Not on the roster: find out who they are', exitCode: EXIT.failed, problems: unmatched },
    { title: 'Files without a student: find out whose they are', exitCode: EXIT.failed, problems: unclaimed },
    { title: 'The course file: correct or complete it', exitCode: EXIT.failed, problems: courseProblems },
    { title: TO_CHECK, exitCode: EXIT.pass, problems: doubtful },
    { title: 'Graded, but the report of a failure could not be made', exitCode: EXIT.pass, problems: noReport },
    { title: 'No score here: npx typekv term gives it', exitCode: EXIT.pass, problems: open },
    { title: 'Nothing handed in', exitCode: EXIT.pass, problems: inState('missing') },
  ].filter(({ problems }) => problems.length > 0);
}

export function exitCodeOf(groups: readonly ProblemGroup[]): ExitCode {
  return groups[0]?.exitCode ?? EXIT.pass;
}
