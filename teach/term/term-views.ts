/** The term's table as a CSV file, as a page for the instructor, and as a page for each student. */
import { escapeMarkup as text } from '#harness/story/html/escape';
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

export function termCsv({ columns, rows, unit }: TermTable): string {
  const names = columns.map(({ assignment }) => assignment.name);
  const late = unit === undefined ? [] : [`late ${unit}s used`, `late ${unit}s left`];
  const about = ({ cells }: TermRow, words: (cell: CellRecord) => string | undefined): string =>
    cells.flatMap((cell, i) => (words(cell) ? [`${names[i]}: ${words(cell)}`] : [])).join(' ');
  return csvText([
    ['name', 'id', 'email', 'login', ...names, 'total', ...late, 'unsettled', 'notes', 'total out of', 'withdrawn'],
    ...rows.map((row) => [
      ...[row.name, row.id, row.email, row.login],
      ...row.cells.map(({ state, score }) => (state === 'excused' ? EXCUSED : score)),
      row.total,
      ...(unit === undefined ? [] : [row.budget?.used, row.budget?.left]),
      [!row.isWithdrawn && row.person.problem, about(row, ({ toDo }) => toDo)].filter(Boolean).join(' '),
      about(row, (cell) => [cell.notes, trialWarning(cell) ?? []].flat().join(' ')),
      row.possible,
      row.isWithdrawn ? 'yes' : undefined,
    ]),
  ]);
}

export function pathOfPage({ key }: TermRow): string {
  return `students/${key}.html`;
}

export function termPage(table: TermTable, groups: readonly ProblemGroup[]): string {
  const { columns, rows, possible, unit } = table;
  const head = [
    'Student',
    ...columns.map((column) => `${column.assignment.name}${outOf(column.possible)}`),
    `Total${outOf(possible)}`,
    ...(unit === undefined ? [] : [`Late ${unit}s used`, 'Left']),
  ];
  const scores = rows.map((row) => [
    linkTo(pathOfPage(row), nameMarkup(nameWithId(row))),
    ...row.cells.map((cell) => scoreMarkup(cell, unit)),
    totalMarkup(row, possible),
    ...(unit === undefined ? [] : [`${row.budget?.used ?? ''}`, `${row.budget?.left ?? ''}`]),
  ]);
  const regrades = rows.flatMap((row) =>
    row.cells.flatMap(({ byHand }, i) =>
      byHand.map((points) => ({ row, column: i, note: describeHandPoints(points) })),
    ),
  );
  const byHand = regrades
    .toSorted((one, other) => one.column - other.column)
    .map(({ row, column, note }) => [text(columns[column]!.assignment.name), nameMarkup(nameWithId(row)), text(note)]);
  const problems = groups.map(({ title, problems: some }) => {
    const items = some.map(
      ({ subject, reason }) => `<p class="note"><b>${nameMarkup(subject)}</b>: ${text(reason)}</p>`,
    );
    return `<h2>${text(title)}</h2>\n${items.join('\n')}`;
  });
  return frame({
    title: 'The term',
    body: `<header><h1>The term</h1><p>${text(completeness(table))} ${linkTo('term.csv', 'term.csv')}</p></header>
<main>
${problems.join('\n')}
<h2>Scores</h2>
${tableMarkup(head, scores, 'figures')}
${byHand.length === 0 ? '' : `<h2>Points by hand</h2>\n${tableMarkup(['Assignment', 'Student', 'Points'], byHand)}`}
</main>`,
  });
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

function scoreMarkup({ state, score, spent, notes, toDo, reading }: CellRecord, unit: TermTable['unit']): string {
  const paid = spent[1] > 0 && score !== undefined ? `<small>(${quantity(spent[1], `late ${unit}`)})</small> ` : '';
  const mark = state === 'open' && score !== undefined ? '<small>(provisional)</small> ' : '';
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
