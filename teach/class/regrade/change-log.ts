/** `changes.csv`: one line for each change of a stored grade, so that an instructor can answer an appeal. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { compareRows } from '#teach/class/changes';
import { type Cell, csvLines, csvText } from '#teach/class/csv';
import { nameWithId } from '#teach/class/describe';
import { gradeOf } from '#teach/class/personal-grades';
import type { SubmissionResult } from '#teach/class/results';
import { writeWhole } from '#teach/stored/stored-files';

export const CHANGE_LOG = 'changes.csv';

/** Add a new column at the end, because existing files keep their header. */
const HEADER = [
  ...['time', 'name', 'key', 'points before', 'points after', 'score before', 'score after'],
  ...['state before', 'state after', 'cause', 'newly pass', 'newly fail', 'source', 'user'],
];

/** A row before and after a run. It is `undefined` if the folder does not have it then. */
export interface RowHistory {
  readonly before: SubmissionResult | undefined;
  readonly after: SubmissionResult | undefined;
  readonly cause: string;
}

/** The lines for the rows whose grade differs, and for the people whose own score does. */
export function changeLines(rows: readonly RowHistory[], run: { time: Date; user: string }): string {
  const lines = rows.flatMap(({ before, after, cause }) => {
    const both = [before, after];
    const row = (after ?? before)!;
    const points = both.map((each) => (each?.state === 'graded' ? each.earned : undefined));
    const scores = both.map((each) => each?.score);
    const { gained = [], lost = [] } = before && after ? compareRows(before, after) : {};
    const line = (name: string, ownScores: readonly Cell[]): Cell[] => [
      ...[run.time.toISOString(), name, row.key, ...points, ...ownScores, before?.state, after?.state],
      ...[cause, gained.join(' '), lost.join(' '), row.source, run.user],
    ];
    const isChanged = after === undefined || differ(points) || differ(scores) || gained.length + lost.length > 0;
    const personal = personalScores(both).filter(([, own]) => differ(own) && String(own) !== String(scores));
    return [...(isChanged ? [line(nameWithId(row), scores)] : []), ...personal.map(([name, own]) => line(name, own))];
  });
  return csvLines(lines);
}

function differ([before, after]: readonly Cell[]): boolean {
  return before !== after;
}

/** The scores of the people who do not simply get that of their row. */
function personalScores(rows: readonly (SubmissionResult | undefined)[]): [name: string, scores: Cell[]][] {
  const people = new Map(rows.flatMap((row) => row?.personal ?? []).map((person) => [nameWithId(person), person]));
  return [...people].map(([name, person]) => [
    name,
    rows.map((row) => (row?.score === undefined ? undefined : gradeOf(person, row, row.score))),
  ]);
}

/**
 * Appends lines, unless the file already has them: their time makes them unique. The file is replaced as a whole, so
 * that it never ends in a part of a line.
 */
export function appendChanges(folder: string, lines: string): void {
  if (lines === '') return;
  const file = join(folder, CHANGE_LOG);
  const earlier = existsSync(file) ? readFileSync(file) : Buffer.from(csvText([HEADER]));
  if (earlier.includes(lines)) return;
  // A spreadsheet may have saved the file without the last line break.
  const separator = earlier.at(-1) === '\n'.charCodeAt(0) ? '' : '\r\n';
  writeWhole(file, Buffer.concat([earlier, Buffer.from(separator + lines)]));
}
