import type { TestResult } from '#grader/run/results';
import { failureView } from '#harness/report/failure-view';
import { folderForTest } from '#harness/testing/fixtures';

import { printHint } from './print-hint';
import type { NextTest } from './print-next';
import { ShownHints } from './shown-hints';

const HINTS = ['Which one?', 'A list.', 'Sort it.'];
const TEST = { id: 'lab1/scan-bounds', name: 'A scan is sorted' } as TestResult;
const NEXT: NextTest = {
  test: TEST,
  view: failureView({ title: TEST.name, verdict: 'violation', property: 'scan', message: 'It is not sorted.' }),
  docs: 'docs/lab1.md#scans',
  toOpen: 'docs/lab1.md#scans',
  section: undefined,
  stub: undefined,
  hints: HINTS,
  command: "npx typekv grade lab1 --test scan-bounds --solution '../my code'",
  moreCommand: "npx typekv next lab1 --test scan-bounds --more --solution '../my code'",
  columns: 80,
};

test('a hint names the command for the next one, with the same solution', () => {
  const next = "Next hint: npx typekv next lab1 --test scan-bounds --more --solution '../my code'";
  expect(printHint(NEXT, 2)).toBe(`A scan is sorted  (lab1/scan-bounds)\n\nHint 2 of 3:\n  A list.\n\n${next}\n`);
  expect(printHint(NEXT, 3)).toContain(
    'Hint 3 of 3:\n  Sort it.\n\nThis is the last hint.\nRead: docs/lab1.md#scans\n',
  );
});

test('the hints of a test are counted until it fails for another reason', () => {
  const folder = folderForTest();
  const solution = { name: folder, folder };
  new ShownHints(solution, TEST.id, HINTS).save(2);
  new ShownHints(solution, TEST.id, HINTS).save(1);
  expect(new ShownHints(solution, TEST.id, HINTS).count).toBe(2);
  expect(new ShownHints(solution, TEST.id, ['Why?']).count).toBe(0);
});
