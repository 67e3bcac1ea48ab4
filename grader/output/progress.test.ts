import type { WriteStream } from 'node:tty';
import { stripVTControlCharacters } from 'node:util';

import { testById } from '#grader/catalogue/suites';
import { TestRun } from '#grader/run/test-run';
import { CpuBudget } from '#harness/workers/pool/cpu-budget';

import { makeProgress } from './progress';

const SEEDS = 30;

beforeAll(() => void (process.env['TERM'] = 'xterm'));

function failingRun(id: string, seed: number, message: string): TestRun {
  const run = new TestRun(testById(id), SEEDS, new CpuBudget('test', 1));
  run.fail(seed, { verdict: 'violation', property: 'requests', message });
  return run;
}

/** Returns the permanent output on a terminal of 40 columns when two tests fail at a high seed and later finish. */
function linesOf(showsFailuresAtOnce: boolean, isTTY = true): { beforeEnd: string[]; atEnd: string[] } {
  let written = '';
  const out = { isTTY, columns: 40, write: (text: string) => (written += text) } as unknown as WriteStream;
  const lines = (): string[] =>
    written
      .split('\n')
      .slice(0, -1)
      .map((line) => stripVTControlCharacters(line.slice(line.lastIndexOf('\r') + 1)));
  const progress = makeProgress({ tests: [], remembered: [], showsFailuresAtOnce }, out);
  const message = 'get "a": expected "1", found nothing, which is wrong.\nMore about it.';
  const runs = ['lab1/delete', 'lab1/binary-data'].map((id) => failingRun(id, 21, message));
  for (const run of runs) progress.update(run);
  const beforeEnd = lines();
  runs[0]!.fail(3, { verdict: 'violation', property: 'requests', message: 'another message' });
  for (const run of runs) progress.finished(run);
  const atEnd = lines();
  progress.stop();
  return { beforeEnd, atEnd };
}

const failures = ['failed (violation)  lab1/delete', 'failed (violation)  lab1/binary-data'];

test('a terminal shows a failure once, as soon as one seed fails, with the beginning of the message', () => {
  const lines = [failures[0], '  get "a": expected "1", found nothing…', failures[1]];
  expect(linesOf(true)).toEqual({ beforeEnd: lines, atEnd: lines });
});

test('if the results are for others, or there is no terminal, a line names each failed test when it ends', () => {
  for (const lines of [linesOf(false), linesOf(true, false)]) expect(lines).toEqual({ beforeEnd: [], atEnd: failures });
});

test('of many failures, only the first two have lines that stay: the results name all of them', () => {
  for (const isTTY of [true, false]) {
    let written = '';
    const out = { isTTY, columns: 80, write: (text: string) => (written += text) } as unknown as WriteStream;
    const progress = makeProgress({ tests: [], remembered: [], showsFailuresAtOnce: true }, out);
    for (const id of ['lab1/delete', 'lab1/binary-data', 'lab1/scan-bounds', 'lab1/real-grpc'])
      progress.finished(failingRun(id, 1, id));
    progress.stop();
    expect(stripVTControlCharacters(written).match(/failed \(violation\) {2}\S+/g)).toEqual(failures);
    if (isTTY) expect(written).toContain('(4 failed)');
  }
});
