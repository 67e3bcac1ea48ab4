/**
 * Goal: the excerpts of a grade's output and of its report on the first pages are real. Method: run the grade, and look
 * for each line of the excerpts, in order. Pages that show the command too are followed by tests/pages instead.
 */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join, relative } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { breakReference } from '#grader/run/testing/broken-solution';

import { difference } from '../pages/shown-output';
import { runTypekv } from './testing/run-typekv';

// The paths are short, as in the examples, because the terminal adapts its lines to their length.
mkdirSync(join(PROJECT_ROOT, '.cache'), { recursive: true });
const folder = mkdtempSync(join(PROJECT_ROOT, '.cache', 'r-'));
const reports = relative(PROJECT_ROOT, folder);
const solution = join(reports, 'labs');
const unsynced = breakReference({
  'standalone-storage.ts': (text) => text.replace('{ sync: true }', '{ sync: false }'),
});
cpSync(unsynced.folder, join(folder, 'labs'), { recursive: true });
unsynced.discard();
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** The example on a page that contains `text`. */
function example(page: string, text: string): string[] {
  const blocks = readFileSync(join(PROJECT_ROOT, page), 'utf8').split(/^```.*$/m);
  const lines = blocks.find((block, i) => i % 2 === 1 && block.includes(text))!.split('\n');
  return lines.map((line) => line.trim()).filter((line) => !line.startsWith('$ '));
}

/** Searches the output for the example's lines in order, and describes the first line that is not found. */
function missing(lines: readonly string[], printed: string): string | undefined {
  const asInProject = printed.replaceAll(solution, 'labs').replaceAll(reports, 'reports');
  return difference(lines, asInProject.replaceAll(/ (?:\\\n +)?--solution labs/g, ''));
}

function grade(...words: string[]): Promise<{ stdout: string }> {
  return runTypekv('grade', 'lab1', '--workers', '1', '--no-type-check', '--report', reports, ...words);
}

test('a lost write: on the terminal, in the report, and in a debugger', async () => {
  const one = ['--test', 'acknowledged-survives-crash', '--seed', '1', '--solution', solution];
  const { stdout } = await grade(...one);
  const report = readFileSync(join(folder, 'lab1-acknowledged-survives-crash-1.txt'), 'utf8');
  expect([
    missing(example('docs/start.md', 'violation: durability'), stdout),
    missing(example('docs/start.md', 'virtual seconds'), stdout),
    missing(example('docs/debugging.md', 'virtual seconds'), stdout),
    missing(example('docs/start.md', 'Repeat: '), report),
    missing(
      example('docs/debugging.md', 'console: ').filter((line) => !line.startsWith('console: ')),
      report,
    ),
  ]).toEqual(Array(5).fill(undefined));
});

test('the first run, with stubs, and the first test that passes', async () => {
  const stubs = await grade();
  const passes = await grade('--test', 'reader-is-a-snapshot', '--solution', 'reference', '--fresh');
  // Ignore the times, which differ from run to run.
  const failures = example('docs/start.md', 'StandaloneStorage.constructor').filter((line) => !/ s$/.test(line));
  expect(missing(failures, stubs.stdout)).toBeUndefined();
  const table = example('docs/start.md', '6 of 6 points').filter((line) => line.startsWith('│'));
  expect(missing(table, passes.stdout)).toBeUndefined();
});
