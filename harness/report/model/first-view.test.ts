/** Goal: a report opens on the events that led to the failure. Method: compute the first view of sample runs. */
import type { FailureReport, ReportEvent } from '#harness/report/report-data';
import { largeSampleReport, sampleReport } from '#harness/report/testing/sample-report';
import { tinyReport } from '#harness/report/testing/tiny-report';

import { type FirstView, firstView } from './first-view';
import { routineEvents } from './interesting-events';
import { runModelOf } from './run-model';
import { onStepAxis } from './step-axis';

function viewOf(report: FailureReport, width = 1280): FirstView {
  const run = runModelOf(report);
  return firstView(run, routineEvents(run), width);
}

function call(at: number, actor = 'store 1'): ReportEvent {
  return { at, actor, kind: 'call', data: { what: 'tick' } };
}

const calls = (count: number, at: (i: number) => number): ReportEvent[] =>
  Array.from({ length: count }, (_, i) => call(at(i)));

test.each([sampleReport(), largeSampleReport()])(
  'the first view contains the illegal operation, but not the whole run',
  (report) => {
    const illegal = runModelOf(report).operations.filter((operation) => operation.illegal);
    expect(illegal).toHaveLength(1);
    expect(viewOf(report).firstIndex).toBeGreaterThan(0);
    expect(viewOf(report).firstIndex).toBeLessThanOrEqual(illegal[0]!.invokedIndex);
  },
);

test('an operation that was in flight since the beginning does not extend the first view to the whole run', () => {
  const report = largeSampleReport();
  const illegalOperations = [...report.illegalOperations, { actor: 'client 2', operation: 1 }];
  expect(viewOf({ ...report, illegalOperations }).firstIndex).toBeGreaterThan(report.events.length / 2);
});

test('a run opens by step if idle time would squeeze its events together, and otherwise by time', () => {
  expect(viewOf(tinyReport([call(0), ...calls(12, (i) => 800_000 + i * 100)])).axis).toBe('step');
  expect(viewOf(tinyReport(calls(12, (i) => i * 100))).axis).toBe('time');
});

test('a phone shows fewer steps', () => {
  const report = tinyReport(calls(100, (i) => i));
  expect(viewOf(report, 390).firstIndex).toBeGreaterThan(viewOf(report).firstIndex);
});

test('of fifty regions, those are shown that the message names or that acted last, with their store', () => {
  const regions = Array.from({ length: 50 }, (_, i) => `region ${i + 1}`);
  const events = regions.map((actor, at) => call(at, actor));
  const report = tinyReport(events, { actors: [...regions, 'store 1'], message: 'Expected an answer of region 17.' });
  expect(viewOf(report).actors).toEqual(['region 17', 'region 48', 'region 49', 'region 50', 'store 1']);
});

test('a fault in idle time is visible on the step axis', () => {
  const fault = { label: 'store 1 crashes', kind: 'crash', actors: ['store 1'], fromMicros: 10, toMicros: 20 };
  const [placed] = onStepAxis(tinyReport([call(0), call(100)], { faults: [fault] })).faults;
  expect(placed!.toMicros).toBeGreaterThan(placed!.fromMicros);
});
