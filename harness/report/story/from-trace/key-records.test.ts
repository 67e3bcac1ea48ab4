import type { ReportEvent } from '#harness/report/report-data';

import { KeyRecords } from './key-records';

type Event = readonly [kind: string, data?: object];

function write(number: number, key: string, value: string): Event {
  const batch = [{ verb: 'put', record: 'data', keys: [`"${key}"`], value }];
  return ['write', { number, sync: true, batch }];
}

/** The texts of the rows after `x = 1` has been saved, and after these events. */
function picture(...events: readonly Event[]): Record<string, string> {
  const records = new KeyRecords('"x"', undefined);
  for (const [kind, data = {}] of [write(1, 'x', '1'), ['written', { number: 1 }], ...events])
    records.add({ at: 1, actor: 'store 1', kind, data } as ReportEvent);
  const rows = Object.entries(records.rows(true));
  return Object.fromEntries(rows.map(([label, cells]) => [label, cells.map(({ text }) => text).join()]));
}

test.each([
  [0, 'x = 1'],
  [1, 'x = 1 or 2'],
  [2, 'x = 2'],
])('after a crash that keeps %i of two writes in flight, the disk has %s', (inFlightSurvived, disk) => {
  expect(picture(write(2, 'y', '2'), write(3, 'x', '2'), ['crash', { inFlightSurvived }]).disk).toBe(disk);
});

test('a write that one crash has lost does not survive the next', () => {
  const first: Event[] = [write(2, 'x', '2'), ['crash', { inFlightSurvived: 0 }], ['start']];
  expect(picture(...first, write(3, 'y', '3'), ['crash', { inFlightSurvived: 1 }]).disk).toBe('x = 1');
});

test('a store has nothing in its memory while it is down', () => {
  expect([picture(['crash']).memory, picture(['crash'], ['start']).memory]).toEqual(['', 'x = 1']);
});
