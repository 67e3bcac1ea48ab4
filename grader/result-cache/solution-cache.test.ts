import { readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { cacheFolder } from '#grader/cache-folder';
import type { Solution } from '#grader/run/plan/solution';
import { damagedCopies } from '#harness/testing/damaged-copies';
import { folderForFile } from '#harness/testing/fixtures';

import { SolutionCache, removeOldest } from './solution-cache';

const folder = folderForFile();

test('of too many files, the oldest are removed, and no others', () => {
  const names = ['c', 'a', 'b'].map((letter) => `${letter.repeat(16)}.json`);
  for (const [i, name] of [...names, 'process-1-unfinished.json'].entries()) {
    writeFileSync(join(folder, name), '');
    utimesSync(join(folder, name), i, i);
  }
  removeOldest(folder, 2);
  expect(readdirSync(folder).sort()).toEqual([names[1], names[2], 'process-1-unfinished.json']);
});

test('a damaged file has no entries, even if it is valid JSON', () => {
  const name = `damaged-test-${process.pid}`;
  const cache = new SolutionCache<string>(name, { folder } as Solution);
  const entries = { test: 'some text'.repeat(50) };
  cache.write(entries);
  const file = join(cacheFolder(name), readdirSync(cacheFolder(name))[0]!);
  const wrongShape = Buffer.from(JSON.stringify({ schema: 1, [name]: { test: null } }));
  const read = [readFileSync(file), wrongShape, ...damagedCopies(readFileSync(file))].flatMap((content) => {
    writeFileSync(file, content);
    return Object.entries(cache.read());
  });
  rmSync(cacheFolder(name), { recursive: true });
  expect(read).toEqual(Object.entries(entries));
});

test('the valid entries of an earlier release are kept', () => {
  const name = `released-test-${process.pid}`;
  const cache = new SolutionCache<object>(name, { folder } as Solution, ({ count }) => count === 2);
  cache.write({});
  const file = join(cacheFolder(name), readdirSync(cacheFolder(name))[0]!);
  writeFileSync(file, JSON.stringify({ schema: 1, [name]: { a: { count: 2 }, b: { count: '2' }, c: null } }));
  const read = cache.read();
  rmSync(cacheFolder(name), { recursive: true });
  expect(read).toEqual({ a: { count: 2 } });
});
