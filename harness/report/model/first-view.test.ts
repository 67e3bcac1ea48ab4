/** Goal: the trace of a report opens readably on its end. Method: compute the first view of sample runs. */
import type { FailureReport, ReportEvent } from '#harness/report/report-data';
import type { Story } from '#harness/report/story/story';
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

test('a run opens by step if idle time would squeeze its events together, and otherwise by time', () => {
  expect(viewOf(tinyReport([call(0), ...calls(12, (i) => 800_000 + i * 100)])).axis).toBe('step');
  expect(viewOf(tinyReport(calls(12, (i) => i * 100))).axis).toBe('time');
});

test('a phone shows fewer steps', () => {
  const report = tinyReport(calls(100, (i) => i));
  expect(viewOf(report, 390).firstIndex).toBeGreaterThan(viewOf(report).firstIndex);
});

test('of fifty regions, those are shown that are in the story or that acted last, with their store', () => {
  const regions = Array.from({ length: 50 }, (_, i) => `region ${i + 1}`);
  const events = regions.map((actor, at) => call(at, actor));
  const story: Story = { actors: [{ name: 'region 17', kind: 'client', state: {} }], steps: [{ say: 'It waits.' }] };
  const report = tinyReport(events, { actors: [...regions, 'store 1'], story });
  expect(viewOf(report).actors).toEqual(['region 17', 'region 48', 'region 49', 'region 50', 'store 1']);
});

test('a fault in idle time is visible on the step axis', () => {
  const fault = { label: 'store 1 crashes', kind: 'crash', actors: ['store 1'], fromMicros: 10, toMicros: 20 };
  const [placed] = onStepAxis(tinyReport([call(0), call(100)], { faults: [fault] })).faults;
  expect(placed!.toMicros).toBeGreaterThan(placed!.fromMicros);
});
