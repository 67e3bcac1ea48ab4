/**
 * `changes.csv`: one line for each change of a stored grade or an imported score, so that an instructor can answer an
 * appeal.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { parse } from 'csv-parse/sync';

import { decodeExactly, encodingProblem } from '#kit/decode-text';
import { compareRows } from '#teach/class/changes';
import { type Cell, csvLines, csvText } from '#teach/class/csv';
import { nameWithId } from '#teach/class/describe';
import { matchRows } from '#teach/class/match-rows';
import type { ClassResults, SubmissionResult } from '#teach/class/results';
import { findHeader } from '#teach/gradebook/headers';
import { nameOfChoice } from '#teach/hand-in/read-hand-in';
import { DamagedFile, readStoredText, writeWhole } from '#teach/stored/stored-files';

import { type PersonHistory, type RowHistory, personHistories, rowScore } from './imported-scores';

export const CHANGE_LOG = 'changes.csv';

/** Existing files keep their header, and must have all of these columns. */
const HEADER = [
  ...['time', 'name', 'key', 'points before', 'points after', 'score before', 'score after'],
  ...['state before', 'state after', 'cause', 'newly pass', 'newly fail', 'source', 'user'],
];

const ADDED = 'Cause: a new hand-in.';
export const COURSE_OR_ROSTER = 'Cause: a change of the course file or the roster.';

/**
 * The history of the students who had no hand-in before a run. They may have had a row with a score by hand.
 * @param rows the rows of the run that replace no hand-in
 */
export function historyWithoutHandIn(earlier: ClassResults, rows: readonly SubmissionResult[]): RowHistory[] {
  // The source of such a row is a line of the roster, which may now be that of another student.
  const missing = earlier.submissions.filter(({ state }) => state === 'missing').map((row) => ({ ...row, source: '' }));
  const matches = matchRows(missing, rows);
  const matched = new Set(matches.values());
  const gone = missing.filter((row) => !matched.has(row));
  return [
    ...gone.map((before) => ({ before, after: undefined, cause: COURSE_OR_ROSTER })),
    ...rows.map((after) => ({
      before: matches.get(after),
      after,
      cause: after.state === 'missing' ? COURSE_OR_ROSTER : ADDED,
    })),
  ];
}

interface LoggedRun {
  readonly time: Date;
  readonly user: string;
  /** Without a course file, the points are imported instead of a score. */
  readonly importsPoints?: boolean;
}

/** The values of a row or a person before and after a run. */
interface Change extends RowHistory {
  readonly name: string;
  readonly scores: readonly (number | undefined)[];
  /** The points that are added by hand. They can change while only `term` knows the score. */
  readonly added: readonly number[];
}

/** The lines for the rows whose grade differs, and for the people whose imported score these lines do not tell. */
export function changeLines(rows: readonly RowHistory[], run: LoggedRun): string {
  const gradeOfRow = run.importsPoints === true ? pointsOf : rowScore;
  const people = personHistories(rows, gradeOfRow);
  // A student who joins a group has not lost the score of their missing work, but has changed it for the group's.
  const continued = new Set(people.flatMap(([before, after]) => (after === undefined ? [] : before?.row)));
  const changed = rows.filter((row) => {
    const hasJoined = row.after === undefined && row.before!.state === 'missing' && continued.has(row.before);
    return !hasJoined && isChanged(row);
  });
  const isTold = ([before, after]: PersonHistory): boolean => {
    const [from, to] = [before, after].map((each) => (each?.score === undefined ? undefined : each.history));
    const { history } = (to === undefined ? before : after)!;
    if ((from ?? history) !== history || !changed.includes(history)) return false;
    const grades = [history.before, history.after].map((row) => row && gradeOfRow(row));
    return grades[0] === before?.score && grades[1] === after?.score;
  };
  const personal = people.filter((history) => {
    const { scores, added } = personalChange(history);
    return differ(added) || (differ(scores) && !isTold(history));
  });
  return csvLines([...changed.map(rowChange), ...personal.map(personalChange)].map((change) => lineOf(change, run)));
}

function pointsOf(row: SubmissionResult | undefined): number | undefined {
  return row?.state === 'graded' ? row.earned : undefined;
}

function differ([before, after]: readonly Cell[]): boolean {
  return before !== after;
}

function isChanged(history: RowHistory): boolean {
  const { before, after, scores, added } = rowChange(history);
  if (after === undefined && before!.state !== 'missing') return true;
  const { gained = [], lost = [] } = before && after ? compareRows(before, after) : {};
  return [[before, after].map(pointsOf), scores, added].some(differ) || gained.length + lost.length > 0;
}

function rowChange(history: RowHistory): Change {
  const both = [history.before, history.after];
  return {
    ...history,
    name: nameWithId((history.after ?? history.before)!),
    scores: both.map((row) => row && rowScore(row)),
    added: both.map((row) => row?.byHand?.add ?? 0),
  };
}

function personalChange(both: PersonHistory): Change {
  const [before, after] = both;
  const { person, history } = (after ?? before)!;
  return {
    before: before?.row,
    after: after?.row,
    cause: personalCause(both) ?? history.cause,
    name: nameWithId(person),
    scores: both.map((each) => each?.score),
    added: both.map((each) => each?.added ?? 0),
  };
}

