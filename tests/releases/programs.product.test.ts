/**
 * Goal: the examples of the latest release work unchanged. Method: run each as its page says. The two examples that are
 * plain tests of jest run in `programs.acceptance.test.ts`, and the two client programs run beside today's, in
 * `tests/operations/`.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { discardFiles, makeTemporaryFolder } from '#server/system/files';
import { CheckoutProgram } from '#tools/release/checkout-program';
import { PROGRAMS } from '#tools/release/releases';

let home: string;
let typekv: CheckoutProgram;

beforeEach(() => {
  home = makeTemporaryFolder('typekv-programs-');
  typekv = new CheckoutProgram(PROJECT_ROOT, home);
});

afterEach(() => discardFiles(home));

test('the example lab passes its check, and its solution gets all points', async () => {
  PROGRAMS.restore(join(home, 'commit'), 'example-lab');
  writeFileSync(join(home, 'course.yml'), 'timezone: UTC\nlabs: [commit]\nassignments: { a: { parts: [commit] } }\n');
  await typekv.run(['lab', 'check', 'commit', '--no-changes', '--workers', '1']);
  const options = '--course course.yml --solution reference --workers 1'.split(' ');
  expect(await typekv.run(['grade', 'commit', ...options])).toContain('100 of 100 points');
});

test("the example of a student's own simulation passes", async () => {
  const file = 'labs/lab2b/partition.test.ts';
  PROGRAMS.restore(join(home, 'labs'), 'solution');
  writeFileSync(join(home, file), PROGRAMS.readText('examples/partition.test.ts'));
  const output = await typekv.run(['grade', '--file', file, '--solution', './labs', '--workers', '1']);
  expect(output).toContain('your tests: pass');
});
