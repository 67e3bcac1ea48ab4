/** Goal: no name that an author or a student has chosen sends commands to the terminal. */
import { printRun } from '#grader/output/print-run';
import type { TestRun } from '#grader/run/test-run';
import { sectionsOf } from '#grader/next/outline';
import { visibleTexts } from '#kit/visible-text';

import { printHint } from './print-hint';
import { type NextTest, printDone } from './print-next';

const NAME = 'a\u001b[2J\u009bb';

const run = {
  test: { id: 'vote/ask' },
  summary: () => ({ events: 1, virtualSeconds: 1, traceHash: '0' }),
  output: { lines: [{ at: 0, actor: NAME, line: 'up' }], omitted: 0 },
} as unknown as TestRun;

const next = { test: { id: 'vote/ask', name: NAME }, toOpen: 'lab.md', hints: ['Why?'], columns: 80 };

test.each([
  ['a node in the output of a run', () => printRun(run)],
  ['a test above its hint', () => printHint(next as unknown as NextTest, 1)],
  ['a finished task', () => printDone(NAME, 1, 80)],
  ['a heading of a page', () => sectionsOf(`# ${NAME}`)[0]!.text],
  ['a field of a state', () => Object.keys(visibleTexts({ [NAME]: 1 })).join()],
])('control characters are replaced in the name of %s', (_, print) => {
  expect(print()).toContain('a�[2J�b');
});
