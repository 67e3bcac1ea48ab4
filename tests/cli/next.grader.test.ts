/** Goal: `next` shows the most basic test that fails, and a grade shows how it differs from the best grade so far. */
import { copyFileSync, cpSync, readFileSync, readdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { EXIT } from '#cli/exit-codes';
import { PROJECT_ROOT } from '#grader/root';
import { breakReference } from '#grader/run/testing/broken-solution';
import { folderForTest } from '#harness/testing/fixtures';

import { callTypekv } from './testing/call-typekv';
import type { Ended } from './testing/run-typekv';

const typekv = (...words: string[]): Promise<Ended> => callTypekv(...words, '--workers', '1');

// Under CI, results are not cached, and these tests need the cache.
delete process.env['CI'];

test('untouched stubs: next names the first function to write, with file and line', async () => {
  const { status, stdout } = await typekv('next');
  expect(status).toBe(EXIT.pointsLost);
  expect(stdout).toMatch(/^Write StandaloneStorage\.constructor in labs\/lab1\/standalone-storage\.ts:\d+\.\n/);
  expect(stdout).toMatch(/Read: "Task 1: the storage", docs\/lab1\.md#task-1-the-storage\n {2}[^]*standalone-storage/);
  expect(stdout).toContain('Run it: npx typekv grade lab1 --test reader-is-a-snapshot\n');
  const more = await typekv('next', '--more');
  expect(more.status).toBe(EXIT.pointsLost);
  expect(more.stdout).toMatch(/\nHint \d of \d:\n/);
});

test('next shows the first failing test, also from a grade, and a second grade shows the difference', async () => {
  const solution = breakReference({
    'raw-api.ts': (text) => text.replace('pairs.length < request.limit', 'pairs.length <= request.limit'),
  });
  const words = ['lab1', '--solution', solution.folder];
  const grade = ['grade', ...words, '--no-type-check'];
  try {
    // A failure shows the first hint, so its command gives the second, also if `next` has not run before.
    const more = await typekv('next', 'lab1', '--test', 'scan-bounds', '--more', '--solution', solution.folder);
    expect(more.stdout).toMatch(/\nHint 2 of \d:\n {2}A snapshot of the engine /);
    const first = await typekv('next', ...words);
    expect(first.stdout).toMatch(/^Next test: .*\(lab1\/scan-bounds, 4 points\)/s);
    expect(first.stderr).toBe('Grading lab1 …\n');

    const graded = await typekv(...grade, '--report', join(solution.folder, 'reports'));
    expect(readdirSync(join(solution.folder, 'reports'))).not.toEqual([]);
    expect(graded.stdout).not.toContain('best grade');
    // The first failure that a grade lists is the test that `next` names.
    expect(/^FAILED .*?(\S+), seed /ms.exec(graded.stdout)?.[1]).toBe('lab1/scan-bounds');
    const [second, seed] = [await typekv('next', ...words), await typekv(...grade, '--test', 'delete', '--seed', '1')];
    expect(second).toEqual({ ...first, stderr: '' });
    expect(seed.stdout).not.toContain('best grade');

    copyFileSync(join(PROJECT_ROOT, 'reference', 'lab1', 'raw-api.ts'), solution.file('raw-api.ts'));
    const corrected = await typekv(...grade);
    expect(readdirSync(join(solution.folder, 'reports'))).toEqual([]);
    expect(corrected.stdout).toMatch(
      /Compared with your best grade:\n {2}lab1: \d+ points gained; now pass: binary-data, /,
    );
    const again = (await typekv(...grade)).stdout;
    expect(again).toContain('The same tests pass as in your best grade.\n');
    expect(again).toMatch(/lab1\/delete +│ +3\/3 +│remembered/);
    expect((await typekv(...grade, '--test', 'delete', '--fresh')).stdout).toMatch(/lab1\/delete +│ +3\/3 +│pass/);

    const done = await typekv('next', ...words);
    expect(done).toEqual({
      status: EXIT.pass,
      // The command still has to grade, because the result of the test on real sockets is never cached.
      stderr: 'Grading lab1 …\n',
      stdout:
        'All tests of lab1 pass.\nThe next part is lab2aa, Raft: leader election.\n' +
        `Read: docs/lab2aa.md\nNext: npx typekv next lab2aa --solution ${solution.folder}\n`,
    });
    expect(again.split('\n\n').at(-1)).toBe(done.stdout.replace(/.*\n/, ''));
  } finally {
    solution.discard();
  }
});

test('next stays at the first task that fails, also if a later task has a more basic failure', async () => {
  const solution = breakReference({
    'raw-api.ts': (text) =>
      text
        .replace('pairs.length < request.limit', '[10, 9].sort()[2]!.toFixed()')
        .replace('notFound: true', 'notFound: request.key.length > 0 || request.cf === "none"'),
  });
  try {
    const { stdout } = await typekv('next', 'lab1', '--solution', solution.folder);
    expect(stdout).toMatch(/^1 slip of JavaScript [^]*\nNext test: [^]*\(lab1\/scan-/);
  } finally {
    solution.discard();
  }
});

test('after each of the first two files of lab2b, next shows a passing test, and then the next function', async () => {
  const folder = folderForTest();
  cpSync(join(PROJECT_ROOT, 'reference'), folder, { recursive: true });
  cpSync(join(PROJECT_ROOT, 'labs', 'lab2b'), join(folder, 'lab2b'), { recursive: true });
  const next = async (): Promise<string> => (await typekv('next', 'lab2b', '--solution', folder)).stdout;
  expect(await next()).toMatch(/^Write persistReady in [^]*\(lab2b\/persist-ready, 0 points\)/);
  const file = join('lab2b', 'peer-storage.ts');
  copyFileSync(join(PROJECT_ROOT, 'reference', file), join(folder, file));
  expect(await next()).toMatch(
    /^Done: lab2b, Task 1: persisting the log \(1 test passes\)\nTested later: [^]*?\n\nWrite applyCommitted in /,
  );
  copyFileSync(join(PROJECT_ROOT, 'reference', 'lab2b', 'apply.ts'), join(folder, 'lab2b', 'apply.ts'));
  expect(await next()).toMatch(
    /^Done: lab2b, Task 2: .* \(1 test passes\)\nTested later: [^]*?\n\nWrite handleReadies in /,
  );
});

test('next does not ask for a function that only an early check calls, if the following task passes', async () => {
  const folder = folderForTest();
  cpSync(join(PROJECT_ROOT, 'reference'), folder, { recursive: true });
  const [storage, caller] = [join(folder, 'lab2b', 'peer-storage.ts'), join(folder, 'lab2b', 'handle-readies.ts')];
  renameSync(storage, join(folder, 'lab2b', 'my-storage.ts'));
  copyFileSync(join(PROJECT_ROOT, 'labs', 'lab2b', 'peer-storage.ts'), storage);
  // The search ends at this stub of the last task, and so skips the long tests.
  copyFileSync(join(PROJECT_ROOT, 'labs', 'lab2b', 'propose.ts'), join(folder, 'lab2b', 'propose.ts'));
  writeFileSync(caller, readFileSync(caller, 'utf8').replace('./peer-storage', './my-storage'));
  const next = async (...words: string[]): Promise<string> =>
    (await typekv('next', 'lab2b', '--solution', folder, ...words)).stdout;
  expect(await next()).toMatch(/^Write proposeCommand in /m);
  expect(await next('--test', 'persist-ready', '--test', 'log-on-disk')).toMatch(/^Write persistReady in /m);
});

test('with assumed parts, next names a function of the part itself, and its commands assume them too', async () => {
  const { stdout } = await typekv('next', 'lab4b', '--assume', 'lab4a');
  expect(stdout).toMatch(/^Write \w+ in labs\/lab4b\//);
  expect(stdout).toMatch(
    new RegExp(
      /Run it: npx typekv grade lab4b --test \S+ --assume lab4a\n/.source +
        /Next hint: npx typekv next lab4b --test \S+ --more --assume lab4a\n/.source,
    ),
  );
  expect((await typekv('next', 'lab4a', '--assume', 'lab4')).stderr).toBe(
    '--assume lab4: no part is left to work on.\n',
  );
});

test('a grade of untouched stubs says that the part is not started, and ends with one command', async () => {
  const { status, stdout } = await typekv('grade', 'lab2b', '--no-type-check');
  expect(stdout).toMatch(/^lab2b is not started\. [^]*--assume lab1,lab2a\nNext: npx typekv next lab1\n$/m);
  expect([status, /crash|failed/i.test(stdout)]).toEqual([EXIT.pointsLost, false]);
  // `next` sends the student to the same place.
  expect(await typekv('next', 'lab2b')).toMatchObject({ status, stdout: stdout.split('\n\n').at(-1)! });
});

test('a grade that meets the stubs of an earlier part names --assume, and no other grade does', async () => {
  const words = ['grade', 'lab4b', '--test', 'get-versions', '--no-type-check'];
  expect((await typekv(...words)).stdout).not.toContain('The tests also need');
  const { stdout } = await typekv('grade', 'lab2b', '--test', 'everything', '--seeds', '1', '--no-type-check');
  expect(stdout).toMatch(/The tests also need lab1, an earlier part\.[^]*--assume/);
});
