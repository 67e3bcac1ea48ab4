/** The steps of `class` before the grade: find the students, choose the attempt of each, and take its files. */
import type { Selection } from '#grader/run/plan/plan';
import { UsageError } from '#grader/usage-error';
import { visibleText } from '#kit/visible-text';
import { isBelow } from '#server/system/paths';
import { type CountingWork, type RowSettings, countingWork, countingWorks } from '#teach/course/counting-work';
import { type Assignment, type Confirmation, columnOf } from '#teach/course/course';
import { knownGroup } from '#teach/course/group-members';
import {
  type KnownRow,
  matchConfirmations,
  matchMissing,
  matchSettings,
  undatedProblems,
} from '#teach/course/match-settings';
import { checkedMaximum, timingOf } from '#teach/course/work-score';
import { identitiesOf, missingRow, withRoster } from '#teach/gradebook/class-gradebook';
import { Gradebook } from '#teach/gradebook/gradebook';
import { statusOfWork } from '#teach/gradebook/platform-status';
import type { Roster } from '#teach/gradebook/roster';
import type { HandIn, HandInOptions } from '#teach/hand-in/hand-in';
import { neededFolders } from '#teach/hand-in/part-files';
import { readHandIn, unreadableHandIn } from '#teach/hand-in/read-hand-in';
import { internalReason } from '#teach/hand-in/unreadable';
import { rosterEntry } from '#teach/term/roster-entry';

import { readCommits, standIn } from './best-attempt';
import { readDownloads } from './downloads/read-downloads';
import type { Attempt, Student } from './downloads/student';
import { studentKeys } from './downloads/student-keys';
import { attemptsNamedBy, withEarlierCode } from './other-attempts';
import { personalGrades } from './personal-grades';
import type { Regrade } from './regrade/regrade';
import { isSameCode } from './similarity/same-code';
import { withoutTypes } from './similarity/syntax-tree';
import type { FoundClass, Submission } from './submission';

/** The number of hand-ins that are read at the same time. Reading a repository mostly waits for git. */
const READERS = 4;

export interface ReadClassOptions {
  readonly selection: Selection;
  readonly assignment?: Assignment;
  readonly roster?: Roster;
  /** The confirmations of a run without a course file. */
  readonly confirmations?: readonly Confirmation[];
  /** The column of the gradebook that gets the grades. */
  readonly column?: string;
  /** List remote repositories without cloning them. */
  readonly skipsRemote?: boolean;
  /** Adds the students whose rows the folder of the results keeps. */
  readonly regrade?: Regrade;
}

/** The options for one student. */
type StudentOptions = ReadClassOptions & Pick<HandInOptions, 'opened'>;

/**
 * @param paths the arguments of the command: paths, and addresses of repositories
 * @throws UsageError for an argument that does not exist
 */
