/** The first step of `class`: who has handed in what. No hand-in is opened for this, and no repository is cloned. */
import { existsSync, statSync } from 'node:fs';
import { basename, posix, resolve, sep } from 'node:path';

import type { Course } from '#grader/catalogue/course';
import { UsageError } from '#grader/usage-error';
import { discardFiles, makeTemporaryFolder } from '#server/system/files';
import { commonGroup, membersOf } from '#teach/gradebook/groups';
import type { Roster } from '#teach/gradebook/roster';
import { isRepositoryAddress } from '#teach/hand-in/git-addresses';

import { attemptAt } from './addresses';
import type { Entry } from './entries';
import { findAttempts } from './find-attempts';
import { type FoundAttempt, groupsOf } from './findings';
import { joinRenamed } from './platforms/moodle';
import type { Download, Student } from './student';

/**
 * Finds the students in folders, archives and addresses of repositories. Each is one submission, or contains many.
 *
 * @param roster tells the groups
 * @throws UsageError for an argument that does not exist
 */
export async function readDownloads(paths: readonly string[], course: Course, roster?: Roster): Promise<Download> {
  const entries = entriesOf(paths.filter((path) => !isRepositoryAddress(path)));
  const repositories = groupsOf(paths.filter(isRepositoryAddress).map(attemptAt), ({ owner }) => owner);
  const scratch = makeTemporaryFolder('typekv-class-');
  const discard = (): void => discardFiles(scratch);
  try {
    const { attempts, account } = await findAttempts(entries, scratch, course);
    const uploads = joinRenamed(attempts).map((attempt) => withGroupAsOwner(attempt, roster));
    const found = groupsOf([...uploads, ...repositories.map(([first]) => first)], ({ owner }) => owner);
    return { students: withSharedIds(withNamesakes(found.map(studentOf))), account, scratch, discard };
  } catch (error) {
    discard();
    throw error;
  }
}

/** Canvas gives a group's upload the name of the group and the id of a member, which can change between downloads. */
function withGroupAsOwner(found: FoundAttempt, roster: Roster | undefined): FoundAttempt {
  const members = found.platform === 'canvas' ? membersOf(found.name, roster?.people ?? []) : [];
  // The column "hand-in" chooses among hand-ins, so they must stay apart.
  if (!members.some(({ id }) => id === found.id) || members.some(({ handIn }) => handIn !== undefined)) return found;
  return { ...found, owner: `canvas group ${commonGroup(members)}` };
}

/** In messages, an argument has its last name, or as many names as tell it from the other arguments. */
function entriesOf(paths: readonly string[]): readonly Entry[] {
  for (const path of paths) if (!existsSync(path)) throw new UsageError(`${path}: there is no such file or folder.`);
  const all = [...new Set(paths.map((path) => resolve(path)))];
  const tail = (path: string, length: number): string => path.split(sep).slice(-length).join('/');
  return all.map((path) => {
    const others = all.filter((other) => other !== path && basename(other) === basename(path));
    let length = 1;
    while (others.some((other) => tail(other, length) === tail(path, length))) length++;
    const status = statSync(path);
    const kind = status.isDirectory() ? 'folder' : status.isFile() ? 'file' : 'other';
    return { name: basename(path).normalize('NFC'), path, source: tail(path, length), kind };
  });
}

/** Joins the attempts of one student. Without times or sequence numbers, the later argument has the later attempt. */
function studentOf(found: readonly FoundAttempt[]): Student {
  const orders = [
    // Times without an offset are all in one time zone, so any fixed offset orders them.
    ({ attempt: { time } }: FoundAttempt) => (time ? Date.parse(time.replace(/T[\d:]+$/, '$&Z')) : undefined),
    ({ sequence }: FoundAttempt) => sequence,
    ({ attempt }: FoundAttempt) => Number(attempt.isLate === true),
  ];
  const order = orders.find((each) => found.every((attempt) => each(attempt) !== undefined))!;
  const sorted = [...found].sort((left, right) => order(left)! - order(right)!);
  const { id, email, login, platform, members, isGroup, ambiguity } = sorted.at(-1)!;
  // An attempt without Blackboard's receipt has only the id as its name.
  const { name } = sorted.findLast((each) => each.name !== id) ?? sorted.at(-1)!;
  const earlier = [...new Set(found.map((each) => each.name))].filter((other) => other !== name && other !== id);
  const notes = [
    ...joinNotes(sorted),
    ...earlier.map((other) => `Another attempt with this id has the name ${other}.`),
  ];
  const doubt = found.length > 1 ? found.find((each) => each.doubtOfOrder)?.doubtOfOrder : undefined;
  return {
    name,
    id,
    email,
    login,
    platform,
    members,
    isGroup,
    notes,
    ambiguity: ambiguity ?? (doubt && `The order of the attempts is unknown. ${doubt}`),
    attempts: sorted.map(({ attempt }) => attempt),
  };
}

/** Attempts are certainly by one student only if one download lists them with their times, and under one label. */
function joinNotes(found: readonly FoundAttempt[]): readonly string[] {
  const origins = new Set(found.map(({ attempt, label }) => `${posix.dirname(attempt.source)} ${label}`));
  if (found.length === 1 || (origins.size === 1 && found.every(({ attempt }) => attempt.time))) return [];
  return [
    `These were taken as attempts of one student: ${found.map(({ attempt }) => attempt.source).join(', ')}. ` +
      "If they are by several students, move each into a folder with the student's name, and rename it.",
  ];
}

/** A name alone does not say whether two folders are by one student. Each keeps its row, with a note. */
function withNamesakes(students: readonly Student[]): readonly Student[] {
  const unidentified = students.filter(({ id, email, members }) => (id ?? email ?? members) === undefined);
  return students.map((student) => {
    const others = unidentified.filter((other) => other !== student && other.name === student.name);
    if (others.length === 0 || !unidentified.includes(student)) return student;
    const note = `Another row has the same name. This one is ${student.attempts[0]!.source}.`;
    return { ...student, notes: [...student.notes, note] };
  });
}

/** On Moodle, two rows with one number are a student and a group, or a student whose whole name has changed. */
function withSharedIds(students: readonly Student[]): readonly Student[] {
  const numbered = students.filter(({ platform, id }) => platform === 'moodle' && id !== undefined);
  return students.map((student) => {
    const other = numbered.find((each) => each !== student && each.id === student.id);
    if (other === undefined || !numbered.includes(student)) return student;
    const note = `${other.name} has the same id. If this is one student, give both the same name in the downloads.`;
    return { ...student, notes: [...student.notes, note] };
  });
}
