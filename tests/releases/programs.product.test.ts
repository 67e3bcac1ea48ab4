/**
 * Goal: the examples of the latest release work unchanged. Method: run each as its page says. The two examples that are
 * plain tests of jest run with the unit tests, and the two client programs run beside today's, in
 * `tests/operations/`.
 */
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { discardFiles, makeTemporaryFolder } from '#server/system/files';
import { CheckoutProgram } from '#tools/release/checkout-program';
import { PROGRAMS, RELEASED_SOLUTION } from '#tools/release/releases';

let home: string;
let typekv: CheckoutProgram;

beforeEach(() => {
  home = makeTemporaryFolder('typekv-programs-');
  typekv = new CheckoutProgram(PROJECT_ROOT, home);
});

afterEach(() => discardFiles(home));

test('the example lab passes its check, and its solution gets all points', async () => {
  cpSync(join(PROGRAMS, 'example-lab'), join(home, 'commit'), { recursive: true });
  writeFileSync(join(home, 'course.yml'), 'timezone: UTC\nlabs: [commit]\nassignments: { a: { parts: [commit] } }\n');
  await typekv.run(['lab', 'check', 'commit', '--no-changes', '--workers', '1']);
  const options = '--course course.yml --solution reference --workers 1'.split(' ');
  expect(await typekv.run(['grade', 'commit', ...options])).toContain('100 of 100 points');
});

test("the example of a student's own simulation passes", async () => {
  const file = 'labs/lab2b/partition.test.ts';
  cpSync(RELEASED_SOLUTION, join(home, 'labs'), { recursive: true });
  cpSync(join(PROGRAMS, 'examples/partition.test.ts'), join(home, file));
  const output = await typekv.run(['grade', '--file', file, '--solution', './labs', '--workers', '1']);
  expect(output).toContain('your tests: pass');
});
