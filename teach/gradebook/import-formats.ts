/** The files that the platforms import. Each has the columns that identify a person, and one column of grades. */
import type { Options } from 'csv-stringify/sync';

import { asText } from '#teach/class/csv';
import type { Identity } from '#teach/class/downloads/student';

import type { GradeColumn } from './grade-column';
import type { ColumnKind } from './headers';
import { type Person, type Roster, type RosterFormat, idIn } from './roster';

/** Somebody who can get a grade. */
export interface Recipient {
  readonly name: string;
  /** Their id on the platform that imports the file. */
  readonly id?: string;
  readonly person?: Person;
  /** Who this is among the members of a group. */
  readonly member: Identity;
}

export interface ImportFormat {
  readonly platform: string;
  readonly file: string;
  readonly csv: Options;
  readonly headerRows: readonly (readonly string[])[];
  /** The value by which the platform finds the person. */
  keyOf(recipient: Recipient): string | undefined;
  row(recipient: Recipient, key: string, grade: number): string[];
  readonly howToImport: string;
}

interface Target {
  readonly roster?: Roster;
  readonly column: GradeColumn;
  readonly possible: number;
}

export const IMPORT_FORMATS: Record<Exclude<RosterFormat, 'plain'>, (target: Target) => ImportFormat> = {
  canvas,
  'moodle-worksheet': moodleWorksheet,
  'moodle-export': moodleGrades,
  blackboard,
  brightspace,
};

/** Follows lib/gradebook_importer.rb of Canvas. It needs these headers in this order, and finds a person by `ID`. */
function canvas({ roster, column, possible }: Target): ImportFormat {
  const cell = ({ person }: Recipient, header: string): string => person?.cells[roster!.headers.indexOf(header)] ?? '';
  // The row changes the points of an existing assignment, so it is written only if they are known to be right.
  const hasPoints = column.possible !== undefined || (roster !== undefined && column.index === undefined);
  return {
    platform: 'Canvas',
    file: 'import-canvas.csv',
    csv: {},
    headerRows: [
      ['Student', 'ID', 'SIS User ID', 'SIS Login ID', 'Section', asText(column.header)],
      ...(hasPoints ? [['Points Possible', '', '', '', '', String(possible)]] : []),
    ],
    keyOf: ({ id }) => (/^\d+$/.test(id ?? '') ? id : undefined),
    row: (recipient, key, grade) => [
      // Canvas takes every row whose name contains these words for the row of the points.
      asText(recipient.name).replaceAll('Points Possible', 'points possible'),
      key,
      ...['SIS User ID', 'SIS Login ID'].map((header) => asText(idIn(cell(recipient, header)))),
      asText(cell(recipient, 'Section')),
      String(grade),
    ],
    howToImport: 'In Canvas, open Grades, choose Import, and upload the file.',
  };
}

/**
 * Follows mod/assign/feedback/offline of Moodle. It needs three headers in the instructor's language. The column of
 * the feedback is left out, because it would replace the comments. Moodle reads a decimal point in every language.
 */
function moodleWorksheet({ roster, column }: Target): ImportFormat {
  const header = (kind: ColumnKind, english: string): string => roster?.headers[roster.kinds.indexOf(kind)] ?? english;
  const cell = ({ person }: Recipient, kind: ColumnKind): string | undefined =>
    person?.cells[roster!.kinds.indexOf(kind)];
  const modified = header('gradeModified', 'Last modified (grade)');
  return {
    platform: 'Moodle',
    file: 'import-moodle.csv',
    csv: { bom: true },
    headerRows: [[header('id', 'Identifier'), header('name', 'Full name'), column.header, modified].map(asText)],
    keyOf: (recipient) => recipient.id && (cell(recipient, 'id') ?? `Participant ${recipient.id}`),
    row: (recipient, key, grade) => {
      const time = cell(recipient, 'gradeModified') ?? '-';
      return [key, asText(recipient.name), String(grade), time === '-' ? time : asText(time)];
    },
    howToImport:
      'In Moodle, open the submissions of the assignment, choose "Upload grading worksheet", and upload the file.' +
      (roster === undefined
        ? ' Your language in Moodle must be English. For groups, the file is not valid: give the worksheet to --roster.'
        : ''),
  };
}

