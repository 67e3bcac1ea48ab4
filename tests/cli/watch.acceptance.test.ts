/**
 * Goal: `next --watch` leads a student through saves and keys, and leaves the terminal as it was.
 * Method: run it in a pseudo-terminal of util-linux's `script`, and with pipes.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { EXIT } from '#cli/exit-codes';
import { WATCH_ENDED } from '#cli/watch-solution';
import { PROJECT_ROOT } from '#grader/root';
import { breakReference, inDelete } from '#grader/run/testing/broken-solution';
import { needing } from '#harness/testing/missing-programs';

import { reader } from './testing/read-output';
import { runTypekv, startTypekv, withoutNpm } from './testing/run-typekv';

const hasScript = spawnSync('script', ['-qc', 'true', '/dev/null']).status === 0;

needing('script of util-linux (Debian: bsdutils)', hasScript).test(
  'in a terminal, it grades each save, answers keys, moves on, and restores the terminal',
  async () => {
    const solution = breakReference({ 'raw-api.ts': (text) => text.replace('length < request', 'length <= request') });
    const [file, bin] = [solution.file('raw-api.ts'), join(solution.folder, 'bin')];
    const wrong = readFileSync(file, 'utf8');
    // No browser must open.
    mkdirSync(bin);
    symlinkSync('/bin/false', join(bin, 'xdg-open'));
    const watch = `next lab1 --watch --test put-then-get --test scan-bounds --solution . --workers 1`;
    const command = `"${process.execPath}" "${join(PROJECT_ROOT, 'typekv')}" ${watch}; echo "code $?"; stty -a`;
    const env = { ...withoutNpm(), TERM: 'xterm', SHELL: '/bin/sh', PATH: `${bin}${delimiter}${process.env['PATH']}` };
    const child = spawn('script', ['-qc', command, '/dev/null'], { cwd: solution.folder, env });
    const until = reader(child);
    try {
      await until(
        /FAILED[^]*lab1, Task 3: scans \(passed: 0 of 1 test\)\n.* step 2 of 2\nh hint .* d debugger .* q quit/,
      );
      child.stdin.write('hh');
      await until(/Hint 2 of \d:/);
      child.stdin.write('o');
      await until(/file:.*scan-bounds.*\.html/);
      child.stdin.write('d');
      await until(/file:.*debug-lab1-scan-bounds.*\.html/);

      // The second save comes during the grade of the first, which would never end by itself.
      writeFileSync(file, `${wrong}\nfor (;;);`);
      await until(/Grading lab1, Task 3/);
      writeFileSync(file, `${wrong}\nconst = ;`);
      expect(await until(/Old result\. lab1\/raw-api\.ts:\d+ does not compile yet/)).not.toContain('endless loop');
      child.stdin.write('m');
      await until(/does not load[^]*Unexpected token/);

      writeFileSync(file, wrong.replace('length <= request', 'length < request'));
      await until(/Done: lab1, Task 3: scans\nTested later: .*\n\nAll tests .* pass\.\n\nr run again {3}q quit/);

      // Half-typed code fails the first task, but its correction completes nothing.
      const right = readFileSync(file, 'utf8');
      writeFileSync(file, `${right}\nconst = ;`);
      await until(/does not compile yet.*\n.*q quit/);
      writeFileSync(file, right);
      expect((await until(/pass\.\n\nr run again/)).split('q quit').at(-1)).not.toContain('Done');
      child.stdin.write('q');
      await until(/\nThe watch has ended.*\ncode 0\n[^]* icanon .* echo /);
    } finally {
      child.kill();
      solution.discard();
    }
  },
);

needing('script of util-linux (Debian: bsdutils)', hasScript).test(
  'in a terminal, it restores a deleted file and a deleted function, and reads keys again after Ctrl-Z and fg',
  async () => {
    const solution = breakReference({ 'raw-api.ts': null });
    const env = { ...withoutNpm(), TERM: 'xterm', SHELL: '/bin/sh' };
    const child = spawn('script', ['-qc', 'bash --norc -i', '/dev/null'], { cwd: solution.folder, env });
    const until = reader(child);
    try {
      const watch = 'next lab1 --watch --test put-then-get --solution . --workers 1';
      child.stdin.write(`"${process.execPath}" "${join(PROJECT_ROOT, 'typekv')}" ${watch}\n`);
      await until(/raw-api\.ts is missing\.[^]*s restore stub/);
      child.stdin.write('s');
      await until(/Write rawPut in [^]*step 1 of 1/);

      writeFileSync(solution.file('raw-api.ts'), '// Mine.\nexport const mine = 1;\n');
      await until(/raw-api\.ts has no rawPut\.[^]*s restore stub/);
      child.stdin.write('s');
      await until(/Write rawPut in [^]*step 1 of 1/);
      expect(readFileSync(solution.file('raw-api.ts'), 'utf8')).toContain('// Mine.\nexport const mine = 1;\n');

      child.stdin.write('\x1a');
      await until(/Stopped/);
      child.stdin.write('fg; echo "code $?"; exit\n');
      await until(/step 1 of 1/);
      child.stdin.write('q');
      await until(/code 0\n/);
    } finally {
      child.kill();
      solution.discard();
    }
  },
);

test('with pipes, it prints plain text without keys, and ends at SIGTERM', async () => {
  const child = startTypekv('next', '--watch', '--workers', '1');
  let output = '';
  child.stdout!.on('data', (chunk: Buffer) => (output += chunk.toString()));
  const closed = once(child, 'close');
  await reader(child)(/Write StandaloneStorage\.constructor in [^]*Waiting for a change/).finally(() => child.kill());
  expect(await closed).toEqual([EXIT.interrupted, null]);
  expect(output).not.toContain('\x1b');
  expect(output).not.toContain('q quit');
  expect(output.trimEnd().split('\n').at(-1)).toBe(WATCH_ENDED);
});

/** The processes that a process has started, and that run a script with this name. */
function childrenOf(pid: number, script: string): string[] {
  return spawnSync('pgrep', ['-P', String(pid), '-f', script], { encoding: 'utf8' })
    .stdout.split('\n')
    .filter(Boolean);
}

