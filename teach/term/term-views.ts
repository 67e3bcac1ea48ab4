/** The term's table as a CSV file, as a page for the instructor, and as a page for each student. */
import { escapeMarkup as text } from '#harness/story/html/escape';
import { quantity } from '#kit/quantity';
import { csvText } from '#teach/class/csv';
import { nameWithId } from '#teach/class/describe';
import { frame, linkTo, nameMarkup } from '#teach/class/overview/frame';
import type { ProblemGroup } from '#teach/class/problems';
import { handNote } from '#teach/course/work-score';

import type { TermCell } from './term-cell';
import type { TermRow, TermTable } from './term-table';

export function termCsv({ columns, rows, unit }: TermTable): string {
  const names = columns.map(({ assignment }) => assignment.name);
  const late = unit === undefined ? [] : [`late ${unit}s used`, `late ${unit}s left`];
  const about = ({ cells }: TermRow, words: (cell: TermCell) => string | undefined): string =>
    cells.flatMap((cell, i) => (words(cell) ? [`${names[i]}: ${words(cell)}`] : [])).join(' ');
  return csvText([
    ['name', 'id', 'email', 'login', ...names, 'total', ...late, 'unsettled', 'notes'],
    ...rows.map((row) => [
      ...[row.name, row.id, row.email, row.login],
      ...row.cells.map(({ score }) => score),
      row.total,
      ...(unit === undefined ? [] : [row.budget?.used, row.budget?.left]),
      [row.person.problem, about(row, ({ gap }) => gap)].filter(Boolean).join(' '),
      about(row, ({ notes }) => notes.join(' ')),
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
    `<strong>${row.total ?? ''}</strong>`,
    ...(unit === undefined ? [] : [`${row.budget?.used ?? ''}`, `${row.budget?.left ?? ''}`]),
  ]);
  const regrades = rows.flatMap((row) =>
    row.cells.flatMap(({ byHand }, i) =>
      byHand === undefined ? [] : [{ row, column: i, note: handNote(byHand).replace('By hand: ', '') }],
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
  const complete = rows.filter(({ total }) => total !== undefined).length;
  return `Totals for ${complete === rows.length ? '' : `${complete} of `}${quantity(rows.length, 'student')}.`;
}

/** It names no other student, so an instructor can send it to the student. */
export function studentTermPage(row: TermRow, { columns, possible, unit }: TermTable): string {
  const { total, budget } = row;
  const words = [
    total === undefined ? 'No total yet' : `Total: ${total}${outOf(possible)}`,
    ...(budget === undefined ? [] : [`late budget: ${quantity(budget.used, unit!)} used, ${budget.left} left`]),
  ].join('; ');
  const lines = row.cells.map(({ score, notes }, i) => [
    text(columns[i]!.assignment.name),
    `<span class="points">${score === undefined ? 'No score yet' : `${score}${outOf(columns[i]!.possible)}`}</span>`,
    notes.map((note) => `<p>${text(note)}</p>`).join(''),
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

function scoreMarkup({ score, spent, notes, gap }: TermCell, unit: TermTable['unit']): string {
  const paid = spent[1] > 0 && score !== undefined ? `<small>(${quantity(spent[1], `late ${unit}`)})</small> ` : '';
  return `<span title="${text(gap ?? notes.join(' '))}">${paid}${score ?? ''}</span>`;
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
