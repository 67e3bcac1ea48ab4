import type { WriteStream } from 'node:tty';
import { stripVTControlCharacters } from 'node:util';

import { EDITION } from '#grader/catalogue/course';
import { testById } from '#grader/catalogue/suites';
import { testResult } from '#grader/run/collect';
import { TestRun } from '#grader/run/test-run';
import { CpuBudget } from '#harness/workers/pool/cpu-budget';

import { makeProgress } from './progress';

const SEEDS = 30;

beforeAll(() => void (process.env['TERM'] = 'xterm'));

function failingRun(id: string, seed: number, message: string, property = 'requests'): TestRun {
  const run = new TestRun(testById(id, EDITION), SEEDS, new CpuBudget('test', 1));
  run.fail(seed, { verdict: 'violation', property, message });
  return run;
}

/** Starts a progress display on a terminal of 40 columns. `screen` returns the lines that are visible. */
function start(showsFailuresAtOnce: boolean, isTTY = true, isDebugged = false) {
  const lines = [''];
  const write = (text: string): void => {
    // eslint-disable-next-line no-control-regex
    for (const piece of text.split(/(\n|\x1b\[2K|\x1b\[A)/)) {
      if (piece === '\n') lines.push('');
      else if (piece === '\x1b[2K') lines[lines.length - 1] = '';
      else if (piece === '\x1b[A') expect(lines.pop()).toBe('');
      else lines[lines.length - 1] += stripVTControlCharacters(piece).replace('\r', '');
    }
  };
  const out = { isTTY, columns: 40, rows: 12, write } as unknown as WriteStream;
  const progress = makeProgress({ course: EDITION, tests: [], remembered: [], showsFailuresAtOnce, isDebugged }, out);
  return { progress, screen: () => lines.filter((line) => line !== '') };
}

const MESSAGE = 'get "a": expected "1", found nothing, which is wrong.\nMore about it.';
const runs = ['lab1/delete', 'lab1/binary-data'].map((id) => failingRun(id, 21, MESSAGE));
const FIRST_FAILURE = ['failed: lab1/delete', '  get "a": expected "1", found nothing…'];

test('under a debugger, a terminal gets no status line', () => {
  const { progress, screen } = start(true, true, true);
  const lines = screen();
  progress.stop();
  expect(lines).toEqual([]);
});

test('a terminal shows the first failure as soon as one seed fails, and erases it before the results', () => {
  const { progress, screen } = start(true);
  for (const run of runs) progress.update(run);
  expect(screen().slice(0, -1)).toEqual(FIRST_FAILURE);
  for (const run of runs) progress.finished(run);
  expect(screen()).toEqual([...FIRST_FAILURE, expect.stringContaining('(2 failed)')]);
  progress.stop();
  expect(screen()).toEqual([]);
});

test('if the results are for others, a terminal shows a failure only when its test has ended', () => {
  const { progress, screen } = start(false);
  progress.update(runs[0]!);
  expect(screen().slice(0, -1)).toEqual([]);
  progress.finished(runs[0]!);
  expect(screen().slice(0, -1)).toEqual(FIRST_FAILURE);
  progress.stop();
});

test('printed lines stay, and share no line with the progress', () => {
  const { progress, screen } = start(true);
  for (const run of runs) {
    progress.finished(run);
    progress.print(`${run.test.id}: 7 events\n`);
  }
  progress.stop();
  expect(screen()).toEqual(['lab1/delete: 7 events', 'lab1/binary-data: 7 events']);
});

test('a log names the first failing test as soon as one seed fails, and leaves the others to the results', () => {
  const { progress, screen } = start(true, false);
  const named = ['lab1/delete has failed. The results follow when all tests have run.'];
  progress.update(runs[0]!);
  expect(screen()).toEqual(named);
  for (const run of runs) progress.finished(run);
  progress.stop();
  expect(screen()).toEqual(named);
});

test.each([true, false])('a call of a stub is not reported as a failure (in a terminal: %s)', (isTTY) => {
  const { progress, screen } = start(true, isTTY);
  progress.finished(failingRun('lab1/delete', 1, 'not implemented yet: lab1: rawDelete', 'not implemented'));
  expect(screen().filter((line) => line.includes('failed'))).toEqual([]);
  progress.stop();
});

function withPreview() {
  const started = start(true);
  const code = { course: EDITION, solution: { name: 'labs', folder: 'labs' }, assumed: new Set<string>() };
  const test = testResult(failingRun('lab1/delete', 21, 'Wrong.'), { code, reportOf: () => null });
  started.progress.update(runs[1]!);
  started.progress.preview!(test, { clues: [] });
  return started;
}

test('the story of a failure replaces its first line, fits the screen, and is erased before the results', () => {
  const { progress, screen } = withPreview();
  for (const run of runs) progress.finished(run);
  expect(screen().join('\n')).toMatch(/^The first failure.*\nFAILED +lab1\/delete, seed 21[^]*Wrong\.\n\[/);
  expect(screen().length).toBeLessThan(12);
  expect(screen().filter((line) => line.length >= 40)).toEqual([]);
  progress.stop();
  expect(screen()).toEqual([]);
});

test('after an interrupt the story stays, because the results have none', () => {
  const { progress, screen } = withPreview();
  const story = screen().slice(0, -1);
  progress.stop(true);
  expect(screen()).toEqual(story);
});
