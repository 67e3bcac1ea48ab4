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
  readonly hasHiddenTests?: boolean;
}

/** The fields of `/autograder/submission_metadata.json` that decide how late an upload is, and its score. */
export interface SubmissionMetadata {
  readonly created_at?: string;
  readonly assignment?: GradescopeDates;
  /** Each user has their own dates, which include an extension. Gradescope's manual does not list this field. */
  readonly users?: readonly { readonly email?: string; readonly assignment?: GradescopeDates | null }[];
  readonly previous_submissions?: readonly PreviousSubmission[] | null;
}

/** Only the latest one also has its `results`, so the tests of an earlier upload cannot be shown again. */
interface PreviousSubmission {
  readonly submission_time?: string;
  /** Gradescope's manual shows a number, but real files have a text such as `18.0`. */
  readonly score?: number | string | null;
  /** Whether the autograder has failed, through no fault of the student. */
  readonly autograder_error?: boolean;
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
 * @throws Error if there is a deadline and the metadata have no time, if the score that should stay is not known, or
 *   if an upload is too late for any score although Gradescope shows it as on time
 */
export function scoredGrade(
  grade: GradescopeGrade,
  policy: GradescopePolicy,
  metadata: SubmissionMetadata,
): GradescopeGrade {
  if (policy.deadline === undefined) return weightedGrade(grade, policy, ON_TIME);
  const time = instantsOf(metadata.created_at ?? '', policy.zone)?.[0];
  if (time === undefined)
    throw new Error('The assignment has a deadline, but submission_metadata.json has no valid created_at.');
  const lateness = latenessIn(policy, metadata, time);
  const own = weightedGrade(grade, policy, lateness);
  const earlier = lateness.penaltyPercent === 100 ? lastAcceptedUpload(policy, metadata) : undefined;
  if (earlier === undefined) return own;

  const earlierTime = timeText(earlier.time, policy.zone);
  const kept = `This upload is too late to count. You keep the score of your upload of ${earlierTime}.`;
  const output = [kept, lateness.delay, grade.output ?? ''].join('\n');
  // Gradescope shows the score unless it withholds a test, and an unreadable upload has no tests.
  const tests = own.tests ?? (policy.hasHiddenTests === true ? [HIDDEN_PLACEHOLDER] : undefined);
  return { ...own, score: earlier.score, output, tests };
}

const HIDDEN_PLACEHOLDER = { name: 'Hidden tests', number: '0', score: 0, max_score: 0, visibility: 'after_published' };

/**
 * Gradescope counts the last upload. So one that is too late repeats the score of the last one that was not.
 *
 * @throws Error if that one has no score
 */
function lastAcceptedUpload(
  policy: GradescopePolicy,
  metadata: SubmissionMetadata,
): { readonly time: number; readonly score: number } | undefined {
  const accepted = (metadata.previous_submissions ?? []).flatMap((upload) => {
    const time = instantsOf(upload.submission_time ?? '', policy.zone)?.[0];
    if (time === undefined) throw new Error('An earlier upload in submission_metadata.json has no valid time.');
    return latenessIn(policy, metadata, time).penaltyPercent < 100 ? { ...upload, time } : [];
  });
  const last = accepted.toSorted((one, other) => one.time - other.time).at(-1);
  if (last === undefined) return undefined;
  const score = Number.parseFloat(String(last.score));
  if (last.autograder_error === true || Number.isNaN(score))
    throw new Error(
      `This upload is too late, and that of ${timeText(last.time, policy.zone)} has no score. ` +
        'Activate that one, and run the autograder again.',
    );
  return { time: last.time, score };
}

function weightedGrade(grade: GradescopeGrade, policy: GradescopePolicy, lateness: Timeliness): GradescopeGrade {
  const { tests } = grade;
  if (tests === undefined) return grade;
  const all = tests.map((test) => pointsOf(test, test.max_score));
  const weigh = (earned: readonly TestPoints[]): number => weighted(policy, all, earned);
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

/** @param time that of the upload, never the present: an instructor can run the autograder again later */
function latenessIn(
  policy: GradescopePolicy,
  { assignment, users = [] }: SubmissionMetadata,
  time: number,
): Timeliness {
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
    extension: latest > policy.deadline! ? latest : undefined,
  });
  if (lateness.penaltyPercent === 0 || common === undefined || time > common) return lateness;
  const shown = timeText(common, policy.zone);
  if (lateness.penaltyPercent === 100)
    throw new Error(
      `${lateness.delay} That would score 0, but Gradescope shows it as on time for the due date ${shown}. ` +
        'Give both the same deadline. If you change the course file, upload a new autograder. Then run it again.',
    );
  const note = `Gradescope shows another due date, ${shown}. Ask your instructor which is right.`;
  return { ...lateness, notes: [...lateness.notes, note] };
}

/** A due date includes its whole minute, like a deadline of the course file. */
function dueAt(dates: GradescopeDates | null | undefined, { zone }: Scoring): number | undefined {
  const instant = instantsOf(dates?.due_date ?? '', zone)?.[0];
  return instant === undefined ? undefined : endOfMinute(instant);
}