const hasPgrep = spawnSync('pgrep', ['-V']).status === 0;

needing('pgrep (Debian: procps)', hasPgrep).test.each(['next', 'grade'])(
  'the workers of %s --watch outlive a save, read the new files, and end with the watch',
  async (command) => {
    const shown = /FAILED[^]*?Waiting for a change/;
    const solution = inDelete("throw new Error('mine');");
    const file = solution.file('raw-api.ts');
    const line = readFileSync(file, 'utf8').split('\n').indexOf("throw new Error('mine');") + 1;
    const options = ['--solution', solution.folder, '--workers', '1'];
    if (command === 'grade') options.push('--no-type-check');
    const child = startTypekv(command, 'lab1', '--watch', '--test', 'lab1/delete', ...options);
    const until = reader(child);
    try {
      const first = await until(shown);
      expect([first.includes(`raw-api.ts:${line}`), first.match(/FAILED/g)!.length]).toEqual([true, 1]);
      const workers = childrenOf(child.pid!, 'worker.ts');
      writeFileSync(file, `\n\n\n${readFileSync(file, 'utf8')}`);
      expect(await until(shown)).toContain(`raw-api.ts:${line + 3}`);
      expect([workers.length, childrenOf(child.pid!, 'worker.ts')]).toEqual([2, workers]);
      child.kill('SIGKILL');
      while (workers.some((pid) => /^[^Z]/.test(spawnSync('ps', ['-o', 'stat=', pid], { encoding: 'utf8' }).stdout)))
        await sleep(50);
    } finally {
      child.kill();
      solution.discard();
    }
  },
);

test("the editor's background task underlines a mistake, and clears the mark after its correction", async () => {
  const { tasks } = JSON.parse(readFileSync(join(PROJECT_ROOT, '.vscode', 'tasks.json'), 'utf8')) as {
    tasks: [{ args: string[]; problemMatcher: { pattern: { regexp: string }; background: Record<string, string> } }];
  };
  const [{ args, problemMatcher }] = tasks;
  const { beginsPattern, endsPattern } = problemMatcher.background;
  const solution = inDelete("throw new Error('mine');");
  const file = solution.file('raw-api.ts');
  const code = readFileSync(file, 'utf8');
  const options = ['--solution', solution.folder, '--workers', '1'];
  const child = startTypekv(...args.slice(1), 'lab1', '--test', 'lab1/delete', ...options);
  const until = reader(child);
  const marks = async (): Promise<string[][]> => {
    const text = await until(new RegExp(`${beginsPattern}[^]*?${endsPattern}`, 'm'));
    return [...text.matchAll(new RegExp(problemMatcher.pattern.regexp, 'gm'))].map((match) => match.slice(1, 4));
  };
  try {
    const line = code.split('\n').indexOf("throw new Error('mine');") + 1;
    expect(await marks()).toEqual([[file, String(line), 'error']]);
    await until(/Waiting for a change/);
    writeFileSync(file, code.replace("throw new Error('mine');", ''));
    expect(await marks()).toEqual([]);
  } finally {
    child.kill();
    solution.discard();
  }
});

test('--more is refused with --watch', async () => {
  const { status, stderr } = await runTypekv('next', '--watch', '--more');
  expect([status, stderr]).toEqual([EXIT.usage, expect.stringContaining('--more has no effect with --watch')]);
});
