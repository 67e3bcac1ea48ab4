/**
 * Goal: the sandbox shows Node's own files and no solutions, and a command without a sandbox says so or refuses.
 * Method: fake the processes that `findSandbox` starts, and read the arguments for bubblewrap.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { makeTemporaryFolder, removeFolder } from '#server/system/files';
import type { System } from '#server/system/system';
import { PROJECT_ROOT } from '#grader/root';

import { chooseSandbox, findSandbox } from './sandbox';

jest.mock('node:child_process', () => ({ ...jest.requireActual<object>('node:child_process'), spawnSync: jest.fn() }));

const LINUX = { whyNot: () => undefined } as unknown as System;

test('the sandbox shows the program and the libraries of Node, but not their folders, and no solution', () => {
  const home = makeTemporaryFolder('typekv-home-');
  const [node, library] = [join(home, 'bin', 'node'), join(home, 'lib', 'libnode.so')];
  for (const file of [node, library]) {
    mkdirSync(join(file, '..'));
    writeFileSync(file, '');
  }
  jest.replaceProperty(process, 'execPath', node);
  const stdout = `linux-vdso.so.1\n${home}/bin/../lib/libnode.so\n`;
  jest.mocked(spawnSync).mockReturnValue({ status: 0, stdout } as ReturnType<typeof spawnSync>);
  const words = findSandbox(LINUX).sandbox!.wrap('job', []);
  removeFolder(home);
  const shown = words.filter((_, i) => words[i - 2] === '--ro-bind');
  expect(shown.filter((path) => path.startsWith(home))).toEqual([node, library]);
  expect(shown).toContain(join(PROJECT_ROOT, 'labs'));
  const solutions = ['reference', 'tests/releases/programs.tar.gz', '.cache/solution-code'];
  const hidden = ['/usr/local', '/usr/src', ...solutions.map((path) => join(PROJECT_ROOT, path))];
  expect(hidden.filter((path) => shown.some((folder) => join(path, '/').startsWith(join(folder, '/'))))).toEqual([]);
});

test('without a sandbox, jobs are refused with advice, unless the option allows them', () => {
  const found = { problem: 'bubblewrap is not installed.', advice: ['Install it.'] };
  const warn = jest.fn();
  expect(chooseSandbox({}, warn, found).refusal?.message).toMatch(/installed.\nInstall it.\n.* add --allow-no-sandbox/);
  expect(chooseSandbox({ requireSandbox: true }, warn, found).refusal?.message).toContain('replace --require-sandbox');
  expect(chooseSandbox({ allowNoSandbox: true }, warn, found)).toEqual({});
  expect(warn.mock.calls).toEqual([[expect.stringContaining('continues without a sandbox')]]);
});

test('a machine that has the sandbox uses it, even with --allow-no-sandbox', () => {
  const sandbox = { wrap: () => [] };
  expect(chooseSandbox({ allowNoSandbox: true }, jest.fn(), { sandbox })).toEqual({ sandbox });
});
