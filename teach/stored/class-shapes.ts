/** The shapes of the files in a folder of `class`, as this version and all released ones write them. */
import { parse } from 'node:path';

import type { CostAdvice, CostGrowth } from '#grader/run/results';
import type { Cause } from '#harness/verdict/cause';
import { withSlashes } from '#server/system/paths';
import type { ChangeCauses, SubmissionChange } from '#teach/class/changes';
import type { Attempt, Identity, Student } from '#teach/class/downloads/student';
import type * as Results from '#teach/class/results';
import type { CourseProblem, HandPoints } from '#teach/course/course';
import type { FileAccount, LastChange, RepositoryCommit } from '#teach/hand-in/hand-in';
import type { RosterEntry } from '#teach/term/roster-entry';

import {
  type Check,
  anything,
  count,
  fields,
  flag,
  list,
  matching,
  nullable,
  number,
  oneOf,
  optional,
  table,
  text,
  withRule,
} from '#grader/shapes';

const texts = list(text);
const maybeText = optional(text);
const maybeNumber = optional(number);
const maybeFlag = optional(flag);
const mark = optional(oneOf(true));
export const time: Check = (value) => text(value) && !Number.isNaN(Date.parse(value as string));
/** Keys become the names of files. */
export const ROW_KEY = matching(/^[a-z0-9-]{1,240}$/);
const partName = matching(/^[\w-]+$/);
const state = oneOf('graded', 'unreadable', 'ambiguous', 'missing', 'no verdict');
const platform = optional(oneOf('canvas', 'moodle', 'blackboard', 'brightspace', 'gradescope'));

const identity = { name: text, id: maybeText, email: maybeText, login: maybeText };
const members = optional(list(fields<Identity>(identity)));
const account = optional(
  list(fields<FileAccount>({ path: text, use: oneOf('used', 'ignored', 'ambiguous'), reason: text })),
);
const handPoints = { score: maybeNumber, add: maybeNumber };

/** A student chooses the dates of their commits, so these need not be valid. */
const lastChange = fields<LastChange>({
  commit: text,
  time: text,
  written: maybeText,
  ancestorTime: maybeText,
  hasEarlierWork: maybeFlag,
  isShallow: maybeFlag,
});
const repository = optional(
  fields<RepositoryCommit>({
    address: text,
    commit: text,
    time: text,
    lastChanges: optional(table(lastChange)),
    isLatest: mark,
    leftOut: maybeText,
    isLeftOutLate: mark,
  }),
);

/** A solution chooses the code of its errors, and so the type of `name`. */
const cause = optional(fields<Cause>({ kind: text, name: anything, folder: maybeText, error: maybeText }));
const failure = {
  seed: nullable(number),
  rule: text,
  message: text,
  unsafe: maybeFlag,
  cause,
  replay: text,
  docs: text,
  report: nullable(text),
};
const testOutcome = {
  id: text,
  verdict: oneOf('pass', 'violation', 'stuck', 'crash', 'unknown'),
  earned: number,
  seedsRun: number,
  events: number,
  traceHash: nullable(text),
  gate: mark,
  withheldBy: optional(texts),
  // JSON has `null` for a measurement that is not finite.
  figures: optional(table(nullable((value) => typeof value === 'number' && Number.isFinite(value)))),
};
const costs: Record<keyof CostAdvice, Check> = {
  function: text,
  work: text,
  unit: text,
  value: number,
  reference: number,
  docs: text,
  holder: maybeText,
  growth: optional(fields<CostGrowth>({ unrelated: text, from: number })),
};

/** The fields of a row that come from its tests. */
const grade = {
  state,
  reason: nullable(text),
  earned: number,
  sandboxed: maybeFlag,
  unexplained: maybeText,
  costs: optional(list(fields<Results.SubmissionCosts>({ ...costs, part: text }))),
  tests: list(
    fields<Results.SubmissionTest>({
      ...testOutcome,
      failure: optional(fields<Results.SubmissionFailure>({ ...failure, clause: maybeText })),
    }),
  ),
};

const attemptTime = { time: maybeText, isLate: maybeFlag, lateSeconds: maybeNumber };
const platformDeadline = { extension: optional(time), unclearDeadline: maybeText };
const origin: Record<keyof Results.SubmissionOrigin, Check> = {
  ...identity,
  key: ROW_KEY,
  source: text,
  platform,
  members,
  isGroup: mark,
  rosterProblem: maybeText,
  contestedBy: maybeText,
  namesake: maybeText,
  isUntouched: mark,
  statedTime: optional(fields<Results.StatedTime>({ time, filesHash: text, isReplaced: mark })),
  isDraft: mark,
  expected: optional(
    fields<Results.ExpectedWork>({
      ...platformDeadline,
      hasRepository: mark,
      status: maybeText,
      grade: maybeText,
      gradeMax: maybeNumber,
    }),
  ),
  repository,
  account,
  notes: texts,
  people: optional(list(fields<RosterEntry>({ ...identity, platform, ids: optional(texts), isExcused: mark }))),
  choice: optional(
    fields<Results.WorkChoice>({
      attempts: list(
        fields<Results.RecordedAttempt>({ ...attemptTime, ...platformDeadline, isNamed: mark }),
        Infinity,
        1,
      ),
      commit: text,
      use: maybeText,
      takesBestCommit: maybeFlag,
    }),
  ),
  byHand: optional(fields<HandPoints>({ ...handPoints, reason: text })),
  personal: optional(
    list(
      fields<Results.PersonalGrade>({
        ...identity,
        state: optional(oneOf('excused', 'withdrawn')),
        points: optional(fields(handPoints)),
      }),
    ),
  ),
  attempt: optional(fields<Results.CountedAttempt>({ ...attemptTime, number: count, count })),
};

