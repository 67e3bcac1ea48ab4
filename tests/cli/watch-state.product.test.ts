/**
 * Goal: a watch says when it has ended, when a save has broken an earlier task, and what a finished part costs.
 * Method: run it with pipes, and send it saves and signals.
 */
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { EXIT } from '#cli/exit-codes';
import { WATCH_ENDED } from '#cli/watch-solution';
import { inDelete, withReplacements } from '#grader/run/testing/broken-solution';

import { reader } from './testing/read-output';
import { startTypekv } from './testing/run-typekv';

test.each(['SIGINT', 'SIGHUP'] as const)('grade --watch says that it has ended at %s', async (signal) => {
  const child = startTypekv('grade', 'lab1', '--watch', '--test', 'lab1/delete', '--no-type-check', '--workers', '1');
  const [until, closed] = [reader(child), once(child, 'close')];
  await until(/Waiting for a change.*\n/).finally(() => child.kill(signal));
  expect(await closed).toEqual([EXIT.interrupted, null]);
  expect(await until(/.*\n/)).toBe(`${WATCH_ENDED}\n`);
});

test('a save that breaks an earlier task leads back to it, and the end of the watch clears its mark', async () => {
  const solution = inDelete("throw new Error('mine');");
  const file = solution.file('raw-api.ts');
  const options = ['--test', 'scan-bounds', '--test', 'lab1/delete', '--solution', solution.folder, '--workers', '1'];
  const child = startTypekv('next', 'lab1', '--watch', '--problems', ...options);
  const until = reader(child);
  try {
    await until(/FAILED {2}lab1\/delete[^]*Waiting for a change/);
    writeFileSync(file, readFileSync(file, 'utf8').replace('length < request', 'length <= request'));
    expect(await until(/Waiting for a change/)).toMatch(/FAILED {2}lab1\/scan-bounds[^]*An earlier task fails now/);
    child.kill();
    await until(/problems begin\nTypeKV: problems end\nThe watch has ended/);
  } finally {
    child.kill();
    solution.discard();
  }
});

test.each(['next', 'grade'])('%s --watch reports the correction of one of two mistakes', async (command) => {
  const [role, vote] = ["state.role = 'candidate';", 'state.vote = state.config.id;'];
  const solution = withReplacements([role, vote].map((line) => ['lab2a/election.ts', line, `// ${line}`]));
  const file = solution.file('../lab2a/election.ts');
  const options = ['--test', 'one-vote', '--solution', solution.folder, '--workers', '1'];
  const child = startTypekv(command, 'lab2aa', '--watch', ...options);
  const until = reader(child);
  try {
    expect(await until(/Waiting for a change/)).not.toContain('Progress:');
    writeFileSync(file, readFileSync(file, 'utf8').replace(`// ${role}`, role));
    expect(await until(/Waiting for a change/)).toContain('Progress: becomeCandidate');
  } finally {
    child.kill();
    solution.discard();
  }
});

test.each(['next', 'grade'])('%s --watch names the test of an endless loop, and later its line', async (command) => {
  const solution = inDelete('while (request.key.length >= 0);');
  const options = ['--test', 'lab1/delete', '--solution', solution.folder, '--workers', '1'];
  const child = startTypekv(command, 'lab1', '--watch', ...options);
  try {
    const output = await reader(child)(/Waiting for a change/);
    expect(output).toMatch(/Still running: lab1\/delete[^]*FAILED[^]*raw-api\.ts:\d+/);
  } finally {
    child.kill();
    solution.discard();
  }
});

test('the save that finishes a part gets its advice about costs, after its result', async () => {
  const solution = withReplacements([
    ['lab4b/commit.ts', 'update(startVersion, keys,', 'update(startVersion, [new Uint8Array(0), ...keys],'],
  ]);
  const file = join(solution.folder, 'lab4b/commit.ts');
  const wasteful = readFileSync(file, 'utf8');
  writeFileSync(file, wasteful.replace('update(startVersion,', 'update(startVersion + 1,'));
  const child = startTypekv('next', 'lab4b', '--watch', '--solution', solution.folder, '--workers', '1');
  const until = reader(child);
  try {
    expect(await until(/FAILED[^]*Waiting for a change/)).not.toContain('passes, but');
    writeFileSync(file, wasteful);
    expect(await until(/Waiting for a change/)).toMatch(
      /Done: lab4b[^]*lab4b passes, but kvCommit makes requests wait/,
    );
  } finally {
    child.kill();
    solution.discard();
  }
});
