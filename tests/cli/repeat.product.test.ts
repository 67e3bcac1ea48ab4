/**
 * Goal: `repeat` shows a stored failure as the student sees it, and runs their code only in the sandbox.
 * Method: grade one failing student. A script named `bwrap` in front of the real one records what the sandbox runs.
 */
import { execFileSync, spawn } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';

import { EXIT } from '#cli/exit-codes';
import { PROJECT_ROOT } from '#grader/root';
import { makeTemporaryFolder, removeFolder } from '#server/system/files';

import { writeUnsyncedLab1 } from '../pages/reader-work';
import { callTypekvIn } from './testing/call-typekv';
import { type Ended, ended, withoutNpm } from './testing/run-typekv';

const home = makeTemporaryFolder('typekv-repeat-');
const ADA = 'grades/submissions/ada';
const REPORT = 'reports/lab1-acknowledged-survives-crash-500';
const read = (name: string): string => readFileSync(join(home, name), 'utf8');

function typekv(line: string, PATH = process.env['PATH']): Promise<Ended> {
  const words = [join(PROJECT_ROOT, 'typekv'), ...line.split(' ')];
  return ended(spawn(process.execPath, words, { cwd: home, env: { ...withoutNpm(), PATH } }));
}

/** @returns a PATH whose `bwrap` runs these lines of a shell before the real one */
function withBubblewrap(lines: string): string {
  const real = execFileSync('sh', ['-c', 'command -v bwrap'], { encoding: 'utf8' }).trim();
  writeFileSync(join(home, 'bin', 'bwrap'), `#!/bin/sh\n${lines}\nexec ${real} "$@"\n`, { mode: 0o755 });
  return [join(home, 'bin'), process.env['PATH']].join(delimiter);
}

beforeAll(async () => {
  for (const name of ['bin', 'empty']) mkdirSync(join(home, name));
  writeUnsyncedLab1(join(home, 'ada'));
  await typekv('class ada --parts lab1 --test acknowledged-survives-crash --seed-base 500 --seeds 1 --out grades');
  // The run of an answer key has the code and a replay file.
  cpSync(join(home, ADA, 'labs'), join(home, 'run'), { recursive: true });
  cpSync(join(home, ADA, `${REPORT}.replay.json`), join(home, 'run', 'run.json'));
});
afterAll(() => removeFolder(home));

test("a failure is repeated with the stored seeds, and its report is the student's", async () => {
  const { status, stdout } = await typekv(`repeat ${ADA}`);
  expect(status).toBe(EXIT.pointsLost);
  expect(stdout).toMatch(/seed 500[^]*This line made the write without sync[^]*has the same verdicts/);
  expect(read(`${REPORT}.txt`)).toBe(read(`${ADA}/${REPORT}.txt`));
});

test.each([ADA, 'run'])('the code of %s runs in the sandbox, even with --allow-no-sandbox', async (folder) => {
  const recording = withBubblewrap(`echo "$@" > '${home}/last-call'`);
  expect((await typekv(`repeat ${folder} --allow-no-sandbox`, recording)).stdout).toContain('violation: durability');
  expect(read('last-call')).toMatch(/^--unshare-all .* -- .*grade-program\.ts/);
});

test('if the sandbox does not start the job, the code runs nowhere else', async () => {
  const failing = withBubblewrap('case "$*" in *grade-program*) exit 1;; esac');
  expect(await typekv(`repeat ${ADA}`, failing)).toMatchObject({ status: EXIT.internalError, stdout: '' });
});

test.each([ADA, 'run'])('without a sandbox, %s is refused, and nothing is written', async (folder) => {
  removeFolder(join(home, 'reports'));
  const { status, stderr } = await typekv(`repeat ${folder}`, join(home, 'empty'));
  expect([status, existsSync(join(home, 'reports'))]).toEqual([EXIT.usage, false]);
  expect(stderr).toMatch(/needs a sandbox[^]*--allow-no-sandbox/);
});

test('--allow-no-sandbox runs corrected code without one, and the changed verdict is named', async () => {
  cpSync(join(home, 'grades'), join(home, 'copy'), { recursive: true });
  cpSync(join(PROJECT_ROOT, 'reference', 'lab1'), join(home, 'copy/submissions/ada/labs/lab1'), { recursive: true });
  const { status, stdout } = await typekv('repeat copy/submissions/ada --allow-no-sandbox', join(home, 'empty'));
  expect(status).toBe(EXIT.pass);
  expect(stdout).toMatch(/without a sandbox[^]*another verdict for lab1\/acknowledged-survives-crash/);
});

test.each([
  ['grades', "grades is neither a student's folder"],
  [`${ADA} --test misspelt`, "No test matches 'misspelt'"],
  [`${ADA} --assume lab1`, '--assume has no effect'],
  [`${ADA} --course course.yml`, '--course has no effect'],
  ['run --test delete', '--test has no effect'],
])('repeat %s is refused with its cause', async (line, cause) => {
  const { status, stderr } = await callTypekvIn(home, 'repeat', ...line.split(' '));
  expect([status, stderr]).toEqual([EXIT.usage, expect.stringContaining(cause)]);
});
