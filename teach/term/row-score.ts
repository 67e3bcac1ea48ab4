/** Applies the course file, as it is now, to one hand-in that `class` has graded. */
import type { SubmissionResult } from '#teach/class/results';
import { undecided } from '#teach/class/submission-result';
import { type CountingWork, type RowSettings, countingWorks, limitOfRule } from '#teach/course/counting-work';
import type { Assignment } from '#teach/course/course';
import { plusDays, timeText } from '#teach/course/times';
import { type WorkScore, bestOf, checkedMaximum, passedTests, timingOf, workScore } from '#teach/course/work-score';
import type { RepositoryCommit } from '#teach/hand-in/hand-in';

import type { Reading } from './cell-record';

/** The work that counts. Its notes are all that the student reads about it. */
export interface CountedWork extends WorkScore {
  readonly repository?: RepositoryCommit;
  /** What to do, if the student could still hand in better work when this was read. */
  readonly provisional?: string;
}

/** A score, or why there is none. `isOutdated` says that a new grade is all that it needs. */
export type RowScore = CountedWork | { readonly gap: string; readonly isOutdated?: true };

/** @param settings with the budget that the student has left */
export function rowScore(reading: Reading, settings: RowSettings): RowScore {
  const { folder, row } = reading;
  const { assignment, results, path, outdated } = folder;
  const again = (why: string): RowScore => ({ gap: `Grade ${path} again. ${why}`, isOutdated: true });
  if (outdated !== undefined) return again(outdated);
  const works = worksOf(assignment, row, settings);
  const graded = row.gradedAttempts ?? [{ number: row.attempt?.number ?? 1, ...row, passed: passedTests(row) }];
  if (works?.every((work) => isRecorded(work, row) && graded.some(({ number }) => number === work.number)) !== true)
    return again('By the course file as it is now, another attempt or commit may count.');
  if (row.state !== 'graded') return { gap: `The row in ${path} is '${row.state}'. Settle it, and grade again.` };
  const [open] = undecided(
    row.tests,
    assignment.dropped.map(({ id }) => id),
  );
  if (open !== undefined) return again(`${open.id} counts now, but has no verdict.`);
  const scores = graded.flatMap(({ number, repository, passed }) => {
    const counting = works.find((each) => each.number === number);
    if (counting === undefined || passed === null) return [];
    const timing = timingOf(assignment, { attempt: counting.attempt, repository }, counting.settings);
    return [{ ...workScore(assignment, results.tests, passed, timing), number, repository, counting }];
  });
  if (scores.length === 0) return again('The attempts that count now cannot be read.');
  const work = bestOf(scores);
  if (work.score === undefined) return { gap: work.timing.whyUnknown ?? work.timing.notes.join(' ') };
  if (isBeyondBudget(assignment, row, work) && (settings.use ?? settings.revision) === undefined)
    return { gap: BEYOND_BUDGET };
  const count = row.attempt?.count ?? 1;
  const chosen = count > 1 ? [`Attempt ${work.number} of ${count} counts.`] : [];
  if (row.gradedAttempts !== undefined && work.repository !== undefined)
    chosen.push(`The best commit, ${work.repository.commit.slice(0, 12)}, counts.`);
  const counted = { ...work, notes: [...chosen, ...work.timing.notes, ...work.notes] };
  // Later work cannot improve on all points.
  const end = work.before < checkedMaximum(assignment, results.tests) ? endOfTime(reading, work) : undefined;
  if (end === undefined || (reading.readAt ?? -Infinity) >= end) return counted;
  const later = `Fetch the work again after ${timeText(end, assignment.zone)}, and grade it into ${path}.`;
  if (isExtended(reading, work.counting))
    return { gap: `The student was given more time after the work was read. ${later}`, isOutdated: true };
  return reading.readAt === undefined ? counted : { ...counted, provisional: `Later work may count. ${later}` };
}

/** The last instant at which new work of the student would count; `undefined` if there is no such limit or work. */
function endOfTime({ folder, row }: Reading, work: WorkScore & { counting: CountingWork }): number | undefined {
  const { attempt, deadline, late, zone } = folder.assignment;
  const { commitRule, settings } = work.counting;
  if (row.repository !== undefined) return limitOfRule(commitRule);
  if (deadline === undefined || attempt === 'first' || settings.use !== undefined) return undefined;
  const isOnTime = attempt === 'last-on-time' && work.timing.daysLate === 0;
  return plusDays(settings.extension ?? deadline, isOnTime ? 0 : late.lastDay, zone);
}

/** Whether the student has more time than the course file gave them when `class` ran. */
function isExtended({ row }: Reading, { commitRule, settings }: CountingWork): boolean {
  if (row.choice === undefined) return settings.extension !== undefined;
  return (limitOfRule(commitRule) ?? -Infinity) > (limitOfRule(row.choice.commit) ?? Infinity);
}

const BEYOND_BUDGET =
  'The late budget does not cover the last work, which scores 0. If earlier work should count, name it with ' +
  "'revision' or 'use', and grade again. Otherwise enter the score by hand.";

/** The work that counts now; `undefined` if the folder has too few facts to say. */
function worksOf(
  assignment: Assignment,
  { choice, attempt }: SubmissionResult,
  settings: RowSettings,
): readonly CountingWork[] | undefined {
  if (choice?.use !== settings.use || (choice === undefined && (attempt?.count ?? 1) > 1)) return undefined;
  const recorded = choice?.attempts ?? [{ ...attempt }];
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

/**
 * Whether the work that counts is lost for lack of budget, although there is earlier work. `class` has not graded that:
 * it takes the last work until the last day, because it cannot know whether the budget lasts so long.
 */
function isBeyondBudget({ late, attempt }: Assignment, row: SubmissionResult, work: WorkScore): boolean {
  if (late.budget === undefined || attempt === 'best') return false;
  const hasAttempts = attempt === 'last' && (row.attempt?.count ?? 1) > 1;
  return [...work.timing.byPart].some(([part, { penaltyPercent, daysLate }]) => {
    const change = row.repository?.lastChanges?.[part];
    const hasCommits = change === undefined ? row.repository !== undefined : change.hasEarlierWork === true;
    return penaltyPercent === 100 && daysLate! <= late.lastDay && (hasAttempts || hasCommits);
  });
}
