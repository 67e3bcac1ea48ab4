import type { Fault } from '#harness/simulation/faults/kinds';

import type { ReportEvent } from './report-data';
import { reportFault, reportFaults } from './report-fault';

test('the label of a stall does not say how long it lasts, because a report adds the time of its end', () => {
  const { label, toMicros } = reportFault({ kind: 'clog', from: 1, to: 'any', fromMs: 1, toMs: 2 });
  expect([label, toMicros]).toEqual(['stall: messages from store 1 to everybody are held back', 2000]);
});

describe('crashes that overlap', () => {
  const plan: Fault[] = [
    { kind: 'crash', store: 1, atMs: 22, afterCalls: 7, downMs: 19 },
    { kind: 'crash', store: 1, atMs: 23, afterCalls: 1, downMs: 43 },
    { kind: 'crash', store: 1, atMs: 47, afterCalls: 5, downMs: 32 },
  ];
  const event = (at: number, kind: string, actor = 'head'): ReportEvent =>
    ({ at, actor, kind, data: {} }) as ReportEvent;
  const listed = (events: readonly ReportEvent[]): unknown[] =>
    reportFaults(plan, events, new Map([['store 1', 'head']])).map((one) => [one.fromMicros, one.toMicros, one.label]);

  test('are listed as the times in which the node was down', () => {
    const events = [event(23_074, 'crash'), event(30_000, 'start', 'tail'), event(41_000, 'start')];
    expect(listed([...events, event(53_133, 'crash')])).toEqual([
      [23_074, 41_000, 'head crashes; down for 17.926 ms'],
      [53_133, null, 'head crashes; stays down'],
    ]);
  });

  test('are called planned if the report leaves out their events', () => {
    expect(listed([event(22_500, 'omitted', 'simulation')])).toEqual([
      [22_000, 41_000, 'planned: head crashes, at its interface call 7 after that; down for 19 ms'],
    ]);
  });
});
