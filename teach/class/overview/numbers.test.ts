/**
 * Goal: the overview's numbers agree with its table.
 * Method: draw random classes, and count the cells of the rendered table as a reader would.
 */
import * as fc from 'fast-check';

import type { ClassResults, SubmissionResult, SubmissionTest } from '#teach/class/results';
import { sampleClass } from '#teach/class/testing/sample-class';

import { overviewPage } from './overview-page';
import { studentPage } from './student-page';

const SYNTAX_ERROR = 'lab1/raw-api.ts does not compile:\nlab1/raw-api.ts:3:7: Unexpected token';
const OUTCOMES = ['pass', 'pass', 'durability', 'not implemented', 'does not load', 'unknown'];
const ben = sampleClass.submissions[1]!;

function submissionOf(outcomes: readonly string[], state: SubmissionResult['state'] = 'graded'): SubmissionResult {
  const results = sampleClass.tests.map(({ id, points }, i): SubmissionTest => {
    const [rule, passed] = [outcomes[i]!, { ...ben.tests[0]!, id, earned: points }];
    if (rule === 'pass') return passed;
    const message = rule === 'does not load' ? SYNTAX_ERROR : 'It went wrong.';
    const failure = { ...ben.tests[1]!.failure!, rule, message };
    return { ...passed, earned: 0, verdict: rule === 'unknown' ? 'unknown' : 'crash', failure };
  });
  const tests = state === 'unreadable' ? [] : results;
  return { ...ben, state, reason: null, tests, earned: tests.reduce((sum, { earned }) => sum + earned, 0) };
}

const submissions = fc
  .tuple(
    fc.array(fc.constantFrom(...OUTCOMES), { minLength: 2, maxLength: 2 }),
    fc.constantFrom<SubmissionResult['state']>('graded', 'graded', 'graded', 'no verdict', 'unreadable'),
  )
  .map(([outcomes, state]) => ({ ...submissionOf(outcomes, state), reason: state === 'graded' ? null : 'A reason.' }));

const pageOf = (rows: ClassResults['submissions']): string =>
  overviewPage({ results: { ...sampleClass, submissions: rows } }, '');

/** Calls `check` with random pages. Each row of the table has the points first, and the tests last. */
async function forAllPages(check: (page: string, table: readonly string[][]) => void): Promise<void> {
  const property = fc.property(fc.array(submissions, { minLength: 1, maxLength: 8 }), (rows) => {
    const page = pageOf(rows);
    const lines = /id="student-table"[^]*?<tbody>\n([^]*?)\n<\/tbody>/.exec(page)![1]!.split('\n');
    const cellsOf = (line: string): string[] =>
      Array.from(line.matchAll(/<td[^>]*>(.*?)<\/td>/g), ([, cell]) => cell!.replace(/<[^>]+>/g, ''));
    check(page, lines.map(cellsOf));
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
}

test('the median is that of the points in the table', async () => {
  await forAllPages((page, table) => {
    let points = table.flatMap(([cell]) => (cell === '' ? [] : Number(cell))).sort((one, other) => one - other);
    while (points.length > 2) points = points.slice(1, -1);
    const median = points.length === 0 ? undefined : String((points[0]! + points.at(-1)!) / 2);
    expect(/median ([\d.]+) of/.exec(page)?.[1]).toBe(median);
  });
});

test('a test is failed by as many students as its column has crosses, and its reasons add up to that', async () => {
  await forAllPages((page, table) => {
    for (const [i, { id }] of sampleClass.tests.entries()) {
      const column = table.map((cells) => cells.at(i - sampleClass.tests.length));
      const count = (mark: string): number => column.filter((cell) => cell === mark).length;
      const found = new RegExp(`(\\d+) of (\\d+) students? fails? <code>${id}<([^]*?)</article>`).exec(page);
      if (count('✗') > 0) expect(page).not.toContain('passes all tests');
      if (found === null) continue;
      const reasons = Array.from(found[3]!.matchAll(/(\d+) student/g), ([, number]) => Number(number));
      const explained = reasons.reduce((sum, number) => sum + number, 0);
      expect([Number(found[1]), Number(found[2]), explained]).toEqual([
        count('✗'),
        count('✗') + count('✓'),
        count('✗'),
      ]);
    }
  });
});

test('each page shows the error of a submission that does not compile once, and whole', () => {
  const broken = submissionOf(['does not load', 'does not load']);
  for (const page of [pageOf([broken, ben]), studentPage(broken, sampleClass)])
    expect(page.match(/does not compile[^<]*/g)).toEqual([SYNTAX_ERROR.slice(SYNTAX_ERROR.indexOf('does'))]);
});
