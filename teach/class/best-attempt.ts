/** Which of a student's competing attempts or commits becomes the row of the results. */
import { type CountingWork, earlierWork } from '#teach/course/counting-work';
import type { Assignment } from '#teach/course/course';
import { daysLate } from '#teach/course/times';
import { bestOf, workScore } from '#teach/course/work-score';

import { groupsOf } from './downloads/findings';
import type { ClassTest, GradedAttempt } from './results';
import type { Submission } from './submission';

/** The ids of the tests that passed, or why the attempt has no grade. */
export type AttemptOutcome = readonly string[] | 'unreadable' | 'no verdict';

/** Reads an attempt. In a repository, the last commit on time and that of each late day compete, the oldest first. */
export async function readCommits(
  assignment: Assignment,
  work: CountingWork,
  read: (work: CountingWork) => Promise<Submission>,
): Promise<readonly Submission[]> {
  const { zone } = assignment;
  const found = [await read(work)];
  let days = found[0]!.repository === undefined ? 0 : (found[0]!.timing?.daysLate ?? 0);
  for (let earlier; (earlier = earlierWork(assignment, work, days));) {
    const submission = await read(earlier);
    const { repository, timing, problem, isUntouched } = submission;
    if (repository === undefined) break;
    // If it is the upload of the address that is late, the same commit comes again.
    const isNew = found.every((each) => each.repository?.commit !== repository.commit);
    if (isNew && timing !== undefined && problem === undefined && isUntouched !== true) found.unshift(submission);
    // A commit without usable work must not hide the ones before it. The days without a change need no reading.
    const changed = timing ? (timing.daysLate ?? 0) : daysLate(Date.parse(repository.time), work.competesFrom!, zone);
    days = isNew && changed < days ? changed : 0;
  }
  return found;
}

/**
 * Grades the attempts that can be the best, and returns their outcomes. A commit cannot beat an earlier one that passes
 * all tests, whatever the course file says later. The last commit is always graded, because `term` compares with it.
 */
export async function gradeRivals(
  attempts: readonly Submission[],
  tests: readonly ClassTest[],
  grade: (attempt: Submission) => Promise<AttemptOutcome>,
): Promise<ReadonlyMap<Submission, AttemptOutcome>> {
  const gradeCommits = async (commits: readonly Submission[]): Promise<[Submission, AttemptOutcome][]> => {
    const outcomes: [Submission, AttemptOutcome][] = [];
    for (const commit of commits) {
      const isBeaten = outcomes.some(([, passed]) => typeof passed !== 'string' && passed.length === tests.length);
      if (!isBeaten || commit === commits.at(-1)) outcomes.push([commit, await grade(commit)]);
    }
    return outcomes;
  };
  const uploads = groupsOf(attempts, ({ attempt }) => String(attempt!.number));
  return new Map((await Promise.all(uploads.map(gradeCommits))).flat());
}

/** `attempt 2`, or `commit 0123456789ab`. */
function attemptName({ attempt, repository }: Pick<Submission, 'attempt' | 'repository'>): string {
  return repository === undefined ? `attempt ${attempt!.number}` : `commit ${repository.commit.slice(0, 12)}`;
}

/** If it is not certain what an attempt contains or when it was made, it is not known whether it is the best. */
export function needsInstructor({ problem, timing }: Submission): boolean {
  return problem?.state === 'ambiguous' || timing?.daysLate === null;
}

/** The attempt that stands for all before they are graded. */
export function standIn(attempts: readonly Submission[], works: readonly CountingWork[]): Submission {
  const shown =
    attempts.findLast(needsInstructor) ?? attempts.findLast(({ files }) => files.size > 0) ?? attempts.at(-1)!;
  const note = `The best of ${attempts.length} attempts counts. This is ${attemptName(shown)}.`;
  return {
    ...shown,
    notes: [note, ...shown.notes.filter((each) => works.every(({ choiceNote }) => each !== choiceNote))],
  };
}

/** @param rivals the oldest first */
export function bestAttempt(
  assignment: Assignment,
  tests: readonly ClassTest[],
  rivals: ReadonlyMap<Submission, AttemptOutcome>,
): { submission: Submission; gradedAttempts: readonly GradedAttempt[] } {
  const [attempts, outcomes] = [[...rivals.keys()], [...rivals.values()]];
  const gradedAttempts = attempts.map(({ attempt, repository }, i) => {
    const outcome = outcomes[i]!;
    return { number: attempt!.number, repository, passed: typeof outcome === 'string' ? null : outcome };
  });
  const scores = gradedAttempts.map(
    ({ passed }, i) =>
      passed && { ...workScore(assignment, tests, passed, attempts[i]!.timing!), attempt: attempts[i]! },
  );
  const graded = scores.filter((each) => each !== null);
  // An attempt without a verdict may be the best, so the row gets its state.
  const undecided = attempts[outcomes.indexOf('no verdict')];
  if (undecided !== undefined || graded.length === 0)
    return { submission: undecided ?? attempts.at(-1)!, gradedAttempts };
  const words = scores.map((each, i) => {
    const score = each === null ? 'cannot be read' : (each.score ?? `${each.before} before the penalty`);
    return `${attemptName(attempts[i]!)}: ${score}`;
  });
  const { attempt } = bestOf(graded);
  return { submission: { ...attempt, notes: [...attempt.notes, `Scores of ${words.join('; ')}.`] }, gradedAttempts };
}
