/** Chooses the one column of the gradebook that gets the grades. */
import { UsageError } from '#grader/usage-error';
import type { ExpectedWork } from '#teach/class/results';

import type { Person, Roster, RosterFormat } from './roster';

export interface GradeColumn {
  /** The header as the platform needs it, which has the id of an existing column. */
  readonly header: string;
  readonly title: string;
  /** Its place in the roster, if it is there. */
  readonly index?: number;
  /** Its points possible, if the roster has them. */
  readonly possible?: number;
  /** Why it cannot take points. */
  readonly obstacle?: string;
}

/**
 * Finds the column that has this title, header or id, or else describes a new one.
 *
 * @throws UsageError if the name fits several columns, or a column that cannot take points
 */
export function chooseColumn(format: RosterFormat, roster: Roster | undefined, name: string): GradeColumn {
  const key = (text: string): string => text.toLowerCase().replace(/\s+/g, '');
  const all = roster === undefined ? [] : gradeColumns(roster);
  const fitting = all.filter(({ header, title }) =>
    [header, title, /(?:\(|\|\s*)(\d+)\)?$/.exec(header)?.[1] ?? header].some((text) => key(text) === key(name)),
  );
  const usable = fitting.filter(({ obstacle }) => obstacle === undefined);
  if (usable.length > 1)
    throw new UsageError(`The roster has several columns "${name}". Give one to --column: ${headersOf(usable)}.`);
  const header = format === 'brightspace' ? `${name} Points Grade` : name;
  const column = usable[0] ?? fitting[0] ?? { header, title: name, obstacle: obstacleOfTitle(format, name) };
  if (column.obstacle !== undefined)
    throw new UsageError(`The column "${column.header}" cannot take the grades: ${column.obstacle}.`);
  return column;
}

/** Whether a person's cell of this column says that they are excused, or that the work is not assigned to them. */
export function isExcusedIn({ format, people }: Roster, { index = -1 }: GradeColumn, { cells }: Person): boolean {
  if (/^(?:EX|Excused|Exempt)$/i.test(cells[index] ?? '')) return true;
  // Canvas also writes N/A for everybody while it hides the grades of an anonymous assignment.
  return format === 'canvas' && cells[index] === 'N/A' && people.some((other) => other.cells[index] !== 'N/A');
}

/** What a person's cell of this column has: a grade, or a text such as "Needs Grading". Moodle's `-` is nothing. */
export function gradeIn(column: GradeColumn, { cells }: Person): Pick<ExpectedWork, 'grade' | 'gradeMax'> {
  const cell = cells[column.index ?? -1] ?? '';
  const isEmpty = cell === '' || cell === '-';
  return { grade: isEmpty ? undefined : cell, gradeMax: isEmpty ? undefined : column.possible };
}

/** The grade for `points` out of `possible`, in a column that may have another maximum. */
export function scaledGrade(points: number, possible: number, max: number | undefined): number {
  return possible === 0 ? 0 : Math.round(((points * (max || possible)) / possible) * 100) / 100;
}

export function headersOf(columns: readonly GradeColumn[]): string {
  return columns.map(({ header }) => `"${header}"`).join(', ');
}

/** The columns of the roster that have grades. */
export function gradeColumns(roster: Roster): GradeColumn[] {
  const columns: GradeColumn[] = [];
  for (const index of roster.headers.keys()) {
    const column = parseColumn(roster, index);
    if (column !== undefined) columns.push({ ...column, index });
  }
  return columns;
}

/** @returns `undefined` if the column has no grades */
function parseColumn({ format, headers, pointsPossible }: Roster, index: number): GradeColumn | undefined {
  const header = headers[index]!;
  if (format === 'canvas') return canvasColumn(header, pointsPossible?.[index] ?? '');
  if (format === 'blackboard') return blackboardColumn(header);
  if (format === 'brightspace') return brightspaceColumn(header);
  return moodleColumn(header);
}

/** Such as `Lab 1 (4711)`. */
function canvasColumn(header: string, points: string): GradeColumn | undefined {
  const title = /^(.*)\s\(\d+\)$/.exec(header)?.[1];
  if (title === undefined) return undefined;
  return { header, title, possible: numberIn(points), obstacle: obstacleOfTitle('canvas', header) };
}

