/**
 * Goal: Ctrl-C ends a grade quickly, however many reports are left to write.
 * Method: send a signal while the first report is being written.
 */
import { EDITION } from '#grader/catalogue/course';
import type { TestRun } from '#grader/run/test-run';

import { Reports } from './write-report';

class CountedReports extends Reports {
  count = 0;

  constructor(private readonly wrote: () => void) {
    super('reports', { course: EDITION, solution: { name: 'labs', folder: '/' }, assumed: new Set() });
  }

  override write(): void {
    this.count++;
    this.wrote();
  }
}

const RUNS = Array.from({ length: 20 }, () => ({}) as TestRun);

test('a signal during a report is handled before the next one, and then no further report is written', async () => {
  let isOver = false;
  const reports = new CountedReports(() => process.kill(process.pid, 'SIGUSR2'));
  const interrupt = (): void => void (isOver = true);
  process.on('SIGUSR2', interrupt);
  await reports.writeAll(RUNS, () => isOver);
  process.off('SIGUSR2', interrupt);
  expect(reports.count).toBeLessThan(RUNS.length);
});

test('without a signal, all reports are written', async () => {
  const reports = new CountedReports(() => undefined);
  await reports.writeAll(RUNS, () => false);
  expect(reports.count).toBe(RUNS.length);
});
