import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

import { EDITION } from '#grader/catalogue/course';
import { select } from '#grader/run/plan/plan';
import { folderForTest, writeBelow } from '#harness/testing/fixtures';
import { readHandIn } from '#teach/hand-in/read-hand-in';

import { API } from './downloads/testing/downloads';
import { readClass } from './read-class';

let folder: string;
beforeEach(() => (folder = folderForTest()));

const options = { selection: select({ parts: ['lab1'], seedBase: 1 }, EDITION) };

const write = (path: string, text: string): void => writeBelow(folder, { [path]: text });

function git(repository: string, ...words: readonly string[]): string {
  const author = ['-c', 'user.name=Test', '-c', 'user.email=test@example.com'];
  return execFileSync('git', [...author, ...words], { cwd: join(folder, repository), encoding: 'utf8' }).trim();
}

/** @returns the id of the commit */
function commit(repository: string, text: string): string {
  write(`${repository}/${API}`, text);
  for (const words of [
    ['init', '-q'],
    ['add', '.'],
    ['commit', '-qm', 'Work'],
  ])
    git(repository, ...words);
  return git(repository, 'rev-parse', 'HEAD');
}

const addressOf = (repository: string): string => pathToFileURL(join(folder, repository)).href;

test('two repositories with one name have rows with their owners and their commits', async () => {
  const commits = [commit('ada/my-kv', '// Ada'), commit('ben/my-kv', '// Ben')];
  const { submissions } = await readClass([addressOf('ada/my-kv'), addressOf('ben/my-kv')], options);
  expect(submissions).toMatchObject([
    { key: 'ada-my-kv', name: 'ada/my-kv', repository: { commit: commits[0] } },
    { key: 'ben-my-kv', name: 'ben/my-kv', repository: { commit: commits[1] } },
  ]);
});

test('the branch of a link takes the place of the default branch', async () => {
  const first = commit('kv', '// first');
  git('kv', 'branch', 'lab1');
  commit('kv', '// second');
  const item = { kind: 'repository', address: addressOf('kv'), isFromStudent: false, source: 'kv' } as const;
  expect(
    (await readHandIn([{ ...item, branch: 'lab1' }], { course: EDITION, parts: ['lab1'] })).repository?.commit,
  ).toBe(first);
});

test('an attempt of which the download lacks a file has no files to grade', async () => {
  const start = 'Lab 1_ada_attempt_2026-10-01-12-00-00';
  const listed = ['raw-api.ts', 'standalone-storage.ts'].map(
    (name) => `\tOriginal: ${name}\n\tName: ${start}_${name}\n`,
  );
  write(`${start}.txt`, `Name: Ada (ada)\n\nFiles:\n${listed.join('\n')}`);
  write(`${start}_raw-api.ts`, '// Ada');
  const [ada] = (await readClass([folder], options)).submissions;
  expect(ada!.problem).toEqual({ state: 'unreadable', reason: expect.stringContaining('The download lacks files') });
  expect(ada!.files.size).toBe(0);
});
