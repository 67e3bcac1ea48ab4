/** Writes grades for the gradebook of a learning platform, with the identities of the roster or of the download. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { stringify } from 'csv-stringify/sync';

import { UsageError } from '#grader/usage-error';
import { quantity } from '#kit/quantity';
import { removeIfExists } from '#server/system/files';
import type { Identity, Student } from '#teach/class/downloads/student';
import type { ExpectedWork } from '#teach/class/results';
import { indexOfPerson } from '#teach/course/group-members';

import {
  type GradeColumn,
  chooseColumn,
  gradeColumns,
  gradeIn,
  headersOf,
  isExcusedIn,
  numberIn,
  scaledGrade,
  worksheetColumn,
} from './grade-column';
import { IMPORT_FORMATS, type Recipient, isHarmlessKey } from './import-formats';
import { PLATFORM_OF_IDS, type RosterMatch, matchRoster } from './match-roster';
import { isTestAccount } from './platform-status';
import type { Person, Roster } from './roster';

export interface GradebookOptions {
  /** From `readRoster`. */
  readonly roster?: Roster;
  /** The value of `--column`. */
  readonly column?: string;
  /** The name of the column without `--column`, such as `TypeKV lab1`. */
  readonly title: string;
}

export interface WrittenGradebook {
  /** What to print: the name of the file, how to import it, and who is not in it. */
  readonly lines: readonly string[];
  /** False if a grade is not in the file, because the platform could not find its person. */
  readonly isComplete: boolean;
}

/** The grade of a hand-in, or a function that gives that of each member. `undefined` is no grade. */
export type Grade = number | undefined | ((member: Identity) => number | undefined);

type Format = keyof typeof IMPORT_FORMATS;

const FORMATS_WITH_IDS = ['canvas', 'moodle-worksheet', 'blackboard'] as const;

const SEVERAL_PLATFORMS =
  'There is no file to import, because the hand-ins come from several platforms. ' +
  'Give the export of your gradebook to --roster.';

const NEEDS_EXPORT = 'For a file that Brightspace imports, give the export of its grades to --roster.';

/** Create it before grading: it refuses a wrong `--column`, and says which hand-ins are ambiguous. */
export class Gradebook {
  /** Who the hand-ins belong to, and who is missing. Undefined without a roster. */
  readonly match: RosterMatch | undefined;
  /** The roster, if it is the export of a platform that imports grades. */
  private readonly exported: Roster | undefined;
  private readonly target: { readonly format: Format; readonly column: GradeColumn } | undefined;

  /** @throws UsageError */
  constructor(
    readonly students: readonly Student[],
    { roster, column, title }: GradebookOptions,
  ) {
    this.match = roster && matchWithNamesakes(roster, students);
    this.exported = roster?.format === 'plain' ? undefined : roster;
    const format = roster === undefined || roster.format === 'plain' ? formatOfDownload(students) : roster.format;
    if (column !== undefined && format === undefined)
      throw new UsageError(
        '--column needs a download from Canvas, Moodle or Blackboard, or the export of a gradebook as --roster.',
      );
    if (column !== undefined && format === 'moodle-worksheet')
      throw new UsageError("Remove --column: Moodle's grading worksheet belongs to one assignment.");
    this.target = format && {
      format,
      column:
        format === 'moodle-worksheet'
          ? worksheetColumn(this.exported)
          : chooseColumn(format, this.exported, column ?? title),
    };
  }

  /** Whether the roster marks a person as excused, or as not assigned, in the column that gets the grades. */
  excuses(person: Person): boolean {
    return this.exported !== undefined && isExcusedIn(this.exported, this.target!.column, person);
  }

  /** What the roster has for a person in the column that gets the grades. */
  existingGrade(person: Person): ExpectedWork {
    return this.target === undefined ? {} : gradeIn(this.target.column, person);
  }

  /** Whether the hand-in at this position is from the platform's test student. */
  isTest(index: number): boolean {
    const student = this.students[index];
    if (student === undefined) return false;
    return this.match === undefined ? isTestAccount(student) : this.match.students[index]!.testStudent !== undefined;
  }

