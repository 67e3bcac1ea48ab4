import fs from 'node:fs';
import { join } from 'node:path';

import { discardFiles, makeTemporaryFolder } from '#server/system/files';

import { PositionFile } from './position-file';

const folder = makeTemporaryFolder('typekv-position-');

afterAll(() => {
  jest.restoreAllMocks();
  discardFiles(folder);
});

test('a position is synced before it replaces the old one, and its folder afterwards', () => {
  const file = new PositionFile(join(folder, 'position'));
  file.write(1n);
  const syncs: string[] = [];
  jest.spyOn(fs, 'fsyncSync').mockImplementation((descriptor) => {
    syncs.push(`${fs.fstatSync(descriptor).isDirectory() ? 'folder' : 'file'} at position ${file.read()}`);
  });
  file.write(2n);
  expect(syncs).toEqual(['file at position 1', 'folder at position 2']);
});
