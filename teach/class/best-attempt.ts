/** `attempt: best`: which of a student's graded attempts becomes the row of the results. */
import { type CountingWork, earlierWork } from '#teach/course/counting-work';
import type { Assignment } from '#teach/course/course';
import { bestOf, workScore } from '#teach/course/work-score';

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
  const found = [await read(work)];
  for (;;) {
    const { repository, timing } = found[0]!;
    const earlier = repository && earlierWork(assignment, work, timing?.daysLate ?? 0);
    const submission = earlier && (await read(earlier));
    // The search ends at a commit that lacks the work, or if it is the upload of the address that is late.
    if (submission?.timing === undefined || submission.problem !== undefined) return found;
    if (found.some((each) => each.repository?.commit === submission.repository?.commit)) return found;
    found.unshift(submission);
  }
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

/** @param outcomes in the order of the attempts */
export function bestAttempt(
  { assignment, attempts }: NonNullable<Submission['rivals']>,
  tests: readonly ClassTest[],
  outcomes: readonly AttemptOutcome[],
): { submission: Submission; gradedAttempts: readonly GradedAttempt[] } {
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
