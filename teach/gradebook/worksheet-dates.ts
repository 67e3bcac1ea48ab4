/**
 * The dates in Moodle's grading worksheet. See `assign_grading_table`: an extension is the last remark in the column
 * "Status", and the column "Due date" exists only if a student or a group has an override.
 */
import { DateTime } from 'luxon';

import { groupsOf } from '#teach/class/downloads/findings';
import type { PlatformDeadline } from '#teach/class/downloads/student';
import type { Assignment } from '#teach/course/course';

import type { Person, Roster } from './roster';

type Row = Pick<Person, 'cells'>;

/** Moodle's `strftimedaydatetime` in British and in American English, with 12 or 24 hours. */
const FORMATS = ['cccc, d MMMM yyyy', 'cccc, MMMM d, yyyy'].flatMap((day) => [`${day}, h:mm a`, `${day}, H:mm`]);

const WITHOUT_OFFSET = { includeOffset: false, suppressMilliseconds: true };

/** In every language, a time has hours and minutes. A remark such as "1 day 10 hours late" has none. */
const LIKE_TIME = /\d ?[:.h] ?\d\d/;

/** The dates that limit when Moodle accepts an upload. They do not decide whether it is late. */
const OTHER_DATES = ['Allow submissions from', 'Cut-off date'];

/**
 * When a hand-in last changed, in ISO 8601 without an offset.
 *
 * @param people the student, or the members of the group
 * @returns `undefined` for another roster, or a worksheet in another language
 */
export function worksheetTime({ headers }: Pick<Roster, 'headers'>, people: readonly Row[]): string | undefined {
  const column = headers.indexOf('Last modified (submission)');
  return latest(people.map((person) => parseTime(cellOf(person, column))));
}

/** The units of Moodle's `format_time`, in seconds. */
const UNITS: Readonly<Record<string, number>> = { year: 31_536_000, day: 86_400, hour: 3_600, min: 60, sec: 1 };

/**
 * The seconds of the remark "1 day 10 hours late" in the column "Status", or 0 without such a remark. Unlike a time,
 * they do not depend on the time zone of the account that has downloaded the worksheet.
 *
 * @returns `undefined` if the worksheet has no such column, or no time for these people
 */
export function worksheetDelay(roster: Pick<Roster, 'headers'>, people: readonly Row[]): number | undefined {
  const [column, time] = [roster.headers.indexOf('Status'), worksheetTime(roster, people)];
  if (column < 0 || time === undefined) return undefined;
  const authors = people.filter((person) => worksheetTime(roster, [person]) === time);
  const delays = authors.map((person) => {
    const remark = /(?:\d+ \w+ ){1,2}late\b/.exec(cellOf(person, column))?.[0] ?? '';
    const amounts = [...remark.matchAll(/(\d+) (year|day|hour|min|sec)/g)];
    return amounts.reduce((sum, [, count, unit]) => sum + Number(count) * UNITS[unit!]!, 0);
  });
  // A group has the longest extension of its members, and so their shortest delay.
  return Math.min(...delays);
}

/** The deadlines that Moodle has changed for single students. Another roster has none. */
export class WorksheetDeadlines {
  /** The columns that can have a deadline, each with the texts that most students have in it. */
  private readonly usual = new Map<number, readonly string[]>();
  private readonly dueColumn: number;
  /** Moodle's due date for the class, which the worksheet does not mark. If it is not certain, the latest candidate. */
  private readonly classDue: string;
  /** No date up to this one can be an extension. */
  private readonly earliestDue: string;