export async function readClass(paths: readonly string[], options: ReadClassOptions): Promise<FoundClass> {
  const tests = options.selection.tests.map(({ test }) => test);
  if (options.assignment !== undefined) checkedMaximum(options.assignment, tests);
  const readAt = new Date(Date.now()).toISOString();
  const download = await readDownloads(paths, options.selection.course, options.roster);
  try {
    const { roster, column, regrade } = options;
    const all = regrade?.plan.withKept(download, roster) ?? download.students;
    const gradebook = new Gradebook(all, { roster, column, title: columnTitle(options) });
    const { known: students, missing } = withRoster(all, roster, gradebook.match, options.assignment);
    const proposed = studentKeys([...all, ...missing]);
    const keys = regrade?.plan.keys(proposed) ?? proposed;
    const identities = [...students.map((student) => student.identities), ...missing.map(identitiesOf)];
    const groups = all.map((each, i) => knownGroup(each, gradebook.match?.students[i]!.people.map(identitiesOf) ?? []));
    const rows = keys.map((key, i): KnownRow => ({
      key,
      identities: identities[i]!,
      group: groups[i],
      isMissing: i >= students.length,
    }));
    const course = options.assignment && matchSettings(options.assignment, rows);
    const confirmed = matchConfirmations(options.assignment?.confirmations ?? options.confirmations ?? [], rows);
    const [nobody] = course === undefined ? confirmed.problems : [];
    if (nobody !== undefined) throw new UsageError(visibleText(`${nobody.subject}: ${nobody.reason}`));
    const kept = regrade?.standIns(students, keys, course?.settings);
    const submissions: Submission[] = [];
    // The readers share one iterator, so each student is read once.
    const unread = students.entries();
    const readRemaining = async (): Promise<void> => {
      for (const [i, student] of unread) {
        const opened: HandInOptions['opened'] = async (place, takeSnapshot) => {
          // A repository in a download is a copy of unknown age.
          const isCopy = place.folder && (student.platform !== undefined || isBelow(download.scratch, place.folder));
          if (!isCopy) await regrade?.repositories.add({ key: keys[i]!, address: place.address }, readAt, takeSnapshot);
        };
        const submission =
          kept?.[i] ?? (await submissionOf(student, keys[i]!, { ...options, opened }, course?.settings[i]));
        const { rosterProblem, namesake, isDraft } = student;
        submissions[i] = { ...submission, rosterProblem, namesake, isDraft };
      }
    };
    await Promise.all(Array.from({ length: READERS }, readRemaining));
    // Only the files show whether a name must replace a row. If so, the class has one more row, and is matched again.
    if (regrade?.plan.separateNamesakes(submissions) === true)
      return await regrade.plan.explaining(readClass(paths, options));
    for (const [i, person] of missing.entries()) {
      const onPlatform = { ...gradebook.existingGrade(person), status: statusOfWork(roster!, person) };
      submissions.push(missingRow(person, keys[students.length + i]!, onPlatform));
    }
    const known = submissions.map((submission, i) => {
      const { people, problem, contestedBy } = gradebook.match?.students[i] ?? {
        people: [missing[i - students.length]!],
      };
      const isUnknown = roster === undefined || (people.length === 0 && problem !== undefined);
      const entries = isUnknown
        ? undefined
        : people.map((person) => ({
            ...rosterEntry(person, roster),
            isExcused: gradebook.excuses(person) || undefined,
          }));
      const { byHand, personal } = course?.settings[i] ?? {};
      const members = groups[i]?.members.map(([first]) => first!) ?? [submission];
      const grades = personal && personalGrades(members, personal);
      return { ...submission, people: gradebook.isTest(i) ? [] : entries, contestedBy, byHand, personal: grades };
    });
    const courseProblems = course && [...course.problems, ...confirmed.problems, ...undatedProblems(known)];
    return {
      submissions: regrade?.withStatedTimes(known, course?.settings) ?? known,
      readAt,
      settings: course && new Map(keys.map((key, i) => [key, course.settings[i]!])),
      hasUnusedEntries: course && course.problems.length > 0,
      repositories: regrade?.repositories,
      account: download.account,
      courseProblems,
      gradebook,
      confirmed: confirmed.scores,
      confirmedMissing: options.assignment && matchMissing(options.assignment, rows),
    };
  } finally {
    download.discard();
  }
}

/** Reads the attempt of a student that counts. */
export async function submissionOf(
  student: Student,
  key: string,
  options: StudentOptions,
  settings: RowSettings = {},
): Promise<Submission> {
  const { assignment } = options;
  const partCount = gradedIn(options.selection).length;
  const read = (attempt: Attempt, work?: CountingWork): Promise<HandIn> => readWork(attempt, options, work);
  if (assignment === undefined)
    return withEarlierCode(await readAttempt(student, key, options), student, partCount, read);
  const usual = countingWork(assignment, student.attempts, settings);
  const named = await attemptsNamedBy(settings.use, student, (attempt) => read(attempt, usual));
  const works = countingWorks(assignment, student.attempts, settings, (attempt) => named.includes(attempt));
  const readOne = (work: CountingWork): Promise<Submission> => readAttempt(student, key, options, { work, named });
  const attempts: Submission[] = [];
  for (const work of works) attempts.push(...(await readCommits(assignment, work, readOne)));
  let last = attempts.at(-1)!;
  if (works.length === 1 && settings.use === undefined)
    last = await withEarlierCode(last, student, partCount, (attempt) => read(attempt, usual));
  if (attempts.length === 1 || (works.length === 1 && last.problem !== undefined)) return last;
  return { ...standIn(attempts, works), rivals: { assignment, attempts } };
}

