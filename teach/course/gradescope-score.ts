/** Applies weights and the late policy to `results.json`. It runs in the autograder. */
import { createHash } from 'node:crypto';

import {
  type Timeliness,
  ON_TIME,
  type Scoring,
  type TestPoints,
  latenessAt,
  rounded,
  scoreOf,
  weighted,
} from './score';
import { endOfMinute, instantsOf, timeText } from './times';

export interface GradescopePolicy extends Scoring {
  readonly salt: string;
  readonly extensions: readonly { readonly emailHash: string; readonly deadline: number }[];
}

/** The fields of `/autograder/submission_metadata.json` that decide how late a submission is. */
export interface SubmissionMetadata {
  readonly created_at?: string;
  readonly assignment?: GradescopeDates;
  /** Each user has their own dates, which include an extension. Gradescope's manual does not list this field. */
  readonly users?: readonly { readonly email?: string; readonly assignment?: GradescopeDates | null }[];
}

interface GradescopeDates {
  readonly due_date?: string | null;
}

export interface GradescopeTest {
  /** The part, a dot, and the position in the part: `lab1.3`. */
  readonly number: string;
  readonly score: number;
  readonly max_score: number;
  readonly visibility?: string;
}

export interface GradescopeGrade {
  readonly score?: number;
  readonly output?: string;
  /** Missing if the hand-in cannot be read. */
  readonly tests?: readonly GradescopeTest[];
}

export function hashOfEmail(email: string, salt: string): string {
  return createHash('sha256')
    .update(`${salt} ${email.normalize('NFC').toLowerCase()}`)
    .digest('hex');
}

/**
 * Each test shows its weighted points. The top-level score, which overrides their sum, has the penalty.
 *
 * @throws Error if there is a deadline and the metadata have no time
 */
export function scoredGrade(
  grade: GradescopeGrade,
  policy: GradescopePolicy,
  metadata: SubmissionMetadata,
): GradescopeGrade {
  const { tests } = grade;
  if (tests === undefined) return grade;
  const all = tests.map((test) => pointsOf(test, test.max_score));
  const weigh = (earned: readonly TestPoints[]): number => weighted(policy, all, earned);
  const lateness = latenessIn(policy, metadata);
  const { score, notes } = scoreOf(weigh(tests.map((test) => pointsOf(test, test.score))), lateness);
  // The score would tell a student the results of the tests that are not visible yet.
  const isVisible = tests.every(({ visibility = 'visible' }) => visibility === 'visible');
  const lines = isVisible
    ? [`Score: ${score} of ${rounded(weigh(all))}.`, ...lateness.notes, ...notes]
    : lateness.notes;
  return {
    ...grade,
    score,
    output: [...lines, grade.output ?? ''].join('\n'),
    tests: tests.map((test) => ({
      ...test,
      score: rounded(weigh([pointsOf(test, test.score)])),
      max_score: rounded(weigh([pointsOf(test, test.max_score)])),
    })),
  };
}

function pointsOf({ number }: GradescopeTest, points: number): TestPoints {
  return { part: number.split('.')[0]!, points };
}

/** The time is that of the submission, never the present: an instructor can run the autograder again later. */
function latenessIn(
  policy: GradescopePolicy,
  { created_at: created = '', assignment, users = [] }: SubmissionMetadata,
): Timeliness {
  if (policy.deadline === undefined) return ON_TIME;
  const time = instantsOf(created, policy.zone)?.[0];
  if (time === undefined)
    throw new Error('The assignment has a deadline, but submission_metadata.json has no valid created_at.');
  const hashes = users.map(({ email }) => hashOfEmail(email ?? '', policy.salt));
  const own = policy.extensions.filter(({ emailHash }) => hashes.includes(emailHash)).map(({ deadline }) => deadline);
  const common = dueAt(assignment, policy);
  // Only a date that is later than that of the class is an extension. For the class, the course file decides.
  const granted = users
    .flatMap((user) => dueAt(user.assignment, policy) ?? [])
    .filter((due) => due > (common ?? -Infinity))
    .map((due) => due + (policy.late.graceMinutes ?? 0) * 60_000);
  const latest = Math.max(...own, ...granted);
  const lateness = latenessAt(policy, {
    time,
    event: 'Handed in',
    extension: latest > policy.deadline ? latest : undefined,
  });
  if (lateness.penaltyPercent === 0 || common === undefined || time > common) return lateness;
  const shown = timeText(common, policy.zone);
  const note = `Gradescope shows another due date, ${shown}. Ask your instructor which is right.`;
  return { ...lateness, notes: [...lateness.notes, note] };
}

/** A due date includes its whole minute, like a deadline of the course file. */
function dueAt(dates: GradescopeDates | null | undefined, { zone }: Scoring): number | undefined {
  const instant = instantsOf(dates?.due_date ?? '', zone)?.[0];
  return instant === undefined ? undefined : endOfMinute(instant);
}
