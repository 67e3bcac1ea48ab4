/**
 * Goal: `npm run test:changed` skips a test file only if it has passed and none of its inputs has changed. Method:
 * records for the files of a temporary folder.
 */
import { mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, sep } from 'node:path';

interface Passed {
  forget(test: string): void;
  remember(test: string, inputs: readonly string[], sinceMs: number): void;
  mustRun(test: string): boolean;
}
const { PassedFiles } = jest.requireActual<{ PassedFiles: new (root: string) => Passed }>('./passed-files.js');

let root: string;
const at = (name: string): string => join(root, name);
const mustRun = (): boolean => new PassedFiles(root).mustRun(at('a/a.test.ts'));

function write(name: string): void {
  mkdirSync(dirname(at(name)), { recursive: true });
  writeFileSync(at(name), '');
}

/** A time of the file system's coarse clock that is later than all changes so far. */
function tick(): number {
  const now = (): number => (write('.cache/clock'), statSync(at('.cache/clock')).ctimeMs);
  const before = now();
  for (;;) if (now() > before) return now();
}

function remember(...inputs: readonly string[]): void {
  new PassedFiles(root).remember(at('a/a.test.ts'), inputs.map(at), tick());
}

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'typekv-passed-'));
  const names = ['a/a.test.ts', 'a/a.ts', 'a/other.ts', 'a/__snapshots__/a.test.ts.snap', 'listed/a', 'tree/deep/a'];
  for (const name of [...names, 'empty/a', 'package.json', '.cache/a', 'site/a', 'tools/jest/a.js']) write(name);
  remember('a/a.ts', 'listed', `tree${sep}`, 'empty/absent', 'a/a.ts/below-a-file');
});

afterEach(() => rmSync(root, { recursive: true }));

test('a file that has passed is skipped, even if another file has changed', () => {
  write('a/other.ts');
  write('listed/a');
  expect(mustRun()).toBe(false);
});

test.each([
  ['the test file', 'a/a.test.ts'],
  ['its snapshots', 'a/__snapshots__/a.test.ts.snap'],
  ['an input', 'a/a.ts'],
  ['a new file in a listed folder', 'listed/new'],
  ['a file deep in a folder', 'tree/deep/a'],
  ['a file that was absent', 'empty/absent'],
  ['package.json', 'package.json'],
  ["jest's environment", 'tools/jest/a.js'],
])('the file runs after a write to %s', (_, name) => {
  write(name);
  expect(mustRun()).toBe(true);
});

test.each([
  ['deleted', () => rmSync(at('a/a.ts'))],
  ['replaced with an older file', () => renameSync(at('a/other.ts'), at('a/a.ts'))],
])('the file runs if an input is %s', (_, change) => {
  change();
  expect(mustRun()).toBe(true);
});

test('a file that may read everything runs after any change, except of generated files', () => {
  remember(sep);
  write('site/a');
  expect(mustRun()).toBe(false);
  write('a/other.ts');
  expect(mustRun()).toBe(true);
});

test('the file runs if its record is damaged or forgotten', () => {
  write(`.cache/passed/${readdirSync(at('.cache/passed'))[0]}`);
  expect(mustRun()).toBe(true);
  remember();
  new PassedFiles(root).forget(at('a/a.test.ts'));
  expect(mustRun()).toBe(true);
});
