/** The term's table as a CSV file, as a page for the instructor, and as a page for each student. */
import { escapeMarkup as text } from '#harness/report/story/html/escape';
import { quantity } from '#kit/quantity';
import { csvText } from '#teach/class/csv';
import { nameWithId } from '#teach/class/describe';
import { frame, linkTo, nameMarkup } from '#teach/class/overview/frame';
import type { ProblemGroup } from '#teach/class/problems';
import { timeText } from '#teach/course/times';
import { describeHandPoints } from '#teach/course/work-score';

import { type CellRecord, type Reading, describeOptions, isGap, trialWarning } from './cell-record';
import type { TermRow, TermTable } from './term-table';

/** The mark that gradebooks use. */
const EXCUSED = 'EX';

/** A column of the CSV file. */
interface CsvColumn {
  readonly header: string;
  readonly value: (row: TermRow) => string | number | undefined;
}

export function termCsv(table: TermTable): string {
  const columns = csvColumns(table);
  const headers = columns.map(({ header }) => header);
  const rows = table.rows.map((row) => columns.map(({ value }) => value(row)));
  return csvText([headers, ...rows]);
}

function csvColumns(table: TermTable): readonly CsvColumn[] {
  const { unit } = table;
  const assignments = table.columns.map(({ assignment }) => assignment.name);
  const columns: CsvColumn[] = [
    { header: 'name', value: (row) => row.name },
    { header: 'id', value: (row) => row.id },
    { header: 'email', value: (row) => row.email },
    { header: 'login', value: (row) => row.login },
  ];
  for (const [i, name] of assignments.entries())
    columns.push({ header: name, value: (row) => csvScore(row.cells[i]!) });
  columns.push({ header: 'total', value: (row) => row.total });
  if (unit !== undefined)
    columns.push(
      { header: `late ${unit}s used`, value: (row) => row.budget?.used },
      { header: `late ${unit}s left`, value: (row) => row.budget?.left },
    );
  columns.push(
    { header: 'unsettled', value: (row) => csvUnsettled(row, assignments) },
    { header: 'notes', value: (row) => joinByAssignment(row.cells.map(csvNotes), assignments) },
    { header: 'total out of', value: (row) => row.possible },
    { header: 'withdrawn', value: (row) => (row.isWithdrawn ? 'yes' : undefined) },
  );
  return columns;
}

function csvScore({ state, score }: CellRecord): string | number | undefined {
  return state === 'excused' ? EXCUSED : score;
}

/** What the instructor must still do for a student: first about the person, then about each assignment. */
function csvUnsettled({ isWithdrawn, person, cells }: TermRow, assignments: readonly string[]): string {
  const aboutPerson = isWithdrawn ? undefined : person.problem;
  const toDos = cells.map(({ toDo }) => toDo);
  return [aboutPerson, joinByAssignment(toDos, assignments)].filter(Boolean).join(' ');
}

function csvNotes(cell: CellRecord): string {
  const notes = [...cell.notes];
  const warning = trialWarning(cell);
  if (warning !== undefined) notes.push(warning);
  return notes.join(' ');
}

/** Joins one remark per assignment, each after the name of its assignment. Empty remarks are left out. */
function joinByAssignment(remarks: readonly (string | undefined)[], assignments: readonly string[]): string {
  const named: string[] = [];
  for (const [i, remark] of remarks.entries()) if (remark) named.push(`${assignments[i]}: ${remark}`);
  return named.join(' ');
}

export function pathOfPage({ key }: TermRow): string {
  return `students/${key}.html`;
}

export function termPage(table: TermTable, groups: readonly ProblemGroup[]): string {
  return frame({
    title: 'The term',
    body: `<header><h1>The term</h1><p>${text(completeness(table))} ${linkTo('term.csv', 'term.csv')}</p></header>
<main>
${groups.map(problemsMarkup).join('\n')}
<h2>Scores</h2>
${scoresMarkup(table)}
${handPointsMarkup(table)}
</main>`,
  });
}

function problemsMarkup({ title, problems }: ProblemGroup): string {
  const items = problems.map(
    ({ subject, reason }) => `<p class="note"><b>${nameMarkup(subject)}</b>: ${text(reason)}</p>`,
  );
  return `<h2>${text(title)}</h2>\n${items.join('\n')}`;
}

function scoresMarkup({ columns, rows, possible, unit }: TermTable): string {
  const assignments = columns.map((column) => `${column.assignment.name}${outOf(column.possible)}`);
  const head = ['Student', ...assignments, `Total${outOf(possible)}`];
  if (unit !== undefined) head.push(`Late ${unit}s used`, 'Left');

  const lines = rows.map((row) => {
    const student = linkTo(pathOfPage(row), nameMarkup(nameWithId(row)));
    const scores = row.cells.map((cell) => scoreMarkup(cell, unit));
    const line = [student, ...scores, totalMarkup(row, possible)];
    if (unit !== undefined) line.push(`${row.budget?.used ?? ''}`, `${row.budget?.left ?? ''}`);
    return line;
  });
  return tableMarkup(head, lines, 'figures');
}

