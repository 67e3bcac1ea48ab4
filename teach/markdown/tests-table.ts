import type { GradedTest, SimulatedTest } from '#grader/catalogue/graded-test';
import { escapeMarkup } from '#harness/report/story/html/escape';
import { type FaultKind, descriptionOf, isTactic } from '#harness/simulation/faults/kinds';

import { cell, htmlTable, numberCell } from './html-table';

export interface TestsTableOptions {
  /** The anchor of the page's title. If all tests have it as their section, the table has no such column. */
  readonly top?: string;
  /** The file in which a test is defined. Default: the table names no files. */
  readonly fileOf?: (test: GradedTest) => string;
}

/** The graded tests of a part, with the sum of their points. */
export function testsTable(part: string, tests: readonly GradedTest[], { top, fileOf }: TestsTableOptions): string {
  const shown = <Cell>(row: Cell[]): Cell[] =>
    tests.every(({ docsAnchor }) => docsAnchor === top) ? row.slice(0, -1) : row;
  return htmlTable({
    label: `Graded tests of ${part}`,
    className: 'graded-tests',
    columns: shown(['Title', 'Points', 'Seeds', 'Faults', 'Property']),
    rows: tests.map((test) => shown(testRow(test, fileOf?.(test)))),
    foot: shown([`<th scope="row">${tests.length} tests</th>`, numberCell(pointsOf(tests)), ...['', '', ''].map(cell)]),
  });
}

/** The name that reports use, too. */
function faultName(kind: FaultKind): string {
  return descriptionOf(kind).name ?? kind;
}

function describeFaults({ faults, furtherFaults }: SimulatedTest): string {
  const always = faults.map(faultName).join(', ');
  if (furtherFaults === undefined) return always;
  const names = new Set(furtherFaults.kinds.map((kind) => (isTactic(kind) ? 'tactics' : faultName(kind))));
  return `${always}; some seeds also ${[...names].join(', ')}`;
}

function testRow(test: GradedTest, file: string | undefined): string[] {
  const [seeds, faults] = test.kind === 'real' ? ['real', ''] : [String(test.seeds), describeFaults(test)];
  const anchor = escapeMarkup(test.docsAnchor.normalize('NFC'));
  const gate = test.gate === true ? ' (gate)' : '';
  const where = file === undefined ? '' : ` in <code>${escapeMarkup(file)}</code>`;
  return [
    cell(`${escapeMarkup(test.title)}<br><code>${escapeMarkup(test.id.split('/')[1]!)}</code>${gate}${where}`),
    numberCell(test.points),
    numberCell(seeds),
    cell(faults),
    cell(`<a href="#${anchor}">${anchor}</a>`),
  ];
}

export function pointsOf(tests: readonly GradedTest[]): number {
  return tests.reduce((sum, { points }) => sum + points, 0);
}