  /** @param assignment its deadline rules out the dates up to it */
  constructor(roster: Roster, assignment?: Pick<Assignment, 'deadline' | 'zone'>) {
    const { headers, kinds, people } = roster;
    for (let column = 0; column < columnsBeforeGrade(roster); column++) {
      if (kinds[column] !== undefined || OTHER_DATES.includes(headers[column]!)) continue;
      this.usual.set(column, mostFrequent(people.map((person) => timeTextOf(person, column))));
    }
    this.dueColumn = headers.indexOf('Due date');
    const dates = people.flatMap((person) => parseTime(cellOf(person, this.dueColumn)) ?? []);
    this.classDue = latest((this.usual.get(this.dueColumn) ?? []).map(parseTime)) ?? '';
    const { deadline, zone } = assignment ?? {};
    const ours = deadline === undefined ? undefined : DateTime.fromMillis(deadline, { zone }).toISO(WITHOUT_OFFSET)!;
    // The column exists because of an override. If all dates are equal, the worksheet may list only those who have it.
    const hasClassDate = this.classDue !== '' && new Set(dates).size > 1;
    this.earliestDue = latest([ours, hasClassDate ? dates.sort()[0] : undefined]) ?? '';
  }

  /** @param people the student, or the members of the group, who share the latest extension */
  find(people: readonly Row[]): PlatformDeadline {
    const found = people.flatMap((person) => [...this.usual.keys()].map((column) => this.readCell(person, column)));
    const extension = latest(found.map((each) => each.extension));
    const unclearDeadline = found.find((each) => each.unclearDeadline !== undefined)?.unclearDeadline;
    return { ...(extension && { extension }), ...(unclearDeadline && { unclearDeadline }) };
  }

  private readCell(person: Row, column: number): PlatformDeadline {
    const text = timeTextOf(person, column);
    const remark = text.split(' - ').findLast((each, i) => i > 0 && LIKE_TIME.test(each));
    const time = column === this.dueColumn ? parseTime(text) : parseTime(remark?.split(': ').at(-1) ?? '');
    if (time !== undefined && time > this.classDue) return { extension: time };
    if (time !== undefined && time <= this.earliestDue) return {};
    const [usual, rival] = this.usual.get(column)!;
    const isLikeOthers = remark === undefined && text === usual && rival === undefined;
    if (time === undefined && isLikeOthers) return {};
    // An override without a due date either keeps that of the class, or removes it.
    if (text === '') return column === this.dueColumn ? { unclearDeadline: 'no due date' } : {};
    return { unclearDeadline: `"${remark ?? text}"` };
  }
}

/** The deadlines come before the grade. If its header is in an unknown language, the maximum grade marks the place. */
function columnsBeforeGrade({ format, headers, kinds, people }: Roster): number {
  if (format !== 'moodle-worksheet' && format !== 'plain') return 0;
  if (format === 'moodle-worksheet' && kinds.includes('grade')) return kinds.indexOf('grade');
  const maximum = headers.findIndex((_, i) => people.every((person) => /^\d+[.,]\d\d$/.test(cellOf(person, i))));
  const hasParticipants = people.every((person) => /\D ?\d+$/.test(cellOf(person, 0)));
  return hasParticipants ? maximum - 1 : 0;
}

function cellOf({ cells }: Row, column: number): string {
  return (cells[column] ?? '').replace(/\s+/g, ' ').trim();
}

/** The text of a cell if it has a time, and otherwise an empty text. */
function timeTextOf(person: Row, column: number): string {
  const text = cellOf(person, column);
  return LIKE_TIME.test(text) ? text : '';
}

function parseTime(text: string): string | undefined {
  const times = FORMATS.map((format) => DateTime.fromFormat(text, format, { zone: 'utc', locale: 'en-US' }));
  return times.find(({ isValid }) => isValid)?.toISO(WITHOUT_OFFSET) ?? undefined;
}

function latest(times: readonly (string | undefined)[]): string | undefined {
  return times
    .filter((time) => time !== undefined)
    .sort()
    .at(-1);
}

function mostFrequent(texts: readonly string[]): readonly string[] {
  const groups = groupsOf(texts, (text) => text);
  const countMax = groups.reduce((max, { length }) => Math.max(max, length), 0);
  return groups.filter(({ length }) => length === countMax).map(([text]) => text);
}