/** Such as `Lab 1 [Total Pts: 100 Score] |4711`. */
function blackboardColumn(header: string): GradeColumn | undefined {
  const [, title, details = ''] = /^(.*?)\s*(?:\[([^[\]]*)\])?\s*\|\s*\d+$/.exec(header) ?? [];
  if (title === undefined) return undefined;
  const display = /(?:Percentage|Letter|Complete\/Incomplete)$/i.exec(details)?.[0];
  const obstacle = /up to/i.test(details)
    ? 'Blackboard calculates it. Choose another with --column'
    : display && `it shows "${display}". Let it show the score, and download the roster again`;
  return { header, title, possible: numberIn(/\d(?:[\d.,]*\d)?/.exec(details)?.[0] ?? ''), obstacle };
}

const BRIGHTSPACE_WORDS = [' Points Grade', '<Numeric', 'MaxPoints:', 'Weight:', ' Category:', ' CategoryWeight:'];

/** Such as `Lab 1 Points Grade <Numeric MaxPoints:20 Weight:5>`. */
function brightspaceColumn(header: string): GradeColumn | undefined {
  const title = /^(.*?) (?:Points Grade|Weighted Grade|Text Grade|Scheme Symbol)(?: <.*>)?$/i.exec(header)?.[1];
  if (title === undefined) return undefined;
  const spelled = BRIGHTSPACE_WORDS.reduce((text, word) => text.replace(new RegExp(word, 'gi'), word), header);
  const obstacle = / Points Grade(?:$| <Numeric)/.test(spelled)
    ? undefined
    : 'it has no points. Choose a numeric grade item, and export it with "Points grade"';
  return { header: spelled, title, possible: numberIn(/Max ?Points:([\d.,]+)/i.exec(header)?.[1] ?? ''), obstacle };
}

/** Such as `Assignment: Lab 1 (Real)`. */
function moodleColumn(header: string): GradeColumn | undefined {
  const [, title, display] = /^(?:[^:]+:\s)?(.*)\s\(([^()]{2,})\)$/.exec(header) ?? [];
  if (title === undefined) return undefined;
  const showsPoints = !/^(?:Percentage|Letter|Feedback)$/i.test(display!);
  return { header, title, obstacle: showsPoints ? undefined : 'it has no points. Export the grades as "Real"' };
}

/** The grade of a grading worksheet, which belongs to one assignment. */
export function worksheetColumn(roster: Roster | undefined): GradeColumn {
  if (roster === undefined) return { header: 'Grade', title: 'Grade' };
  const { kinds, headers, people, file } = roster;
  const [index, max] = [kinds.indexOf('grade'), kinds.indexOf('gradeMax')];
  if (index < 0 || max < 0 || !kinds.includes('gradeModified'))
    throw new UsageError(
      `--roster ${file}: the worksheet needs the columns "Grade", "Maximum grade" and "Last modified (grade)". ` +
        'Give the assignment the grade type "Point", and download the worksheet again, in English.',
    );
  const { cells, line } = people[0]!;
  const possible = numberIn(cells[max]!);
  const mistake = `line ${line}: "${headers[max]}" is "${cells[max]}", which is not a number such as 100.00`;
  if (possible === undefined) throw new UsageError(`--roster ${file}: ${mistake}. Download the worksheet again.`);
  return { header: headers[index]!, title: headers[index]!, index, possible };
}

function obstacleOfTitle(format: RosterFormat, title: string): string | undefined {
  if (title.trim() === '') return 'it has no name. Give one to --column';
  // Canvas's importer takes these for its own totals, and skips them.
  const isTotal = /(?:Current|Final) (?:Score|Points|Grade)|Override (?:Score|Grade)/.test(title);
  return format === 'canvas' && isTotal ? 'Canvas imports no column with such a name. Choose another' : undefined;
}

/** Reads `1,000.50`, `1.000,50` and `2,000`. The platforms write two or five decimals, but never three. */
export function numberIn(text: string): number | undefined {
  const digits = text.replace(/[.,\s](?=\d{3}(?:\D|$))/g, '').replace(',', '.');
  return /^\d+(?:\.\d+)?$/.test(digits) ? Number(digits) : undefined;
}
