/** Goal: a cached result is never stale. Method: a module in a temporary folder, whose results differ at every call. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';

import { cacheFolder } from '#grader/cache-folder';
import { PROJECT_ROOT } from '#grader/root';
import { writeBelow } from '#harness/testing/fixtures';

import { CachedModule } from './cached-module';

const MAIN = `
import { readFileSync, readdirSync } from 'node:fs';
import { used } from './used.ts';
import { unused } from './unused.ts';
export const other = () => unused;
export function table(word: string) {
  const { named } = require(require('node:path').join(__dirname, 'named.ts'));
  const files = readdirSync(__dirname + '/tree', { recursive: true });
  return [word, used, named, readFileSync(__dirname + '/data.txt', 'utf8'), files, Math.random()];
}`;

let root: string;

const write = (path: string, text: string): void => writeBelow(root, { [path]: text });

/** Calls the module as a new build does. */
function table(word = 'a'): unknown {
  const module = new CachedModule(join(root, 'main.ts'));
  const result = module.call('table', [word]);
  module.save();
  return result;
}

const entry = (): string =>
  join(cacheFolder('builds'), encodeURIComponent(relative(PROJECT_ROOT, join(root, 'main.ts'))));

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'typekv-cached-'));
  write('main.ts', MAIN);
  write('used.ts', 'export const used = 1;');
  write('named.ts', 'export const named = 1;');
  write('unused.ts', 'export const unused = 1;');
  write('data.txt', 'one');
  write('tree/deep/a.txt', '');
});
afterEach(() => [entry(), root].forEach((path) => rmSync(path, { recursive: true })));

test('a result is remembered for its arguments, also after an edit of an import that the function does not use', () => {
  const first = table();
  expect(table('b')).not.toEqual(first);
  write('unused.ts', 'export const unused = 22;');
  expect(table()).toEqual(first);
});

test.each([
  ['main.ts', `${MAIN}\n`],
  ['used.ts', 'export const used = 22;'],
  ['named.ts', 'export const named = 22;'],
  ['data.txt', 'three'],
  ['tree/deep/b.txt', ''],
])('a result is computed again after %s is written', (path, text) => {
  const first = table();
  write(path, text);
  expect(table()).not.toEqual(first);
});

test('a result is computed again if its entry is damaged', () => {
  const first = table();
  writeFileSync(entry(), readFileSync(entry(), 'latin1').replace('"one', '"eno'), 'latin1');
  const second = table();
  expect(second).toContain('one');
  expect(second).not.toEqual(first);
});
