import type { GradedTest, SimulatedTest } from '#grader/catalogue/graded-test';
import { isTactic } from '#harness/simulation/faults/kinds';
import { suiteOf } from '#grader/catalogue/suites';
import { escapeMarkup } from '#harness/story/html/escape';
import { COURSE_PARTS, TYPEKV_PARTS, type Part } from '#kit/parts';

import { cell, htmlTable, numberCell } from './html-table';

/** The graded tests of a part, with the sum of their points. */
export function gradedTestsTable(part: string): string {
  const tests = testsOf(part);
  return htmlTable({
    label: `Graded tests of ${part}`,
    className: 'graded-tests',
    columns: ['Title', 'Points', 'Seeds', 'Faults', 'Property'],
    rows: tests.map(testRow),
    foot: [`<th scope="row">${tests.length} tests</th>`, numberCell(pointsOf(tests)), ...['', '', ''].map(cell)],
  });
}

function describeFaults({ faults, furtherFaults }: SimulatedTest): string {
  if (furtherFaults === undefined) return faults.join(', ');
  const names = new Set(furtherFaults.kinds.map((kind) => (isTactic(kind) ? 'tactics' : kind)));
  return `${faults.join(', ')}; some seeds also ${[...names].join(', ')}`;
}

function testRow(test: GradedTest): string[] {
  const [seeds, faults] = test.kind === 'real' ? ['real', ''] : [String(test.seeds), describeFaults(test)];
  const anchor = escapeMarkup(test.docsAnchor);
  const gate = test.gate === true ? ' (gate)' : '';
  return [
    cell(`${escapeMarkup(test.title)}<br><code>${escapeMarkup(test.id.split('/')[1]!)}</code>${gate}`),
    numberCell(test.points),
    numberCell(seeds),
    cell(faults),
    cell(`<a href="#${anchor}">${anchor}</a>`),
  ];
}

/**
 * A table of the course's parts with their points. With the argument `optional`, it lists the optional parts instead.
 * Its links are relative to `docs/`.
 */
export function partsTable([kind]: readonly string[]): string {
  const parts = kind === 'optional' ? TYPEKV_PARTS.filter((part) => part.optional === true) : COURSE_PARTS;
  return htmlTable({
    label: kind === 'optional' ? 'Optional parts' : 'Parts',
    columns: ['Part', 'Title', 'Tests', 'Points'],
    rows: parts.map(partRow),
  });
}

function partRow({ name, title, page }: Part): string[] {
  const tests = testsOf(name);
  return [
    cell(`<a href="${page}.html">${escapeMarkup(name)}</a>`),
    cell(escapeMarkup(title)),
    numberCell(tests.length),
    numberCell(pointsOf(tests)),
  ];
}

/** The fields of a part's tests that the playground's tasks need. */
export function listTests(part: string): readonly Pick<GradedTest, 'id' | 'title' | 'kind'>[] {
  return testsOf(part).map(({ id, title, kind }) => ({ id, title, kind }));
}

/** Loads a suite only when a table needs it, because `parts --check` imports this file while one may be missing. */
function testsOf(part: string): readonly GradedTest[] {
  const suite = TYPEKV_PARTS.filter(({ name }) => name === part).flatMap(({ folder }) => suiteOf(folder));
  return suite.filter((test) => test.part === part);
}

function pointsOf(tests: readonly GradedTest[]): number {
  return tests.reduce((sum, { points }) => sum + points, 0);
}
