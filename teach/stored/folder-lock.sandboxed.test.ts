/** Goal: on a drive without locks, a running command stays visible. Method: the parent process plays the other one. */
import { readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';

import { makeTemporaryFolder, removeFile, removeFolder } from '#server/system/files';

import { LOCK_FOLDER, withFolderLock } from './folder-lock';
import { writeWhole } from './stored-files';

jest.mock('#server/leveldb/process-lock', () => ({ takeLock: () => Promise.reject(new Error('No locks available')) }));
jest.mock('#cli/print');

let out: string;
beforeEach(() => (out = makeTemporaryFolder('typekv-lock-')));
afterEach(() => removeFolder(out));

const file = (): string => join(out, LOCK_FOLDER, 'holder.json');
const holder = (id: number): string =>
  JSON.stringify({ command: 'class', user: 'ines', machine: hostname(), process: id, since: '2026-10-01T12:00:00Z' });
const lock = (work = (): unknown => 'done'): Promise<unknown> =>
  withFolderLock(out, { command: 'exam', marker: 'exam.json' }, work);

test('a command that ends leaves the name of another holder', async () => {
  await lock(() => writeWhole(file(), holder(process.ppid)));
  expect(readFileSync(file(), 'utf8')).toBe(holder(process.ppid));
});

test('a holder that still runs is named, and the advice frees the folder', async () => {
  writeWhole(file(), holder(process.ppid));
  await expect(lock()).rejects.toThrow(`delete ${file()},`);
  removeFile(file());
  expect(await lock()).toBe('done');
});

test('a holder that was killed blocks nobody', async () => {
  writeWhole(file(), holder(2 ** 30));
  expect(await lock()).toBe('done');
});
