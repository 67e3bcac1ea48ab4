/** Goal: `.ci/run` skips no step that has not passed on these files. Method: its programs only note their calls. */
import { execSync, spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { needing } from '#harness/testing/missing-programs';

const { test } = needing('tini (Debian: tini)', spawnSync('tini', ['--version']).status === 0);

const home = mkdtempDisposableSync(join(tmpdir(), 'typekv-ci-'));
afterAll(() => home.remove());
const [checkout, calls] = [join(home.path, 'checkout'), join(home.path, 'calls')];

beforeAll(() => {
  mkdirSync(join(checkout, '.ci'), { recursive: true });
  copyFileSync(join(PROJECT_ROOT, '.ci', 'run'), join(checkout, '.ci', 'run'));
  const program = `#!/bin/bash
    echo "$*" >>${calls}
    if [[ $* = *$FAIL* ]]; then exit 1; fi
    # As Ctrl+C does.
    if [[ $* = *$STOP* ]]; then kill -INT -- -$(($(ps -o sid= $$))) && exec sleep 3600; fi`;
  for (const file of ['npm', 'npx', 'checkout/.ci/windows'])
    writeFileSync(join(home.path, file), program, { mode: 0o700 });
  writeFileSync(join(home.path, 'dpkg-query'), '#!/bin/sh\necho installed', { mode: 0o700 });
  writeFileSync(join(checkout, '.gitignore'), 'reports');
  execSync('git init -q && git add . && git -c user.name=a -c user.email=a commit -qm a', { cwd: checkout });
});

/** The call that contains `FAIL` fails, and the one that contains `STOP` interrupts the run. */
function run(job: string, words: { FAIL?: string; STOP?: string } = {}) {
  writeFileSync(calls, '');
  const env = { PATH: `${home.path}:${process.env['PATH']}`, FAIL: 'nothing', STOP: 'nothing', ...words };
  const { status, stdout } = spawnSync(`setsid --wait bash .ci/run ${job}`, { cwd: checkout, env, shell: true });
  return { status, output: String(stdout), calls: readFileSync(calls, 'utf8').trim().split('\n').sort() };
}

test('all runs each step of the four jobs, except the sample of the mutants', () => {
  const ofJobs = new Set(['', 'product', 'grader', 'windows'].flatMap((job) => run(job).calls));
  const expected = [...ofJobs].filter((call) => !call.includes('--sample')).sort();
  expect(run('all')).toMatchObject({ status: 0, calls: expected });
});

test.each(['lint', 'product'])('if the step %s fails, the others still run, and the end names it', (FAIL) => {
  const { status, calls, output } = run('all', { FAIL });
  expect({ status, calls }).toEqual({ status: 1, calls: run('all').calls });
  expect(output.match(/(?<= s {2}FAILED {2})\w+/g)).toEqual([FAIL]);
});

test('an interrupted run repeats only the steps that have not passed, unless a file has changed', () => {
  const everything = run('grader').calls;
  expect(run('grader', { STOP: '--quick' }).status).toBe(130);
  expect(run('grader')).toMatchObject({ status: 0, calls: everything.filter((call) => !call.startsWith('jest')) });
  run('grader', { STOP: '--quick' });
  writeFileSync(join(checkout, 'new.ts'), '');
  expect(run('grader').calls).toEqual(everything);
});