const row = fields<Results.SubmissionResult>({
  ...origin,
  ...grade,
  score: maybeNumber,
  toCheck: maybeText,
  confirmedScore: maybeNumber,
  isWithheld: mark,
  leftToTerm: maybeText,
  whyNotZero: maybeText,
  missingAt: optional(time),
  filesHash: nullable(text),
  folder: text,
  typeErrors: optional(texts),
  lateness: optional(fields<Results.Lateness>({ days: number, penalty: number })),
  gradedAttempts: optional(list(fields<Results.GradedAttempt>({ number: count, repository, passed: nullable(texts) }))),
});
const rowInItsFolder = withRule<Results.SubmissionResult>(row, 'folder', (r) => r.folder === `submissions/${r.key}`);

const options = fields<Results.ClassOptions>({
  parts: list(partName, Infinity, 1),
  assumed: list(partName),
  seeds: nullable(number),
  seedBase: number,
  guesses: maybeFlag,
  help: optional(oneOf('symptom-first')),
  algorithmHints: maybeFlag,
  test: optional((value) => text(value) || texts(value)),
});

/** `class.json` before `convertResults`. */
export type StoredResults = Omit<Results.ClassResults, 'version' | 'account'> & Partial<Results.ClassResults>;

const results = fields<StoredResults>({
  schema: oneOf(1),
  version: maybeText,
  options,
  possible: number,
  possibleScore: maybeNumber,
  account,
  tests: list(
    fields<Results.ClassTest>({ id: text, part: text, name: text, points: number, references: text, gate: mark }),
  ),
  submissions: withRule<readonly Results.SubmissionResult[]>(
    list(rowInItsFolder),
    'key',
    (rows) => new Set(rows.map((each) => each.key)).size === rows.length,
  ),
  courseProblems: optional(list(fields<CourseProblem>({ subject: text, reason: text }))),
  assignment: optional(fields({ name: text, ownTestsHash: maybeText })),
});

export const CLASS_RESULTS = withRule<StoredResults>(
  results,
  'possibleScore',
  ({ possibleScore, submissions }) =>
    possibleScore !== undefined || submissions.every(({ score }) => score === undefined),
);

const times = fields<Results.SubmissionTimes>({
  readAt: optional(time),
  wallSeconds: number,
  cpuSeconds: number,
});

export const CLASS_TIMES = fields<Results.ClassTimes>({
  schema: oneOf(1),
  wallSeconds: number,
  submissions: table(times),
});

export const FINISHED_GRADE = fields({ inputs: text, grade: fields(grade), times });

/** These files are deleted, so a name must not leave the folder of its submission. */
const relativePath: Check = (value) =>
  text(value) &&
  parse(value as string).root === '' &&
  withSlashes(value as string)
    .split('/')
    .every(isFileName);

function isFileName(name: string): boolean {
  return name !== '..' && !name.includes('\0') && name.length <= 255;
}

export const WRITTEN_FILES = fields({ filesHash: nullable(text), names: list(relativePath) });

const pathItem = fields({ kind: oneOf('path'), path: text, name: text, source: text });
const repositoryItem = fields({ kind: oneOf('repository'), address: text, branch: maybeText, source: text });
const attempt = fields<Attempt>({
  ...attemptTime,
  ...platformDeadline,
  source: text,
  notes: optional(texts),
  damage: maybeText,
  feedbackPath: maybeText,
  items: list((value) => pathItem(value) || repositoryItem(value)),
});

export const STUDENT = fields<Student>({
  ...identity,
  platform,
  members,
  isGroup: mark,
  attempts: list(attempt, Infinity, 1),
  notes: texts,
  ambiguity: maybeText,
  namesake: maybeText,
  hasBorrowedAccount: mark,
});

export const CHANGES = list(
  fields<SubmissionChange>({
    key: ROW_KEY,
    name: text,
    kind: oneOf('new', 'missing', 'changed'),
    hasOtherFiles: flag,
    before: number,
    after: number,
    gained: texts,
    lost: texts,
    states: optional(list(state, 2, 2)),
    scores: optional(list(nullable(number), 2, 2)),
    causes: optional(
      fields<ChangeCauses>({
        hasOtherOptions: flag,
        hasOtherCourse: flag,
        hasOtherRoster: flag,
        typekv: optional(fields({ version: maybeText })),
      }),
    ),
  }),
);

const gradedTest = fields({
  ...testOutcome,
  name: text,
  points: number,
  failure: optional(fields({ ...failure, clause: optional(fields({ text })) })),
});

/** What `class` uses of the results of `grade --json`. It stores these values, so they must fit `CLASS_RESULTS`. */
export const GRADE_RESULTS = fields({
  earned: number,
  possible: number,
  wallSeconds: number,
  cpuSeconds: number,
  parts: list(fields({ part: text, tests: list(gradedTest), costs: optional(fields(costs)) })),
});
