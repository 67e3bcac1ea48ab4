import type { PeerInspection } from '#server/store-process/store-inspection';
import { samplePeer } from '#server/store-process/testing/sample-peer';

import { ActivityLog } from './activity-log';

let now: number;
let log: ActivityLog;

beforeEach(() => {
  now = 0;
  log = new ActivityLog(() => now);
});

function region(regionId: number, changes: Partial<PeerInspection> = {}): PeerInspection {
  return samplePeer({ regionId, ...changes });
}

const texts = (): string[] => log.activities.map(({ text }) => text);

test('elections, splits and moves of a region are activities; a late message of an old leader is none', () => {
  log.leads(1, region(4));
  log.leads(2, region(4, { term: 6 }));
  log.leads(1, region(4, { version: 2 }));
  log.leads(2, region(4, { term: 6, version: 2 }));
  log.leads(2, region(4, { term: 6, version: 2, stores: [2, 3, 5] }));
  expect(texts()).toEqual([
    'Store 1 was elected leader of region 4.',
    'Store 2 was elected leader of region 4.',
    'Region 4 was split on store 2.',
    'Store 5 gets a replica of region 4.',
    'Store 1 has no replica of region 4 any more.',
  ]);
});

test('the elections after the death of a store are one activity for each new leader', () => {
  log.store('killed', 1);
  for (const id of [9, 4, 7]) log.leads(2, region(id));
  log.leads(3, region(5));
  expect(texts()).toEqual([
    'Store 1 was killed.',
    'Store 2 was elected leader of regions 4, 7 and 9.',
    'Store 3 was elected leader of region 5.',
  ]);
  now = 5_000;
  log.leads(2, region(4, { term: 6 }));
  expect(texts().at(-1)).toBe('Store 2 was elected leader of region 4.');
});

test('only the last activities stay, and two deaths of a store are two', () => {
  for (let i = 0; i < 150; i++) log.store('killed', 1);
  expect(log.activities).toHaveLength(100);
  expect(log.activities.at(-1)).toMatchObject({ id: 150, kind: 'killed' });
});
