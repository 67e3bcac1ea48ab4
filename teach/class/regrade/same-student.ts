/** Finds the row that a folder of results already has for each student of a run. */
import { UsageError } from '#grader/usage-error';
import { visibleText } from '#kit/visible-text';
import { type Student, areGroupAndStudent } from '#teach/class/downloads/student';
import { rowsNamedIn } from '#teach/class/mailed-work';
import { groupsOnRoster } from '#teach/gradebook/match-roster';
import { isSameName } from '#teach/gradebook/names';
import type { Roster } from '#teach/gradebook/roster';

import type { SavedRow } from './saved-class';

export interface RowMatch {
  readonly row: SavedRow;
  /** Whether only the name connects them. They could then be namesakes. */
  readonly isByName: boolean;
}

/**
 * @param removed a name matches these rows first
 * @param roster tells the groups
 * @returns in the order of the students
 * @throws UsageError if a name does not tell which row is a student's
 */
export function findRows(
  students: readonly Student[],
  rows: readonly SavedRow[],
  removed: ReadonlySet<SavedRow>,
  roster?: Roster,
): readonly (RowMatch | undefined)[] {
  const matches = new Map<Student, RowMatch>();
  const free = new Set(rows);
  const marks = new Map([...students, ...rows.map(({ student }) => student)].map((each) => [each, marksOf(each)]));
  const names = new Map(rows.map((row) => [row, namesOf(row)]));
  const isOneGroup = groupComparison(students, rows, roster);
  /** Matches the pairs in which neither has another candidate, and returns the other students with candidates. */
  const match = (isByName: boolean, fits: (student: Student, row: SavedRow) => boolean): [Student, SavedRow[]][] => {
    const found = students
      .filter((student) => !matches.has(student))
      .map((student): [Student, SavedRow[]] => [
        student,
        [...free].filter(
          (row) => fits(student, row) && (isOneGroup(student, row) || !areDifferent(student, row.student)),
        ),
      ]);
    for (const [student, [row, other]] of found) {
      if (row === undefined || other !== undefined) continue;
      if (found.some(([rival, wanted]) => rival !== student && wanted.includes(row))) continue;
      matches.set(student, { row, isByName: isByName || borrowsFrom(student, row) });
      free.delete(row);
    }
    return found.filter(([student, candidates]) => candidates.length > 0 && !matches.has(student));
  };
  const share = (kind: keyof Marks, student: Student, row: SavedRow): boolean =>
    marks.get(student)![kind].some((mark) => marks.get(row.student)![kind].includes(mark));
  for (const kind of ['account', 'place', 'source'] as const) match(false, (student, row) => share(kind, student, row));
  match(false, (student, row) => !removed.has(row) && isOneGroup(student, row));
  const hasName = (student: Student, row: SavedRow): boolean =>
    names.get(row)!.some((name) => isSameName(name, student.name));
  match(true, (student, row) => removed.has(row) && (hasName(student, row) || isMailedFor(student, row, rows)));
  const [unclear] = match(true, (student, row) => !removed.has(row) && hasName(student, row));
  if (unclear !== undefined) throw new UsageError(visibleText(unclearMessage(...unclear)));
  // When groups change, a person could stay in a kept row, and be in a new one, too.
  for (const student of students) {
    const own = [...free].filter((row) => !removed.has(row) && share('account', student, row));
    const doubled = own.filter((row) => !areDifferent(student, row.student));
    if (doubled.length > 0) throw new UsageError(visibleText(doubledMessage(student, doubled)));
  }
  return students.map((student) => matches.get(student));
}

/**
 * A group's hand-in can have the id or the name of any member. So only the roster tells that it is from the group of a
 * row. A row that was graded for one person is no group's, and a mailed file replaces no upload.
 */
function groupComparison(
  students: readonly Student[],
  rows: readonly SavedRow[],
  roster: Roster | undefined,
): (student: Student, row: SavedRow) => boolean {
  const groups = new Map<Student, string | undefined>();
  const stored = rows.filter(({ result }) => (result.people?.length ?? 0) > 1).map(({ student }) => student);
  if (roster !== undefined && stored.length > 0)
    for (const some of [students, stored]) groupsOnRoster(roster, some).forEach((key, i) => groups.set(some[i]!, key));
  return (student, { student: earlier }) =>
    groups.get(student) !== undefined &&
    groups.get(student) === groups.get(earlier) &&
    student.platform === earlier.platform;
}

/** Whether a hand-in from no platform is named after the student of a row from one, and fits no other row better. */
export function isMailedFor({ name, platform }: Student, { result }: SavedRow, rows: readonly SavedRow[]): boolean {
  if (platform !== undefined || result.platform === undefined) return false;
  const uploads = rows.map((row) => row.result);
  return rowsNamedIn(name, uploads).includes(result);
}

/** Whether a row has this student's account only by their name, so that its files are not from the platform. */
export function borrowsFrom(student: Student, row: SavedRow): boolean {
  return row.student.hasBorrowedAccount === true && student.platform !== undefined && !student.hasBorrowedAccount;
}

type Marks = Readonly<Record<'account' | 'place' | 'source', readonly string[]>>;

/** What identifies a student better than a name. A login does not: an organization owns many students' repositories. */
function marksOf(student: Student): Marks {
  const { platform, members = [], attempts } = student;
  return {
    account: [student, ...members]
      .flatMap(({ id, email }) => [id && `${platform} ${id}`, email?.toLowerCase()])
      .filter((mark) => mark !== undefined),
    place: attempts.flatMap(({ items }) => items.map((item) => (item.kind === 'path' ? item.path : item.address))),
    // A source without a folder is only a name.
    source: attempts.map(({ source }) => source).filter((source) => source.includes('/')),
  };
}

function areDifferent(one: Student, other: Student): boolean {
  if (one.id === other.id && areGroupAndStudent(one, other)) return true;
  const isOnePlatform = one.platform === other.platform || other.platform === undefined;
  if (one.id !== undefined && other.id !== undefined && isOnePlatform) return one.id !== other.id;
  return one.email !== undefined && other.email !== undefined && one.email.toLowerCase() !== other.email.toLowerCase();
}

/** What an instructor may call a file or a folder with the work of this row. */
function namesOf({ student, result: { name, key, id, email, login } }: SavedRow): string[] {
  return [student.name, name, key, id, email, login].filter((text) => text !== undefined);
}

function unclearMessage({ attempts }: Student, candidates: readonly SavedRow[]): string {
  const rows = candidates.map(({ result }) => `${result.key} (from ${result.source})`).join(' or ');
  return (
    `The name does not tell whether ${attempts.at(-1)!.source} replaces the row ${rows}. Nothing was changed. ` +
    'Give the hand-in at its earlier path, or name the row that it replaces with --remove.'
  );
}

function doubledMessage({ attempts }: Student, rows: readonly SavedRow[]): string {
  const keys = rows.map(({ result }) => result.key).join(',');
  return (
    `An author of ${attempts.at(-1)!.source} has another row in the results. Nothing was changed. ` +
    `To replace it, add --remove ${keys}.`
  );
}
