import type { ReportEvent } from '#harness/report/report-data';

import { heldWaitStep } from './anomaly-story';

function event(atMs: number, actor: string, kind: string, data: object): ReportEvent {
  return { at: atMs * 1_000, actor, kind, data } as ReportEvent;
}

const EVENTS = [
  event(1, 'store 1', 'status', { role: 'leader' }),
  event(1, 'store 2', 'status', { role: 'follower' }),
  event(900, 'store 3', 'fault', { what: 'an earlier wait ends', heldMs: 800 }),
  event(1_000, 'client 1', 'invoke', { operation: 1 }),
  event(1_050, 'store 1', 'status', { role: 'leader' }),
  event(1_090, 'store 1', 'status', { role: 'follower' }),
  event(1_100, 'store 2', 'status', { role: 'leader' }),
  event(1_200, 'store 1', 'status', { role: 'leader' }),
  event(1_300, 'store 1', 'fault', { what: 'the wait ends', heldMs: 290 }),
  event(1_310, 'client 1', 'return', { operation: 1 }),
];

test('a story names the wait that was held during a wrong operation, and who has led meanwhile', () => {
  const [step] = heldWaitStep({ events: EVENTS, illegalOperations: [{ actor: 'client 1', operation: 1 }] });
  expect(step?.say).toBe('The wait ends. New leaders in that time: store 2, then store 1.');
});

test('a story leaves out a wait that was held at another time', () => {
  expect(heldWaitStep({ events: EVENTS, illegalOperations: [{ actor: 'client 1', operation: 2 }] })).toEqual([]);
});