  /** Says which column will get the grades, if they have this maximum. */
  describe(possible: number): string[] {
    if (this.target === undefined) {
      if (formatsOfDownload(this.students).length > 1) return [SEVERAL_PLATFORMS];
      return this.students.some(({ platform }) => platform === 'brightspace') ? [NEEDS_EXPORT] : [];
    }
    const { format, column } = this.target;
    const max = column.possible || possible;
    const points = `out of ${max} points${max === possible ? '' : `, scaled from ${possible}`}`;
    if (column.index !== undefined || format === 'moodle-worksheet')
      return [`The grades are for the column "${column.header}", ${points}.`];
    if (this.exported === undefined)
      return [
        `The grades are for a column "${column.header}", ${points}.`,
        "To fill an existing column, give the gradebook's export to --roster, and the column to --column.",
      ];
    const others = gradeColumns(this.exported).filter(({ obstacle }) => obstacle === undefined);
    const choice = others.length > 0 ? [`To fill an existing column, give it to --column: ${headersOf(others)}.`] : [];
    return [`The grades are for a new column "${column.header}", ${points}.`, ...choice];
  }

  /**
   * Writes the file for the platform into the folder `out`. A person without a grade has no row in it: Canvas and
   * Moodle would delete an existing grade for an empty cell.
   *
   * @param grades one per student, in the order of the constructor. Those of `match.missing` can follow
   * @param possible the maximum of the grades
   */
  write(out: string, grades: readonly Grade[], possible: number): WrittenGradebook {
    for (const platform of ['canvas', 'moodle', 'blackboard', 'brightspace'])
      removeIfExists(join(out, `import-${platform}.csv`));
    if (this.target === undefined) return { lines: this.describe(possible), isComplete: true };
    const { column } = this.target;
    const max = column.possible || possible;
    const format = IMPORT_FORMATS[this.target.format]({
      roster: this.exported,
      column,
      possible: column.possible ?? max,
    });
    const entries = grades.flatMap((given, i) => {
      if (given === undefined) return [];
      return this.recipients(i).flatMap((recipient) => {
        const points = typeof given === 'number' ? given : given(recipient.member);
        if (points === undefined) return [];
        const grade = scaledGrade(points, possible, max);
        const old = recipient.person?.cells[column.index ?? -1] ?? '';
        return [{ recipient, grade, old, key: format.keyOf(recipient) ?? '' }];
      });
    });
    const isUnique = (key: string): boolean => entries.filter((entry) => entry.key === key).length === 1;
    const unknown = entries.filter(({ key }) => !isHarmlessKey(key) || !isUnique(key));
    const excused = entries.filter(({ recipient: { person } }) => person !== undefined && this.excuses(person));
    const written = entries.filter((entry) => !unknown.includes(entry) && !excused.includes(entry));
    const replaced = written.filter(({ old, grade }) => (numberIn(old) ?? grade) !== grade);
    const isMoodle = this.target.format.startsWith('moodle');
    const tooHigh = written.filter(({ grade }) => isMoodle && grade > max);
    const list = (text: string, some: typeof entries): string[] =>
      some.length > 0 ? [`${text}: ${some.map(({ recipient }) => recipient.name).join('; ')}.`] : [];
    const remarks = [
      ...list('The import replaces another grade of', replaced),
      ...list(`Moodle imports no grade above the maximum of ${max}. Raise it, or enter these grades by hand`, tooHigh),
      ...list('Left out, because they are excused or not assigned', excused),
      ...list(`Enter these grades by hand, because they have no id that ${format.platform} can match`, unknown),
    ];
    const isComplete = unknown.length === 0;
    if (written.length === 0) return { lines: [`There is no grade for ${format.platform}.`, ...remarks], isComplete };
    const rows = written.map(({ recipient, key, grade }) => format.row(recipient, key, grade));
    const file = join(out, format.file);
    const csv = { ...format.csv, record_delimiter: 'windows' } as const;
    writeFileSync(file, stringify([...format.headerRows, ...rows], csv));
    const wrote = `Wrote ${quantity(rows.length, 'grade')} to ${file}. ${format.howToImport}`;
    return { lines: [wrote, ...this.describe(possible), ...remarks], isComplete };
  }

