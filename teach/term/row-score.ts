/** Applies the course file, as it is now, to one hand-in that `class` has graded. */
import type { SubmissionResult } from '#teach/class/results';
import { type CountingWork, type RowSettings, countingWorks } from '#teach/course/counting-work';
import type { Assignment } from '#teach/course/course';
import { secondLook } from '#teach/course/second-look';
import { type WorkScore, bestOf, passedTests, timingOf, workScore } from '#teach/course/work-score';

import type { OwnedRow } from './match-people';

/** A score, or why there is none. `isOutdated` says that a new grade is all that it needs. */
export type RowScore =
  | { readonly work: WorkScore; readonly notes: readonly string[]; readonly toCheck?: string }
  | { readonly gap: string; readonly isOutdated?: true };

/** @param settings with the budget that the student has left */
export function rowScore({ folder, row }: OwnedRow, settings: RowSettings): RowScore {
  const { assignment, results, path, outdated } = folder;
  const again = (why: string): RowScore => ({ gap: `Grade ${path} again. ${why}`, isOutdated: true });
  if (outdated !== undefined) return again(outdated);
  const works = worksOf(assignment, row, settings);
  const graded = row.gradedAttempts ?? [{ number: row.attempt?.number ?? 1, ...row, passed: passedTests(row) }];
  if (works?.every((work) => isRecorded(work, row) && graded.some(({ number }) => number === work.number)) !== true)
    return again('By the course file as it is now, another attempt or commit may count.');
  if (row.state !== 'graded') return { gap: `The row in ${path} is '${row.state}'. Settle it, and grade again.` };
  const scores = graded.flatMap(({ number, repository, passed }) => {
    const counting = works.find((each) => each.number === number);
    if (counting === undefined || passed === null) return [];
    const timing = timingOf(assignment, { attempt: counting.attempt, repository }, counting.settings);
    return [{ ...workScore(assignment, results.tests, passed, timing), number, repository }];
  });
  if (scores.length === 0) return again('The attempts that count now cannot be read.');
  const work = bestOf(scores);
  if (work.score === undefined) return { gap: work.timing.notes.join(' ').replace(/^No score: (.)/, upperCase) };
  if (mayHideEarlierWork(assignment, row, work) && (settings.use ?? settings.revision) === undefined)
    return { gap: BEYOND_BUDGET };
  const count = row.attempt?.count ?? 1;
  const chosen = count > 1 ? [`Attempt ${work.number} of ${count} counts.`] : [];
  if (row.gradedAttempts !== undefined && work.repository !== undefined)
    chosen.push(`The best commit, ${work.repository.commit.slice(0, 12)}, counts.`);
  const toCheck = secondLook(row, { ...work, assignment });
  return { work, notes: [...chosen, ...work.timing.notes, ...work.notes], toCheck };
}

const BEYOND_BUDGET =
  'The late budget does not cover the last work, which scores 0. If earlier work should count, name it with ' +
  "'revision' or 'use', and grade again. Otherwise enter the score by hand.";

function upperCase(_: string, letter: string): string {
  return letter.toUpperCase();
}

/** The work that counts now; `undefined` if the folder has too few facts to say. */
function worksOf(
  assignment: Assignment,
  { choice, attempt }: SubmissionResult,
  settings: RowSettings,
): readonly CountingWork[] | undefined {
  if (choice?.use !== settings.use || (choice === undefined && (attempt?.count ?? 1) > 1)) return undefined;
  const recorded = choice?.attempts ?? [{ time: attempt?.time, isLate: attempt?.isLate }];
  const attempts = recorded.map((each) => ({ ...each, items: [], source: '' }));
  return countingWorks(assignment, attempts, settings, (each) => 'isNamed' in each);
}

/** Whether the rule for commits, as it is now, certainly gives the commit that was graded. */
function isRecorded({ options, commitRule, competesFrom }: CountingWork, row: SubmissionResult): boolean {
  const { choice, repository, gradedAttempts = [], state } = row;
  if (choice !== undefined && choice.commit === commitRule) return true;
  const commits = [repository, ...gradedAttempts.map((each) => each.repository)].filter((each) => each !== undefined);
  if (options.commit !== undefined && 'revision' in options.commit) return false;
  if (commits.length === 0) return state === 'graded';
  const limit = competesFrom ?? options.commit?.before.getTime() ?? Infinity;
  return state === 'graded' && commits.every(({ time, isLatest }) => isLatest === true && Date.parse(time) <= limit);
}

/** `class` takes the last work until the last day, because it cannot know whether the budget lasts so long. */
function mayHideEarlierWork({ late, attempt }: Assignment, row: SubmissionResult, work: WorkScore): boolean {
  const hasEarlier =
    attempt !== 'best' && (row.repository !== undefined || (attempt === 'last' && (row.attempt?.count ?? 1) > 1));
  const isLost = [...work.timing.byPart.values()].some(
    ({ penaltyPercent, daysLate }) => penaltyPercent === 100 && daysLate! <= late.lastDay,
  );
  return late.budget !== undefined && hasEarlier && isLost;
}