async function readAttempt(
  student: Student,
  key: string,
  options: StudentOptions,
  { work, named = [] }: { readonly work?: CountingWork; readonly named?: readonly Attempt[] } = {},
): Promise<Submission> {
  const { name, id, email, login, platform, members, isGroup, attempts, ambiguity } = student;
  const attempt = work?.attempt ?? attempts.at(-1)!;
  const handIn = await readWork(attempt, options, work);
  const { files, partsWithWork, notes, account, repository, isUntouched, problem, timing } = handIn;
  const { source, time, isLate, lateSeconds } = attempt;
  // The instructor's choice of files replaces an incomplete attempt.
  const damage = work?.options.use === undefined ? attempt.damage : undefined;
  const incomplete = damage === undefined ? undefined : { state: 'unreadable' as const, reason: damage };
  const obstacle = ambiguity === undefined ? incomplete : { state: 'ambiguous' as const, reason: ambiguity };
  const others = attempts
    .flatMap((other) => (other === attempt ? [] : other.items))
    .map((item) => ({ path: item.source, use: 'ignored' as const, reason: 'Another attempt counts.' }));
  return {
    key,
    name,
    id,
    email,
    login,
    platform,
    members,
    isGroup,
    source,
    repository,
    isUntouched,
    timing,
    attempt: { number: attempts.indexOf(attempt) + 1, count: attempts.length, time, isLate, lateSeconds },
    choice: work && {
      attempts: attempts.map((each) => ({
        time: each.time,
        isLate: each.isLate,
        extension: each.extension,
        unclearDeadline: each.unclearDeadline,
        lateSeconds: each.lateSeconds,
        ...(named.includes(each) && { isNamed: true as const }),
      })),
      commit: work.commitRule,
      use: work.options.use,
      takesBestCommit: options.assignment!.commit === 'best',
    },
    account: [...account, ...others],
    notes: [...student.notes, ...(attempt.notes ?? []), ...(work?.notes ?? []), ...notes, ...(timing?.notes ?? [])],
    files: obstacle === undefined ? files : new Map(),
    partsWithWork: obstacle === undefined ? partsWithWork : undefined,
    problem: obstacle ?? problem,
  };
}

/** Whatever a hand-in causes here, even a bug of ours, costs only that hand-in its grade. */
async function readWork(
  attempt: Attempt,
  { selection, assignment, skipsRemote, opened }: StudentOptions,
  work?: CountingWork,
): Promise<HandIn & Pick<Submission, 'timing'>> {
  try {
    const handIn = await readHandIn(attempt.items, {
      course: selection.course,
      parts: neededFolders(selection),
      graded: gradedIn(selection),
      skipsRemote,
      opened,
      isSameCode,
      withoutTypes,
      ...work?.options,
    });
    // Without files there is no grade. Then the time does not matter, and that of a commit is not known.
    if (handIn.files.size === 0 || assignment === undefined) return handIn;
    return { ...handIn, timing: timingOf(assignment, { attempt, repository: handIn.repository }, work!.settings) };
  } catch (error) {
    return unreadableHandIn(
      attempt.items,
      `${internalReason(error)} Name a repaired copy with 'use' in the course file.`,
    );
  }
}

/** The name of the gradebook's column without `--column`, such as `TypeKV lab1`. */
function columnTitle({ assignment, selection }: ReadClassOptions): string {
  if (assignment !== undefined) return columnOf(assignment);
  const graded = gradedIn(selection);
  const isWhole = (lab: string): boolean =>
    selection.course.parts.every((part) => part.lab !== lab || graded.includes(part));
  const names = new Set(graded.map(({ lab, name }) => (isWhole(lab) ? lab : name)));
  return `TypeKV ${[...names].join(' ')}`;
}

function gradedIn({ parts, assumed }: Selection): Selection['parts'] {
  return parts.filter(({ name }) => !assumed.has(name));
}