  /** The people who get the grade of a hand-in, each with the id by which the platform can find them. */
  private recipients(index: number): Recipient[] {
    const student = this.students[index];
    if (student === undefined) {
      const person = this.match!.missing[index - this.students.length]!;
      return [{ name: person.name, member: person, ...(this.exported && { id: person.id, person }) }];
    }
    const match = this.match?.students[index];
    if (match?.people.length === 0 || this.isTest(index)) return [];

    const { people = [], partners = [] } = match ?? {};
    const authors = people.filter((person) => !partners.includes(person));
    const hasPlatformIds = student.platform !== undefined && student.platform === PLATFORM_OF_IDS[this.target!.format];
    const handIn = { student, hasPlatformIds, people, authors, partners };
    return this.exported === undefined ? recipientsByDownload(handIn) : recipientsByExport(handIn);
  }
}

/** A hand-in that has only the name of a stored row must not take that row's person away. */
function matchWithNamesakes(roster: Roster, students: readonly Student[]): RosterMatch {
  const all = matchRoster(roster, students);
  const isOpen = (student: Student, i: number): boolean =>
    student.namesake !== undefined && all.students[i]!.problem?.state === 'ambiguous';
  const others = students.filter((student, i) => !isOpen(student, i));
  if (others.length === students.length) return all;
  const without = matchRoster(roster, others).students;
  return { ...all, students: students.map((student, i) => without[others.indexOf(student)] ?? all.students[i]!) };
}

/** A hand-in with its people on the roster. Without a roster, the lists are empty. */
interface MatchedHandIn {
  readonly student: Student;
  /** Whether the download comes from the platform that imports the grades, so that its ids are valid there. */
  readonly hasPlatformIds: boolean;
  /** The authors and the partners. */
  readonly people: readonly Person[];
  readonly authors: readonly Person[];
  /** The people who get the grade only because the roster has them in the group of an author. */
  readonly partners: readonly Person[];
}

/** Without the export of a gradebook, the names and ids are those of the download. */
function recipientsByDownload({ student, hasPlatformIds, people, authors, partners }: MatchedHandIn): Recipient[] {
  const inDownload = student.members ?? [student];
  // A plain roster can name more members of a group than the download does. Canvas's download has the id of one.
  const hasCanvasIds = hasPlatformIds && student.platform === 'canvas' && authors.some(({ id }) => id === student.id);
  if (authors.length > inDownload.length)
    return people.map((member) => ({ name: member.name, id: hasCanvasIds ? member.id : undefined, member }));

  const recipients: Recipient[] = [];
  for (const author of inDownload) {
    const onRoster = inDownload.length === 1 ? authors[0] : findPerson(author, authors);
    recipients.push({ name: author.name, id: hasPlatformIds ? author.id : undefined, member: onRoster ?? author });
  }
  // Only the roster knows the partners. Its ids are the platform's if it has the author's id from the download.
  const hasRosterPlatformIds = hasPlatformIds && authors[0]?.id === student.id;
  for (const partner of partners)
    recipients.push({ name: partner.name, id: hasRosterPlatformIds ? partner.id : undefined, member: partner });
  return recipients;
}

function findPerson(wanted: Identity, people: readonly Person[]): Person | undefined {
  const identities = people.map((person) => [person]);
  const index = indexOfPerson(wanted, identities);
  return index === undefined ? undefined : people[index];
}

/** With the export of a gradebook, the names and ids are those of its rows. */
function recipientsByExport({ student, hasPlatformIds, people, authors }: MatchedHandIn): Recipient[] {
  return people.map((person) => {
    // A spreadsheet may have rounded the id in the roster, or removed its zeros. The download has the original.
    const isDamaged = person.id === undefined || student.id?.replace(/^0+/, '') === person.id;
    const isOnlyAuthor = authors.length === 1 && authors[0] === person && person.handIn === undefined;
    const id = hasPlatformIds && isOnlyAuthor && isDamaged ? student.id : person.id;
    return { name: person.name, id, person, member: person };
  });
}

/** Without an export, a file is possible only if the download comes from one platform, and has its ids. */
function formatOfDownload(students: readonly Student[]): Format | undefined {
  const formats = formatsOfDownload(students);
  return formats.length === 1 ? formats[0] : undefined;
}

function formatsOfDownload(students: readonly Student[]): readonly Format[] {
  return FORMATS_WITH_IDS.filter((format) =>
    students.some(({ platform, id }) => platform === PLATFORM_OF_IDS[format] && id !== undefined),
  );
}
