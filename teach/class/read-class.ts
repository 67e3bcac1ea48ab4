/** The steps of `class` before the grade: find the students, choose the attempt of each, and take its files. */
import type { Selection } from '#grader/run/plan/plan';
import { PARTS } from '#kit/parts';
import { type RowSettings, countingWork, latenessOf } from '#teach/course/counting-work';
import type { Assignment } from '#teach/course/course';
import { matchSettings, undatedProblems } from '#teach/course/match-settings';
import { identitiesOf, missingRow, withRoster } from '#teach/gradebook/class-gradebook';
import { Gradebook } from '#teach/gradebook/gradebook';
import type { Roster } from '#teach/gradebook/roster';
import { neededFolders } from '#teach/hand-in/part-files';
import { readHandIn } from '#teach/hand-in/read-hand-in';

import { readDownloads } from './downloads/read-downloads';
import type { Student } from './downloads/student';
import { studentKeys } from './downloads/student-keys';
import type { FoundClass, Submission } from './submission';

/** The number of hand-ins that are read at the same time. Reading a repository mostly waits for git. */
const READERS = 4;

export interface ReadClassOptions {
  readonly selection: Selection;
  readonly assignment?: Assignment;
  readonly roster?: Roster;
  /** The column of the gradebook that gets the grades. */
  readonly column?: string;
  /** List remote repositories without cloning them. */
  readonly skipsRemote?: boolean;
}

/**
 * @param paths the arguments of the command: paths, and addresses of repositories
 * @throws UsageError for an argument that does not exist
 */
export async function readClass(paths: readonly string[], options: ReadClassOptions): Promise<FoundClass> {
  const download = await readDownloads(paths);
  try {
    const { roster, column } = options;
    const gradebook = new Gradebook(download.students, { roster, column, title: columnTitle(options) });
    const { known: students, missing } = withRoster(download.students, roster, gradebook.match);
    const keys = studentKeys([...download.students, ...missing]);
    const identities = [...students.map((student) => student.identities), ...missing.map(identitiesOf)];
    const rows = keys.map((key, i) => ({ key, identities: identities[i]!, isMissing: i >= students.length }));
    const course = options.assignment && matchSettings(options.assignment, rows);
    const submissions: Submission[] = [];
    // The readers share one iterator, so each student is read once.
    const unread = students.entries();
    const readRemaining = async (): Promise<void> => {
      for (const [i, student] of unread) {
        const submission = await submissionOf(student, keys[i]!, options, course?.settings[i]);
        submissions[i] = { ...submission, rosterProblem: student.rosterProblem };
      }
    };
    await Promise.all(Array.from({ length: READERS }, readRemaining));
    submissions.push(...missing.map((person, i) => missingRow(person, keys[students.length + i]!)));
    const courseProblems = course && [...course.problems, ...undatedProblems(submissions)];
    return { submissions, account: download.account, courseProblems, gradebook };
  } finally {
    download.discard();
  }
}

/** Reads the attempt of a student that counts. */
export async function submissionOf(
  student: Student,
  key: string,
  options: ReadClassOptions,
  settings: RowSettings = {},
): Promise<Submission> {
  const { name, id, email, login, platform, members, attempts, ambiguity } = student;
  const { assignment } = options;
  const work = assignment && countingWork(assignment, attempts, settings);
  const attempt = work?.attempt ?? attempts.at(-1)!;
  const { files, notes, account, repository, problem } = await readHandIn(attempt.items, {
    parts: neededFolders(options.selection),
    graded: options.selection.parts.filter((part) => !options.selection.assumed.has(part.name)),
    skipsRemote: options.skipsRemote,
    ...work?.options,
  });
  // Without files there is no grade. Then the time does not matter, and that of a commit is not known.
  const timing =
    files.size === 0 ? undefined : assignment && latenessOf(assignment, { attempt, repository }, work!.settings);
  const { source, time, isLate } = attempt;
  // The instructor's choice of files replaces an incomplete attempt.
  const damage = work?.options.use === undefined ? attempt.damage : undefined;
  const incomplete = damage === undefined ? undefined : { state: 'unreadable' as const, reason: damage };
  const obstacle = ambiguity === undefined ? incomplete : { state: 'ambiguous' as const, reason: ambiguity };
  const others = attempts
    .flatMap((other) => (other === attempt ? [] : other.items))
    .map((item) => ({ path: item.source, use: 'ignored' as const, reason: 'Another attempt counts.' }));
  return {
    ...{ key, name, id, email, login, platform, members, source, repository, timing },
    attempt: { number: attempts.indexOf(attempt) + 1, count: attempts.length, time, isLate },
    account: [...account, ...others],
    notes: [...student.notes, ...(attempt.notes ?? []), ...(work?.notes ?? []), ...notes, ...(timing?.notes ?? [])],
    files: obstacle === undefined ? files : new Map(),
    problem: obstacle ?? problem,
  };
}

/** The name of a new column of the gradebook, such as `TypeKV lab1`. */
function columnTitle({ assignment, selection }: ReadClassOptions): string {
  const graded = selection.parts.filter(({ name }) => !selection.assumed.has(name));
  const isWhole = (lab: string): boolean => PARTS.every((part) => part.lab !== lab || graded.includes(part));
  const names = new Set(graded.map(({ lab, name }) => (isWhole(lab) ? lab : name)));
  return `TypeKV ${assignment?.name ?? [...names].join(' ')}`;
}
