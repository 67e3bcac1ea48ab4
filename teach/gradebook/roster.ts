/** The people of a class, from the export of a gradebook or from a plain table. */
import { readFileSync, statSync } from 'node:fs';

import { UsageError } from '#grader/usage-error';
import type { Identity } from '#teach/class/downloads/student';

import { type ColumnKind, kindOf, wordsOf } from './headers';
import { BadRoster, type Table, type TableRow, readTable } from './table';

export type RosterFormat = 'canvas' | 'moodle-worksheet' | 'moodle-export' | 'blackboard' | 'brightspace' | 'plain';

/** A row of the roster. Its `id` is the one that the roster's platform has in downloads, if there is such an id. */
export interface Person extends Identity, TableRow {
  /** All ids and usernames in the row, except for those that a spreadsheet has rounded. */
  readonly ids: readonly string[];
  readonly repository?: string;
  readonly group?: string;
  /** The hand-in that the instructor has assigned to this person. */
  readonly handIn?: string;
  /** False for staff and for the platform's test student: they are never missing. */
  readonly isStudent: boolean;
  /** Whether it is the account with which an instructor sees the course as a student. It gets no grade. */
  readonly isTestStudent: boolean;
}

export interface Roster {
  readonly file: string;
  readonly format: RosterFormat;
  readonly headers: readonly string[];
  /** What each column contains, if that is known. */
  readonly kinds: readonly (ColumnKind | undefined)[];
  readonly people: readonly Person[];
  /** Canvas's row "Points Possible". */
  readonly pointsPossible?: readonly string[];
  /** Remarks for the instructor, in sentences. */
  readonly notes: readonly string[];
}

type Layout = Pick<Roster, 'format' | 'kinds'>;

/** @throws UsageError if the file is no roster */
export function readRoster(file: string): Roster {
  try {
    const found = statSync(file, { throwIfNoEntry: false });
    if (found === undefined) throw new BadRoster('there is no such file.');
    if (found.isDirectory()) throw new BadRoster('this is a folder. Name the CSV file.');
    return rosterOf(file, readTable(readFileSync(file)));
  } catch (error) {
    if (error instanceof BadRoster) throw new UsageError(`--roster ${file}: ${error.message}`);
    if (error instanceof Error && 'syscall' in error) throw new UsageError(`--roster ${file}: ${error.message}.`);
    throw error;
  }
}

function rosterOf(file: string, table: Table): Roster {
  const layout = layoutOf(table);
  // Canvas's rows "Manual Posting" and "Muted" have neither a name nor an id, so they give no person.
  const hasPoints = ({ cells }: TableRow): boolean =>
    !cells[layout.kinds.indexOf('id')] && cells.some((cell) => /^Points\sPossible$/i.test(cell));
  const rows = table.rows.filter((row) => !hasPoints(row));
  const people = withoutRepeats(rows.flatMap((row) => personOf(row, layout) ?? []));
  if (people.length === 0)
    throw new BadRoster('it lists nobody. It needs a column "name", "id" or "email", and a row per student.');
  const pointsPossible = table.rows.find(hasPoints)?.cells;
  const notes = roundedIds(rows, layout);
  return { file, ...layout, headers: table.headers, people, pointsPossible, notes };
}

function layoutOf(table: Table): Layout {
  const kinds = table.headers.map(kindOf);
  const format = formatOf(table, kinds);
  // Only one of Canvas's ids is the one in its downloads. It comes first, unless the columns were moved.
  const ownHeader = format === 'canvas' ? /^ID$/ : /^canvas.?user.?id$/i;
  const own = table.headers.findIndex((header) => ownHeader.test(header));
  for (let i = 0; i < own; i++) if (kinds[i] === 'id') kinds[i] = 'username';
  // These columns have fixed places, so they are also found in a language whose headers are unknown.
  if (format === 'blackboard' && !kinds.includes('username')) kinds.splice(0, 3, 'lastName', 'firstName', 'username');
  if (format === 'moodle-worksheet' && kinds[1] === 'firstName') kinds[1] = 'name';
  if (format === 'brightspace' && kinds[0] === undefined) kinds[0] = 'id';
  // The usernames in the roster of Classroom 50 are those of GitHub.
  if (kinds.includes('githubId') && !kinds.includes('login') && kinds.includes('username'))
    kinds[kinds.indexOf('username')] = 'login';
  // "Name" is the first name beside "Surname", and the last name beside the German "Vorname", unless it has both parts.
  const [name, first, last] = [kinds.indexOf('name'), kinds.indexOf('firstName'), kinds.indexOf('lastName')];
  if (name >= 0 && first < 0 && last >= 0 && !mostlyContains(table, name, last)) kinds[name] = 'firstName';
  if (name >= 0 && last < 0 && first >= 0 && !mostlyContains(table, name, first)) kinds[name] = 'lastName';
  const contains = (i: number, pattern: RegExp): boolean => {
    const values = table.rows.map(({ cells }) => cells[i]!).filter((cell) => cell !== '');
    return values.length > 0 && values.every((value) => pattern.test(value));
  };
  for (const [i, kind] of kinds.entries()) {
    if ((kind ?? 'login') === 'login' && contains(i, /^(?:(?:https?|ssh):\/\/|git@)\S+\/\S+\/?$/))
      kinds[i] = 'repository';
    else if (kind === undefined && !kinds.includes('email') && contains(i, EMAIL)) kinds[i] = 'email';
  }
  return { format, kinds };
}

/** Whether, in most rows, the column `whole` has all words of the column `part`. */
function mostlyContains({ rows }: Table, whole: number, part: number): boolean {
  const fitting = rows.filter(({ cells }) =>
    wordsOf(cells[part]!).every((word) => wordsOf(cells[whole]!).includes(word)),
  );
  return fitting.length > rows.length / 2;
}