/** Follows grade/import/csv of Moodle. The instructor maps one column to a field of the users, and one to an item. */
function moodleGrades({ roster, column }: Target): ImportFormat {
  const { headers, kinds, people } = roster!;
  const fields = [
    { index: kinds.indexOf('email'), field: 'Email address' },
    { index: kinds.indexOf('username'), field: 'Username' },
    { index: kinds.indexOf('id'), field: 'ID number' },
  ];
  const valueOf = (person: Person | undefined, index: number): string => idIn(person?.cells[index] ?? '');
  const distinct = (index: number): number => new Set(['', ...people.map((person) => valueOf(person, index))]).size;
  const { index, field } = fields.reduce((best, next) => (distinct(next.index) > distinct(best.index) ? next : best));
  const item = column.index === undefined ? 'New grade item' : column.title;
  return {
    platform: 'Moodle',
    file: 'import-moodle.csv',
    csv: { bom: true },
    headerRows: [[headers[index] ?? field, 'Full name', column.header].map(asText)],
    keyOf({ person }) {
      const key = valueOf(person, index);
      return people.filter((other) => valueOf(other, index) === key).length === 1 ? key : undefined;
    },
    row: ({ name }, key, grade) => [key, asText(name), String(grade)],
    howToImport:
      `In Moodle, open Grades, choose Import, and upload the file. Map from "${headers[index] ?? field}" to ` +
      `"${field}", and map "${column.header}" to "${item}".`,
  };
}

/** Follows "Work Offline With Grade Data" of Blackboard's help: a person is a username, and every cell is quoted. */
function blackboard({ roster, column }: Target): ImportFormat {
  const place = (kind: ColumnKind): number => roster?.kinds.indexOf(kind) ?? -1;
  const header = (kind: ColumnKind, english: string): string => roster?.headers[place(kind)] ?? english;
  // Blackboard writes and reads numbers in the language of the course.
  const grades = roster?.people.flatMap(({ cells }) => cells.filter((_, i) => roster.headers[i]!.includes('|'))) ?? [];
  const separator = grades.some((cell) => /^\d+,(?:\d\d?|\d{4,})$/.test(cell)) ? ',' : '.';
  const names = [header('lastName', 'Last Name'), header('firstName', 'First Name')];
  const isNew = !/\|\s*\d+$/.test(column.header);
  return {
    platform: 'Blackboard',
    file: 'import-blackboard.csv',
    csv: { bom: true, quoted: true, quoted_empty: true },
    headerRows: [[...names, header('username', 'Username'), column.header].map(asText)],
    keyOf: ({ id }) => id,
    row: ({ name, person }, key, grade) => [
      asText(person?.cells[place('lastName')] ?? name),
      asText(person?.cells[place('firstName')] ?? ''),
      key,
      String(grade).replace('.', separator),
    ],
    howToImport:
      'In Blackboard, choose Work Offline and Upload in the Grade Center (Ultra: Upload Gradebook).' +
      (isNew ? ' Then edit the new column, and set its points possible.' : ''),
  };
}

/** Brightspace finds a person by `OrgDefinedId` or `Username`, and wants `#` in the last column of each row. */
function brightspace({ roster, column, possible }: Target): ImportFormat {
  const { headers, kinds, people } = roster!;
  const valueOf = (person: Person | undefined, index: number): string => person?.cells[index] ?? '';
  const count = (index: number): number => people.filter((person) => /[^#]/.test(valueOf(person, index))).length;
  const [id, username] = [kinds.indexOf('id'), kinds.indexOf('username')];
  const index = count(username) > count(id) ? username : id;
  const lineEnd = headers[kinds.indexOf('lineEnd')] ?? headers.at(-1)!;
  return {
    platform: 'Brightspace',
    file: 'import-brightspace.csv',
    csv: {},
    headerRows: [[headers[index] ?? 'Username', column.header, lineEnd].map(asText)],
    keyOf: ({ person }) => (/[^#]/.test(valueOf(person, index)) ? idIn(valueOf(person, index)) : undefined),
    row: (_, key, grade) => [key, String(grade), '#'],
    howToImport:
      'In Brightspace, open Grades, choose Import, and upload the file.' +
      (column.index === undefined ? ` Let it create the new grade item: numeric, with ${possible} points.` : ''),
  };
}

/** A key must be written unchanged. One such as `-ada` can be, because it cannot call a function or a program. */
export function isHarmlessKey(key: string): boolean {
  return key !== '' && (asText(key) === key || /^[\w.@+-]+$/.test(key));
}
