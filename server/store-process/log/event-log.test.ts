/** Goal: the log tells an operator what happens to the regions, and a repeated event does not flood it. */
import type { ObservedPeer } from '#cluster/store/store-observer';
import { bytesOf, EMPTY_BYTES } from '#kit/bytes';
import type { Region } from '#kit/wire/meta';
import { EventLog, LogRateLimiter } from './event-log';
import type { Log } from './store-log';

let events: unknown[];
const log: Log = { write: (level, event, fields) => void events.push([level, event, fields]) };
beforeEach(() => (events = []));

const region = (version: number, confVer: number, stores: readonly number[], endKey = EMPTY_BYTES): Region => ({
  id: 7,
  startKey: EMPTY_BYTES,
  endKey,
  regionEpoch: { version, confVer },
  peers: stores.map((storeId) => ({ id: storeId, storeId })),
});
const peer = (role: string, term: number, of: Region): ObservedPeer =>
  ({ regionId: 7, region: of, inspect: () => ({ role, term }) }) as unknown as ObservedPeer;

test('elections, splits and moves of a region are noted once', () => {
  const { regions } = new EventLog(log);
  const [first, moved, split] = [region(1, 1, [1, 2]), region(1, 2, [1, 2, 3]), region(2, 2, [1, 2, 3], bytesOf('m'))];
  for (const state of [
    peer('follower', 1, first),
    peer('candidate', 2, first),
    peer('leader', 2, first),
    peer('leader', 2, first),
    peer('leader', 2, moved),
    peer('leader', 2, split),
    peer('follower', 3, split),
  ])
    regions.changed(state);
  expect(events).toEqual([
    ['info', 'started an election', { region: 7, term: 2 }],
    ['info', 'became leader', { region: 7, term: 2 }],
    ['info', 'replicas changed', { region: 7, stores: [1, 2, 3] }],
    ['info', 'region was split', { region: 7, range: 'the first key to "m"' }],
    ['info', 'is no longer leader', { region: 7, term: 3 }],
  ]);
});

test('a caller with a wrong token that tries again and again is noted once', () => {
  const eventLog = new EventLog(log);
  for (let port = 1; port < 100; port++) eventLog.refused('the token is wrong', `10.0.0.9:${port}`);
  expect(events).toEqual([['warn', 'call refused', { from: '10.0.0.9', reason: 'the token is wrong' }]]);
});

test('after a pause, the next report says how often it happened meanwhile', () => {
  let now = 0;
  const limiter = new LogRateLimiter(() => now);
  expect([limiter.admit('a'), limiter.admit('a'), limiter.admit('b'), limiter.admit('a')]).toEqual([
    0,
    undefined,
    0,
    undefined,
  ]);
  now = 30_000;
  expect(limiter.admit('a')).toBe(2);
});

test('a store that stops, and one that cannot be reached, are told apart; the reason is the cause alone', () => {
  const eventLog = new EventLog(log);
  eventLog.lost('10.0.0.2:20160', undefined);
  eventLog.lost('10.0.0.2:20160', 'connect ECONNREFUSED 10.0.0.2:20160');
  expect(events).toEqual([
    ['info', 'store has closed the connection', { address: '10.0.0.2:20160' }],
    ['warn', 'store cannot be reached', { address: '10.0.0.2:20160', reason: 'connect ECONNREFUSED 10.0.0.2:20160' }],
  ]);
});

test('a sync of the disk is noted if it was slow', () => {
  const eventLog = new EventLog(log);
  eventLog.synced(12);
  eventLog.synced(812.4);
  expect(events).toEqual([['warn', 'slow sync of the disk', { milliseconds: 812 }]]);
});