/** Lists the points that were given by hand, in the order of the assignments. It is empty if there are none. */
function handPointsMarkup({ columns, rows }: TermTable): string {
  const lines: string[][] = [];
  for (const [i, { assignment }] of columns.entries())
    for (const row of rows)
      for (const points of row.cells[i]!.byHand)
        lines.push([text(assignment.name), nameMarkup(nameWithId(row)), text(describeHandPoints(points))]);
  if (lines.length === 0) return '';
  return `<h2>Points by hand</h2>\n${tableMarkup(['Assignment', 'Student', 'Points'], lines)}`;
}

export function completeness({ rows }: TermTable): string {
  const enrolled = rows.filter(({ isWithdrawn }) => !isWithdrawn);
  const complete = enrolled.filter(({ cells }) => !cells.some(isGap)).length;
  return `Totals for ${complete === enrolled.length ? '' : `${complete} of `}${quantity(enrolled.length, 'student')}.`;
}

const WITHOUT_SCORE = { open: 'No score yet', excused: 'Excused', withdrawn: 'No score', final: '' } as const;

/** It names no other student, so an instructor can send it to the student. */
export function studentTermPage(row: TermRow, { columns, unit }: TermTable): string {
  const { total, possible, budget } = row;
  const noTotal = row.isWithdrawn ? 'Withdrawn' : row.cells.some(isGap) ? 'No total yet' : 'No total';
  const words = [
    total === undefined ? noTotal : `Total: ${total}${outOf(possible)}`,
    ...(budget === undefined ? [] : [`late budget: ${quantity(budget.used, unit!)} used, ${budget.left} left`]),
  ].join('; ');
  const scoreWords = ({ state, score }: CellRecord, i: number): string =>
    score === undefined ? WITHOUT_SCORE[state] : `${score}${outOf(columns[i]!.possible)}`;
  const lines = row.cells.map((cell, i) => [
    text(columns[i]!.assignment.name),
    `<span class="points">${scoreWords(cell, i)}</span>`,
    cell.notes.map((note) => `<p>${text(note)}</p>`).join(''),
  ]);
  return frame({
    title: `${row.name}: ${words}`,
    body: `<header><h1>${nameMarkup(nameWithId(row))}</h1><p>${text(words)}</p></header>
<main>
${tableMarkup(['Assignment', 'Score', 'Notes'], lines)}
</main>`,
  });
}

function outOf(possible: number | undefined): string {
  return possible === undefined ? '' : ` of ${possible}`;
}

function scoreMarkup(cell: CellRecord, unit: TermTable['unit']): string {
  const { state, score, spent, notes, toDo, doubt, reading } = cell;
  const paid = spent[1] > 0 && score !== undefined ? `<small>(${quantity(spent[1], `late ${unit}`)})</small> ` : '';
  const mark = state === 'open' && doubt !== undefined ? `<small>(${doubt.score}, not confirmed)</small>` : '';
  const title = [toDo ?? [], notes, reading === undefined ? [] : readingWords(reading)].flat().join(' ');
  return `<span title="${text(title)}">${mark}${paid}${state === 'excused' ? 'excused' : (score ?? '')}</span>`;
}

function readingWords({ readAt, grading, folder }: Reading): string {
  const time = readAt === undefined ? '' : ` The work was read at ${timeText(readAt, folder.assignment.zone)}.`;
  return `Graded with ${describeOptions(grading)}.${time}`;
}

/** @param possible the highest total of a student who has no excuse */
function totalMarkup(row: TermRow, possible: number | undefined): string {
  if (row.isWithdrawn) return 'withdrawn';
  const own = row.total === undefined || row.possible === possible ? '' : outOf(row.possible);
  return `<strong>${row.total ?? ''}</strong>${own}`;
}

/** @param rows their cells are markup */
function tableMarkup(head: readonly string[], rows: readonly (readonly string[])[], kind = ''): string {
  const line = ([first, ...rest]: readonly string[]): string =>
    `<tr><th scope="row">${first}</th>${rest.map((cell) => `<td>${cell}</td>`).join('')}</tr>`;
  return `<div class="wide"><table class="${kind}">
<thead><tr>${head.map((title) => `<th scope="col">${text(title)}</th>`).join('')}</tr></thead>
<tbody>
${rows.map(line).join('\n')}
</tbody>
</table></div>`;
}