const EMAIL = /^[^\s@]+@[^\s@:]+$/;

function formatOf({ headers, rows }: Table, kinds: Roster['kinds']): RosterFormat {
  const has = (pattern: RegExp): boolean => headers.some((header) => pattern.test(header));
  const hasCanvasId = has(/^ID$/i) && has(/^(?:Student|LastName)$/i);
  if (hasCanvasId && kinds.includes('section')) return 'canvas';
  if (kinds.includes('gradeModified') || (kinds.includes('gradeMax') && kinds[0] === 'id')) return 'moodle-worksheet';
  // In any language, each row of Brightspace's export ends with `#`.
  if (kinds.includes('lineEnd') || (rows.length > 0 && rows.every(({ cells }) => cells.at(-1) === '#')))
    return 'brightspace';
  if (has(/\]\s*\|\s*\d+$/)) return 'blackboard';
  if (kinds.includes('access') && kinds.includes('username')) return 'blackboard';
  // In any language, the last column of Moodle's export has the time of the export, in seconds.
  const last = new Set(rows.map(({ cells }) => cells.at(-1)!));
  const endsWithTime = kinds.at(-1) === undefined && last.size === 1 && /^[12]\d{9}$/.test([...last][0]!);
  return kinds.includes('exported') || has(/ \(Real\)$/i) || endsWithTime ? 'moodle-export' : 'plain';
}

/** A spreadsheet shows a long number as 1.23E+11, and saves it so. Its digits are lost. */
const ROUNDED = /^\d(?:[.,]\d+)?E\+\d+$/i;

/** An id without the number format of a spreadsheet, as in `1,234,567` or `1234.0`. Empty if its digits are lost. */
export function idIn(cell: string): string {
  if (ROUNDED.test(cell)) return '';
  if (/^\d{1,3}(?:[,.\s'’]\d{3})+$/.test(cell)) return cell.replace(/\D/g, '');
  return cell.replace(/^(\d+)[.,]00?$/, '$1');
}

/** People who have this in the column "group" work alone, and are not each other's partners. */
const NO_GROUP = /^(?:[-–—?.]+|n\/?a|none|no (?:group|team)|solo|alone|individual)$/i;

function personOf(row: TableRow, { format, kinds }: Layout): Person | undefined {
  // Brightspace writes `#` before ids and usernames, so that a spreadsheet keeps them as text.
  const cells = format === 'brightspace' ? row.cells.map((cell) => cell.replace(/^#/, '')) : row.cells;
  const all = (wanted: ColumnKind): string[] => cells.filter((cell, i) => kinds[i] === wanted && cell !== '');
  const first = (wanted: ColumnKind): string | undefined => all(wanted)[0];
  const ids = [...all('id'), ...all('username')].map(idIn).filter((id) => id !== '');
  const ownId = idIn(cells[kinds.indexOf(format === 'blackboard' ? 'username' : 'id')] ?? '');
  const id = format === 'moodle-worksheet' ? /\d+$/.exec(ownId)?.[0] : ownId || undefined;
  const email = first('email') ?? ids.find((value) => EMAIL.test(value));
  const login = first('login')?.replace(/^@/, '');
  const fromParts = [first('firstName'), first('lastName')].filter((part) => part !== undefined).join(' ');
  const name = (first('name') ?? (fromParts || undefined) ?? email ?? ids[0] ?? login)?.replace(/\s+/g, ' ');
  if (name === undefined) return undefined;
  const isFooter = /^(?:total|sum|average|mean|count)(?:\W+\d*)?$|^[^\p{L}\p{N}]*$/iu.test(name);
  if (isFooter && email === undefined && (id === undefined || id === name)) return undefined;
  const isTestStudent =
    (format === 'canvas' && /^(?:Student, Test|Test Student)$/.test(name) && ids.length <= 2) ||
    (format === 'canvas' && ids.length === 2 && /^[\da-f]{40}$/.test(ids[1]!)) ||
    (format === 'blackboard' && ownId.endsWith('_previewuser'));
  const isStaff = /^(?:instructor|teacher|h?ta|reader|grader|observer|designer)$/i.test(first('role') ?? '');
  return {
    ...row,
    name,
    id,
    ids,
    email,
    login,
    repository: first('repository'),
    group: all('group').find((cell) => !NO_GROUP.test(cell)),
    handIn: first('handIn'),
    isStudent: !isTestStudent && !isStaff,
    isTestStudent,
  };
}

/** A person who is in two sections can be listed twice. Two people with one id are a mistake. */
function withoutRepeats(people: readonly Person[]): Person[] {
  const seen = new Map<string, Person>();
  return people.filter((person) => {
    const key = person.id ?? person.email;
    if (key === undefined) return true;
    const earlier = seen.get(key);
    if (earlier === undefined) seen.set(key, person);
    else if (earlier.name !== person.name || earlier.email !== person.email)
      throw new BadRoster(`lines ${earlier.line} and ${person.line} give ${key} to two people. Correct one of them.`);
    return earlier === undefined;
  });
}

function roundedIds(rows: readonly TableRow[], { kinds }: Layout): string[] {
  const isRounded = (cell: string, i: number): boolean =>
    (kinds[i] === 'id' || kinds[i] === 'username') && ROUNDED.test(cell);
  const row = rows.find(({ cells }) => cells.some(isRounded));
  if (row === undefined) return [];
  return [
    `A spreadsheet has rounded ids of the roster, such as ${row.cells.find(isRounded)} in line ${row.line}. ` +
      'They are not used. Export the roster again, and do not save it in a spreadsheet.',
  ];
}
