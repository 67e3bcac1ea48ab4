import { linkSync, mkdirSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { folderForTest } from '#harness/testing/fixtures';
import { writeFiles } from '#server/system/files';

import { REPLACED, RunningCode } from './running-code';

const FILES = new Map([
  ['package.json', JSON.stringify({ imports: { '#kit/*': './kit/*.ts', '#labs/*': './reference/*.ts' } })],
  ['kit/raft/log.ts', 'old'],
  ['reference/lab1/api.ts', 'old'],
]);

let project: string;
let root: string;
let code: RunningCode;

function install(folder: string): void {
  const link = join(project, 'node_modules', 'typekv');
  writeFiles(folder, FILES);
  rmSync(link, { force: true, recursive: true });
  symlinkSync(folder, link, 'junction');
}

function write(name: string, text: string): void {
  writeFiles(root, new Map([[name, text]]));
}

beforeEach(async () => {
  project = folderForTest();
  root = join(project, 'first');
  mkdirSync(join(project, 'node_modules'));
  install(root);
  code = new RunningCode(root, [join(project, 'labs')]);
  // The clock of a file system is coarse.
  await sleep(20);
});

test('a new package with the same code is a replacement', () => {
  renameSync(root, `${root}-away`);
  writeFiles(root, FILES);
  code.abortIfReplaced();
  expect(code.signal.aborted).toBe(true);
});

test('a link to another package is a replacement', () => {
  install(join(project, 'second'));
  code.abortIfReplaced();
  expect(code.signal.aborted).toBe(true);
});

test('a package that was missing counts as replaced when it is back', () => {
  renameSync(root, `${root}-away`);
  code.abortIfReplaced();
  expect(code.signal.aborted).toBe(true);
  renameSync(`${root}-away`, root);
  code.abortIfReplaced();
  expect(code.signal.aborted).toBe(true);
});

test('the fast check finds a file that git has replaced', () => {
  rmSync(join(root, 'kit/raft/log.ts'));
  write('kit/raft/log.ts', 'new');
  code.abortIfReplaced();
  expect(code.signal.aborted).toBe(true);
});

test('the complete check finds a file that was overwritten', () => {
  write('kit/raft/log.ts', 'new');
  expect(() => code.throwIfReplaced()).toThrow(REPLACED);
});

test('solutions, caches, hard links and saves without a change replace nothing', () => {
  for (const name of ['reference/lab1/api.ts', 'labs/lab1/api.ts', '.cache/a.js', 'kit/raft/.DS_Store'])
    write(name, 'new');
  write('kit/raft/log.ts', 'old');
  linkSync(join(root, 'package.json'), join(project, 'shared.json'));
  expect(() => code.throwIfReplaced()).not.toThrow();
});

test('a pull that names another edition ends the command, and asks for the installation', () => {
  const naming = (edition: string): string => JSON.stringify({ dependencies: { typekv: `file:.typekv/${edition}` } });
  const clone = join(project, 'clone');
  writeFiles(join(clone, 'node_modules/typekv'), FILES);
  for (const file of ['package.json', 'node_modules/.package-lock.json'])
    writeFiles(clone, new Map([[file, naming('typekv-1.tgz')]]));
  const running = new RunningCode(join(clone, 'node_modules/typekv'));
  running.poll();
  expect(running.signal.aborted).toBe(false);
  writeFiles(clone, new Map([['package.json', naming('typekv-2.tgz')]]));
  running.poll();
  expect(running.signal.aborted).toBe(true);
  expect(() => running.throwIfReplaced()).toThrow('npm install');
});
