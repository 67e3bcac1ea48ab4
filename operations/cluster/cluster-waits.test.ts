import type { ClusterStatus, RegionStatus, StoreStatus } from '#server/supervisor/cluster-status';

import { pendingRemoval, pendingRestart, pendingStart, regionsToMove } from './cluster-waits';

/** A cluster of four stores with one region, which is on the first three. */
function statusWith(region: Partial<RegionStatus>, changes: Record<number, Partial<StoreStatus>> = {}): ClusterStatus {
  const stores = [1, 2, 3, 4].map((id): StoreStatus => ({
    id,
    address: 'a',
    machine: null,
    process: 100 + id,
    state: 'up',
    answers: changes[id]?.process !== null,
    snapshotBytes: 0,
    regions: 1,
    leaders: 0,
    ...changes[id],
  }));
  const whole = { id: 1, startKey: '', endKey: '', stores: [1, 2, 3], pending: [], learners: [], joint: null };
  const regions = [{ ...whole, leader: 1, term: 6, lag: [], bytes: 0, ...region }];
  return {
    directory: 'no-such-directory',
    process: 1,
    replicas: 3,
    scheduler: 1,
    schedulerMembers: [],
    warnings: [],
    stores,
    regions,
  };
}

const DOWN = { process: null, state: 'down' } as const;

test('a start waits for leaders, and names the stores that are paused or do not run', async () => {
  expect(await pendingStart(statusWith({}))).toBeUndefined();
  expect(await pendingStart(statusWith({ leader: null }, { 2: { answers: false }, 3: DOWN }))).toMatchObject({
    what: 'a leader of 1 region',
    reason: 'store 2 does not answer (process 102); store 3 does not run',
  });
});

test('a removal makes progress while a snapshot arrives, but not because clients write', async () => {
  const progress = async (bytes: number, snapshotBytes: number) =>
    (await pendingRemoval(statusWith({ bytes }, { 4: { snapshotBytes } }), 3))!.progress;
  expect(await progress(0, 10)).not.toBe(await progress(0, 20));
  expect(await progress(0, 10)).toBe(await progress(99, 10));
});

test('a removal does not wait for a store that is down to take a replica, or to catch up', async () => {
  const gone = { process: null, state: 'tombstone' } as const;
  expect(await pendingRemoval(statusWith({}, { 3: gone, 4: DOWN }), 3)).toBeUndefined();
  expect(regionsToMove(statusWith({ pending: [2] }, { 2: DOWN }), 4)).toEqual([]);
  expect(regionsToMove(statusWith({ stores: [1, 2, 3, 4], learners: [4] }, { 3: gone, 4: DOWN }), 3)).toEqual([]);
});

test('a restart waits until the store has caught up, but not for a majority that does not run', async () => {
  expect(await pendingRestart(statusWith({ pending: [2] }), 2)).toMatchObject({ what: expect.stringContaining('up') });
  expect(await pendingRestart(statusWith({ pending: [3] }), 2)).toBeUndefined();
  expect(await pendingRestart(statusWith({ leader: null }, { 1: DOWN, 3: DOWN }), 2)).toBeUndefined();
});

test('a restarted store has not caught up while it is stalled, or while its leader cannot be asked', async () => {
  const unreachable = statusWith({ leaderAnswers: false }, { 1: { process: null, answers: false, heardBy: [3] } });
  const reason = 'store 1 runs, but cannot be reached from this machine at a';
  expect(await pendingRestart(statusWith({ stalled: [2] }), 2)).toMatchObject({ what: expect.stringContaining('up') });
  expect(await pendingRestart(unreachable, 2)).toMatchObject({ reason });
});

test('a machine has started if the leader serves, even if only other machines reach it', async () => {
  const unreachable = statusWith({ leaderAnswers: false }, { 1: { process: null, answers: false, heardBy: [3] } });
  expect(await pendingStart(unreachable)).toBeUndefined();
});
