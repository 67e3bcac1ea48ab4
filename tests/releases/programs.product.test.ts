/**
 * Goal: the examples of the latest release work unchanged. Method: run each as its page says. The two examples that are
 * plain tests of jest run with the unit tests, and the client in Python runs in `other-clients.product.test.ts`.
 */
import { execFileSync } from 'node:child_process';
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { freePorts } from '#server/supervisor/free-ports';
import { discardFiles, makeTemporaryFolder } from '#server/system/files';
import { CheckoutProgram } from '#tools/release/checkout-program';
import { PROGRAMS, RELEASED_SOLUTION } from '#tools/release/releases';

let home: string;
let typekv: CheckoutProgram;

beforeEach(() => {
  home = makeTemporaryFolder('typekv-programs-');
  typekv = new CheckoutProgram(PROJECT_ROOT, home);
});

afterEach(async () => {
  await typekv.stop();
  discardFiles(home);
});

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

test('the client program transfers its money on a cluster of the released solution', async () => {
  const settings = ['--solution', RELEASED_SOLUTION, '--base-port', String(await freePorts(3))];
  await typekv.start(['cluster', ...settings], 'Up: store');
  const words = ['-r', join(PROJECT_ROOT, 'harness/typescript/register.js'), join(PROGRAMS, 'examples/transfer.ts')];
  expect(execFileSync(process.execPath, words, { cwd: home, encoding: 'utf8' })).toBe('alice 40\nbob 60\n');
});
