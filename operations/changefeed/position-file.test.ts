import fs from 'node:fs';
import { join } from 'node:path';

import { folderForFile } from '#harness/testing/fixtures';

import { type FeedSource, PositionFile } from './position-file';

const folder = folderForFile();

const SOURCE = { cluster: '0123456789abcdef', prefix: '' };

afterEach(() => jest.restoreAllMocks());

test('a position is synced before it replaces the old one, and its folder afterwards', () => {
  const file = new PositionFile(join(folder, 'position'), SOURCE);
  file.write(1n);
  const syncs: string[] = [];
  jest.spyOn(fs, 'fsyncSync').mockImplementation((descriptor) => {
    syncs.push(`${fs.fstatSync(descriptor).isDirectory() ? 'folder' : 'file'} at position ${file.read()}`);
  });
  file.write(2n);
  expect(syncs).toEqual(['file at position 1', 'folder at position 2']);
});

test.each<[FeedSource, RegExp]>([
  [{ ...SOURCE, cluster: 'fedcba9876543210' }, /another cluster.* --from 7\.$/],
  [{ ...SOURCE, prefix: '61' }, /another --prefix/],
  [{ cluster: SOURCE.cluster, table: 'test.users' }, /another --prefix or --table/],
])('the feed %j does not continue at the position of another one', (other, message) => {
  const path = join(folder, 'other');
  new PositionFile(path, SOURCE).write(7n);
  expect(() => new PositionFile(path, other).read()).toThrow(message);
});

test('a position of 0.10.0 is continued, and so is one from before the upgraded cluster had an identity', () => {
  const path = join(folder, 'old');
  fs.writeFileSync(path, '7\n');
  const file = new PositionFile(path, { ...SOURCE, cluster: 'upgraded' });
  file.write(file.read()! + 1n);
  expect(new PositionFile(path, { ...SOURCE, cluster: `upgraded-${SOURCE.cluster}` }).read()).toBe(8n);
});

test.each(['', 'null', '{"position":7}', '{"position":"7","cluster":7}'])('the text %j is no position', (text) => {
  const path = join(folder, 'wrong');
  fs.writeFileSync(path, text);
  expect(() => new PositionFile(path, SOURCE).read()).toThrow('has no position');
});
