import fs, { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { folderForTest } from '#harness/testing/fixtures';
import { readClusterFile, writeClusterFile } from './cluster-file';

let directory: string;

beforeEach(() => (directory = folderForTest()));

test('what was written is read, also where the directory was not there', () => {
  const addresses = new Map([
    [1, '127.0.0.1:20160'],
    [2, '127.0.0.1:20161'],
  ]);
  const cluster = { addresses, initialized: new Set([2]) };
  writeClusterFile(join(directory, 'new'), cluster);
  expect(readClusterFile(join(directory, 'new'))).toEqual(cluster);
});

test('a removed store leaves its id behind: the others keep theirs, and no new store gets it', () => {
  const addresses = new Map([
    [2, '127.0.0.1:20161'],
    [3, '127.0.0.1:20162'],
  ]);
  const scheduler = { founders: [1, 2, 3], initialized: new Set([2]), replicas: 3, regionMaxBytes: 1_000 };
  const cluster = { addresses, initialized: new Set([2]), removed: new Set([1, 4]), scheduler };
  writeClusterFile(directory, cluster);
  expect(readClusterFile(directory)).toEqual(cluster);
});

test('in a first-release file with no list of initialized stores, all are: none may start on an empty disk', () => {
  writeFileSync(join(directory, 'cluster.json'), '{"schema": 1, "stores": ["127.0.0.1:20160", "127.0.0.1:20161"]}');
  expect(readClusterFile(directory)?.initialized).toEqual(new Set([1, 2]));
});

test('a file that an editor has saved with a byte-order mark is read', () => {
  writeFileSync(join(directory, 'cluster.json'), '\ufeff{"schema": 1, "stores": ["127.0.0.1:20160"]}\r\n');
  expect(readClusterFile(directory)?.addresses.size).toBe(1);
});

test.each(['EPERM', 'EISDIR'])('a file system that cannot sync a directory is no obstacle: %s', (code) => {
  const original = fs.fsyncSync;
  const sync = jest.spyOn(fs, 'fsyncSync').mockImplementation((descriptor) => {
    if (fs.fstatSync(descriptor).isDirectory()) throw Object.assign(new Error(`${code}: fsync`), { code });
    original(descriptor);
  });
  const cluster = { addresses: new Map([[1, '127.0.0.1:20160']]), initialized: new Set<number>() };
  writeClusterFile(directory, cluster);
  expect(sync).toHaveBeenCalled();
  sync.mockRestore();
  expect(readClusterFile(directory)).toEqual(cluster);
});

test('a directory that cannot be created is refused, also in a file system in which no folder can be created', () => {
  const cluster = { addresses: new Map([[1, '127.0.0.1:20160']]), initialized: new Set<number>() };
  for (const where of ['/proc/x', join(__filename, 'x')])
    expect(() => writeClusterFile(where, cluster)).toThrow(`${where} cannot be written to: `);
});

test('a directory without the file has no cluster', () => {
  expect(readClusterFile(directory)).toBeUndefined();
  expect(readClusterFile(join(directory, 'missing'))).toBeUndefined();
});

test.each([
  [
    'an unknown data format',
    '{"schema": 99, "stores": ["127.0.0.1:1"]}',
    'data format 99, and this version of TypeKV knows only formats 1 to 3',
  ],
  ['no JSON', 'garbage', 'Unexpected token'],
  ['null', 'null', 'it contains no list of stores'],
  ['a number of stores', '{"stores": 3}', 'it contains no list of stores'],
  ['no stores', '{"stores": []}', 'it contains no list of stores'],
  ['a store without a port', '{"stores": ["localhost"]}', 'an address must have the form host:port'],
  ['initialized stores that are no ids', '{"stores": ["127.0.0.1:1"], "initialized": ["x"]}', 'not a list of ids'],
  ['a store that is no text', '{"stores": [1]}', 'an address must have the form host:port'],
])('%s is refused, with the name of the file and what to do', (_, content, reason) => {
  const file = join(directory, 'cluster.json');
  writeFileSync(file, content);
  const error = expect.objectContaining({ name: 'ClusterError', message: expect.stringContaining(reason) });
  expect(() => readClusterFile(directory)).toThrow(error);
  expect(() => readClusterFile(directory)).toThrow(`${file} cannot be read: `);
  expect(() => readClusterFile(directory)).toThrow('Use another directory with --directory.');
});