function personalCause([before, after]: PersonHistory): string | undefined {
  if (after?.row.isWithheld === true) return 'Cause: the score is doubtful, and is not imported.';
  if (before !== undefined && after !== undefined && before.history !== after.history)
    return `Cause: the student has moved here from the row ${before.row.key}.`;
  if (before?.row.isWithheld === true && after?.row.confirmedScore !== undefined) return 'Cause: a confirmation.';
  const { history } = (after ?? before)!;
  const hasJoinedOrLeft = history.before !== undefined && history.after !== undefined && !(before && after);
  return hasJoinedOrLeft ? 'Cause: the row has other people.' : undefined;
}

function lineOf({ before, after, cause, name, scores, added }: Change, run: LoggedRun): Cell[] {
  const row = (after ?? before)!;
  const { gained = [], lost = [] } = before && after ? compareRows(before, after) : {};
  const use = after?.choice?.use;
  const chosen = use === undefined || use === before?.choice?.use ? '' : ` Files chosen by hand: ${nameOfChoice(use)}.`;
  const note = differ(added) ? ` Points added by hand: ${added[0]} before, ${added[1]} after.` : '';
  return [
    ...[run.time.toISOString(), name, row.key, pointsOf(before), pointsOf(after), ...scores],
    ...[before?.state, after?.state, (cause + chosen + note).trim(), gained.join(' '), lost.join(' ')],
    ...[row.source, run.user],
  ];
}

/** The file as we have written it, or as a spreadsheet has saved it. */
interface SavedLog {
  /** With its byte-order mark and its own line ends. */
  readonly text: string;
  readonly delimiter: string;
  readonly columns: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

const NEW_LOG = 'rename it to begin a new log';
const NUMBER_COLUMN = /^(?:points|score) (?:before|after)$/;

/** @throws DamagedFile if no lines could be appended */
export function checkChangeLog(folder: string): void {
  readLog(join(folder, CHANGE_LOG));
}

function readLog(file: string): SavedLog {
  const bytes = readStoredText(file, NEW_LOG) === undefined ? Buffer.from(csvText([HEADER])) : readFileSync(file);
  const problem = encodingProblem(bytes);
  if (problem !== undefined) throw new DamagedFile(file, problem, 'in a spreadsheet, choose "CSV UTF-8"');
  const text = decodeExactly(bytes, { isVerbatim: true });
  const lines = text.split(/\r\n?|\n/);
  const { index = 0, delimiter = ',' } =
    findHeader(lines, (cell) => HEADER.find((name) => name === columnName(cell))) ?? {};
  let table: string[][];
  try {
    table = parse(lines.slice(index).join('\n'), {
      delimiter,
      bom: true,
      relax_column_count: true,
      relax_quotes: true,
    });
  } catch {
    throw new DamagedFile(file, 'a quotation mark is not closed', NEW_LOG);
  }
  const [header = [], ...rows] = table;
  const columns = header.map(columnName);
  if (!HEADER.every((name) => columns.includes(name)))
    throw new DamagedFile(file, `it has no header with the columns ${HEADER.join(', ')}`, NEW_LOG);
  return { text, delimiter, columns, rows };
}

function columnName(cell: string): string {
  return cell.replaceAll('"', '').trim().toLowerCase();
}

/** If no number shows the mark, the delimiter does: spreadsheets use semicolons if the comma is the decimal mark. */
function decimalMark({ columns, rows, delimiter }: SavedLog): string {
  const numbers = rows.flatMap((row) => row.filter((_, i) => NUMBER_COLUMN.test(columns[i] ?? '')));
  const usual = delimiter === ';' ? ',' : '.';
  return /\d([.,])\d/.exec(numbers.join(' '))?.[1] ?? usual;
}

/**
 * Appends lines in the format of the file, unless it already has them: their time makes them unique. The file is
 * replaced as a whole, so that it never ends in a part of a line.
 *
 * @param lines the result of `changeLines`
 */
export function appendChanges(folder: string, lines: string): void {
  if (lines === '') return;
  const file = join(folder, CHANGE_LOG);
  const log = readLog(file);
  const changes = parse<Record<string, string>>(lines, { columns: HEADER });
  if (log.text.includes(changes[0]!.time!)) return;

  const mark = decimalMark(log);
  const rows = changes.map((change) =>
    log.columns.map((name) => (NUMBER_COLUMN.test(name) ? change[name]!.replace('.', mark) : change[name])),
  );
  const lineEnd = /\r\n?|\n/.exec(log.text)?.[0] ?? '\r\n';
  const earlier = /[\r\n]$/.test(log.text) ? log.text : log.text + lineEnd;
  const text = earlier + csvLines(rows, log.delimiter, lineEnd);
  // Without a byte-order mark, Excel shows only ASCII correctly.
  const needsMark = !text.startsWith('\ufeff') && /\P{ASCII}/u.test(text);
  writeWhole(file, needsMark ? `\ufeff${text}` : text);
}
