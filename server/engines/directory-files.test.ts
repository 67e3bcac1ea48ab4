import fs, { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { afterTest, folderForTest } from '#harness/testing/fixtures';
import { bytesOf } from '#kit/bytes';

import { DirectoryFiles } from './directory-files';

let directory: string;
let files: DirectoryFiles;

beforeEach(() => {
  directory = folderForTest();
  files = new DirectoryFiles(directory);
  afterTest(() => files.close());
});

async function fileWith(name: string, text: string): Promise<void> {
  await files.create(name);
  await files.write(name, 0, bytesOf(text));
}

const readText = async (name: string, offset = 0, length = 100): Promise<string> =>
  new TextDecoder().decode(await files.read(name, offset, length));

test.each([10, 100_000])('a read returns fewer bytes only at the end of a file of %i bytes', async (size) => {
  const text = '0123456789'.repeat(size / 10);
  await fileWith('a', text);
  expect(await readText('a', 1, size - 2)).toBe(text.slice(1, -1));
  expect(await readText('a', 3, size)).toBe(text.slice(3));
  expect(await readText('a', size + 1, size)).toBe('');
  expect(await readText('a', 0, Number.MAX_SAFE_INTEGER)).toBe(text);
});

test('the list has the sizes, is sorted, and leaves out the files of a file manager', async () => {
  await fileWith('b', 'long');
  await fileWith('a', 'long');
  await files.truncate('b', 1);
  writeFileSync(join(directory, '.DS_Store'), '');
  expect(await files.list()).toEqual([
    { name: 'a', size: 4 },
    { name: 'b', size: 1 },
  ]);
});

test('after a renaming or a removal, a name no longer leads to its old file', async () => {
  await fileWith('old', 'old');
  await fileWith('new', 'new');
  await files.rename('new', 'old');
  expect(await readText('old')).toBe('new');
  await expect(readText('new')).rejects.toMatchObject({ code: 'DiskError' });
  await files.remove('old');
  await files.create('old');
  expect(await readText('old')).toBe('');
});

test('a file is removed only after the calls in flight, whose descriptor another file would get', async () => {
  await files.create('a');
  const order: string[] = [];
  await Promise.all([
    files.write('a', 0, new Uint8Array(1_000_000)).then(() => order.push('write')),
    files.remove('a').then(() => order.push('remove')),
  ]);
  expect(order).toEqual(['write', 'remove']);
});

test('any number of files needs a bounded number of descriptors', async () => {
  const [opened, closed] = [jest.spyOn(fs, 'openSync'), jest.spyOn(fs, 'closeSync')];
  for (let i = 0; i < 200; i++) await fileWith(`f${i}`, String(i));
  expect(opened.mock.calls.length - closed.mock.calls.length).toBe(64);
  expect(await readText('f0')).toBe('0');
});

test('a long series of small calls lets the event loop run', async () => {
  await fileWith('a', 'text');
  const turn = { hasCome: false };
  setImmediate(() => (turn.hasCome = true));
  for (let i = 0; i < 200_000 && !turn.hasCome; i++) await files.read('a', 0, 4);
  expect(turn.hasCome).toBe(true);
});

test('after a failed sync, no sync succeeds', async () => {
  await fileWith('a', 'text');
  jest.spyOn(fs, 'fdatasync').mockImplementationOnce((_, done) => done(new Error('EIO: i/o error')));
  await expect(files.sync('a')).rejects.toMatchObject({ code: 'DiskError', message: expect.stringContaining('EIO') });
  await expect(files.sync('a')).rejects.toThrow('an earlier sync has failed');
});

test('an error of the file system is a DiskError that names the file', async () => {
  await fileWith('a', 'text');
  const error = { code: 'DiskError', message: expect.stringContaining(`cannot create ${join(directory, 'a')}`) };
  await expect(files.create('a')).rejects.toMatchObject(error);
  await expect(files.remove('b')).rejects.toMatchObject({ code: 'DiskError' });
  expect(await readText('a')).toBe('text');
});

test('a path, a negative offset and a call after the close are refused, and change nothing', async () => {
  await fileWith('a', 'text');
  const refused = [files.create('folder/a'), files.write('a', -1, bytesOf('x')), files.truncate('a', -1)];
  for (const call of refused) await expect(call).rejects.toMatchObject({ code: 'InvalidArgument' });
  expect(await readText('a')).toBe('text');
  await files.close();
  await expect(files.remove('a')).rejects.toThrow('the engine is closed');
  expect(readdirSync(directory)).toEqual(['a']);
});
