import { chmodSync, existsSync, readdirSync, statSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';

import { makeTemporaryFolder, removeFile, removeFolder, writeFiles } from '#server/system/files';

import { LOCK_FOLDER, withFolderLock } from './folder-lock';

let out: string;
beforeEach(() => (out = makeTemporaryFolder('typekv-lock-')));
afterEach(() => removeFolder(out));

const HOLDER_FILE = join(LOCK_FOLDER, 'holder.json');
const write = (name: string, text: string): void => writeFiles(out, new Map([[name, text]]));
const lock = (): Promise<string> => withFolderLock(out, { command: 'exam', marker: 'exam.json' }, () => 'done');
const holder = (machine: string): string =>
  JSON.stringify({ command: 'class', user: 'ines', machine, process: process.pid, since: '2026-10-01T12:00:00Z' });

test('a foreign folder is refused and stays unchanged, and a folder with only the lock is not foreign', async () => {
  write('notes.txt', '');
  await expect(lock()).rejects.toThrow('has other files');
  expect(readdirSync(out)).toEqual(['notes.txt']);
  removeFile(join(out, 'notes.txt'));
  expect([await lock(), await lock()]).toEqual(['done', 'done']);
});

test.each([
  ['a dead holder whose process id is in use again', HOLDER_FILE, holder(hostname())],
  ['a damaged name of the holder', HOLDER_FILE, '{"mach'],
  ['a damaged database', join(LOCK_FOLDER, 'CURRENT'), '\0\0'],
  ['a first file that was never finished', 'exam.json.new', '{'],
])('%s blocks nobody', async (_, name, text) => {
  write(name, text);
  const isLocked = (): boolean => existsSync(join(out, LOCK_FOLDER, 'LOG'));
  expect(await withFolderLock(out, { command: 'exam', marker: 'exam.json' }, isLocked)).toBe(true);
});

test('a holder on another machine is named, and the advice frees the folder', async () => {
  write(HOLDER_FILE, holder('another-machine'));
  await expect(lock()).rejects.toThrow('user ines, machine another-machine');
  await expect(lock()).rejects.toThrow(`delete ${join(out, HOLDER_FILE)},`);
  removeFile(join(out, HOLDER_FILE));
  expect(await lock()).toBe('done');
});

test.each(['grades/lab1', 'lab1/', 'lab1/.'])('only its owner can enter the new folder %s', async (name) => {
  const modeOf = (folder: string): number => statSync(folder).mode & 0o777;
  const modeWhileLocked = (folder: string): Promise<number> =>
    withFolderLock(folder, { command: 'exam', marker: 'exam.json' }, () => modeOf(folder));
  // A temporary folder has the mode 700, except on Windows, which has no such modes.
  const privateMode = modeOf(out);
  expect(await modeWhileLocked(`${out}/${name}`)).toBe(privateMode);

  chmodSync(`${out}/${name}`, 0o770);
  const shared = modeOf(`${out}/${name}`);
  expect(await modeWhileLocked(`${out}/${name}`)).toBe(shared);
});
