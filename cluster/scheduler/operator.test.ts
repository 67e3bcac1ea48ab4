import type { RegionInfo } from '#kit/scheduler/region-info';
import { RegionTree } from '#kit/scheduler/region-tree';
import { sampleInfo } from '#kit/scheduler/testing/sample-info';
import { withChangedRoles } from '#kit/store/roles';
import { ConfChangeType } from '#kit/wire/raft';
import type { ChangePeer } from '#kit/wire/scheduler';

import { type Operator, isDone, isOvertaken, nextOrder } from './operator';
import { OperatorProgress } from './operator-progress';
import { OperatorTable } from './operator-table';

const START = sampleInfo({ stores: [1, 2, 3] });
const OLD = { id: 101, storeId: 1 };
const NEW = { id: 104, storeId: 4 };
const MOVE: Operator = {
  regionId: 1,
  purpose: 'balance region',
  epoch: START.region.regionEpoch!,
  add: NEW,
  remove: OLD,
};
const TRANSFER: Operator = {
  ...MOVE,
  purpose: 'balance leader',
  add: undefined,
  remove: undefined,
  transferTo: { id: 102, storeId: 2 },
};
const everyone = () => true;

test('a move adds the new peer, waits until it catches up, transfers leadership to it, and drops the old one', () => {
  const orders = [
    START,
    sampleInfo({ stores: [1, 2, 3, 4], confVer: 2, pending: [4] }),
    sampleInfo({ stores: [1, 2, 3, 4], confVer: 2 }),
    sampleInfo({ stores: [4, 1, 2, 3], confVer: 2 }),
  ].map((info) => nextOrder(MOVE, info, everyone));
  expect(orders).toEqual([
    { changePeer: { peer: NEW, changeType: ConfChangeType.AddNode } },
    {},
    { transferLeader: { peer: NEW } },
    { changePeer: { peer: OLD, changeType: ConfChangeType.RemoveNode } },
  ]);
  expect(isDone(MOVE, sampleInfo({ stores: [4, 2, 3], confVer: 3 }))).toBe(true);
});

describe('with learners', () => {
  const withLearners: Operator = { ...MOVE, usesLearners: true };
  /** The region after a series of membership changes. */
  const after = (info: RegionInfo, ...changes: readonly ChangePeer[][]): RegionInfo => {
    const peers = new Map(info.region.peers.map((peer) => [peer.id, peer]));
    const region = changes.reduce((last, each) => withChangedRoles(last, { changes: each }), info.region);
    return { ...info, region, leader: peers.get(info.leader.id)! };
  };
  const add = [{ peer: NEW, changeType: ConfChangeType.AddLearnerNode }];
  const exchange = [
    { peer: NEW, changeType: ConfChangeType.AddNode },
    { peer: OLD, changeType: ConfChangeType.AddLearnerNode },
  ];
  const ledBy2 = sampleInfo({ stores: [2, 1, 3] });

  test('a new peer learns, and is exchanged for the old one in one change, which does not concern the leader', () => {
    const infos = [
      START,
      after(START, add),
      after(ledBy2, add),
      after(ledBy2, add, exchange),
      after(ledBy2, add, exchange, []),
    ];
    expect(infos.map((info) => nextOrder(withLearners, info, everyone))).toEqual([
      { changePeerV2: { changes: add } },
      { transferLeader: { peer: { id: 102, storeId: 2 } } },
      { changePeerV2: { changes: exchange } },
      {},
      { changePeer: { peer: OLD, changeType: ConfChangeType.RemoveNode } },
    ]);
    expect(infos.map((info) => [isDone(withLearners, info), isOvertaken(withLearners, info)])).toEqual(
      infos.map(() => [false, false]),
    );
  });

  test('the only voter stays one until the new peer leads', () => {
    const one = sampleInfo({ stores: [1] });
    const promoted = after(one, add, exchange.slice(0, 1));
    expect([after(one, add), promoted].map((info) => nextOrder(withLearners, info, everyone))).toEqual([
      { changePeerV2: { changes: exchange.slice(0, 1) } },
      { transferLeader: { peer: NEW } },
    ]);
    expect(isOvertaken(withLearners, promoted)).toBe(false);
  });

  test('a new replica is one that votes', () => {
    const addition: Operator = { ...withLearners, remove: undefined };
    expect(isDone(addition, after(START, add))).toBe(false);
    expect(isDone(addition, after(START, add, exchange.slice(0, 1)))).toBe(true);
  });
});

test('if the old peer becomes the leader in the middle of a move, the leadership is transferred again', () => {
  const info = sampleInfo({ stores: [1, 2, 3, 4], confVer: 2, term: 9 });
  expect(nextOrder(MOVE, info, ({ storeId }) => storeId === 3)).toEqual({
    transferLeader: { peer: { id: 103, storeId: 3 } },
  });
});

test('the leadership is not transferred to a pending peer', () => {
  const removal: Operator = { ...MOVE, add: undefined };
  expect(nextOrder(removal, sampleInfo({ stores: [1, 2, 3], pending: [2, 3] }), everyone)).toEqual({});
});

test('a new peer that is pending is not a new replica yet', () => {
  const addition: Operator = { ...MOVE, remove: undefined };
  expect(isDone(addition, sampleInfo({ stores: [1, 2, 3, 4], confVer: 2, pending: [4] }))).toBe(false);
  expect(isDone(addition, sampleInfo({ stores: [1, 2, 3, 4], confVer: 2 }))).toBe(true);
});

test.each([
  ['at the start', START, false],
  ['after its own addition', sampleInfo({ stores: [1, 2, 3, 4], confVer: 2 }), false],
  ['after its own addition and removal', sampleInfo({ stores: [2, 3, 4], confVer: 3 }), false],
  ['after a split', sampleInfo({ version: 2 }), true],
  ['after a change of members by others', sampleInfo({ stores: [1, 2], confVer: 2 }), true],
  ['after its addition and a removal by others', sampleInfo({ stores: [1, 2, 4], confVer: 3 }), true],
])('the epoch tells whether something else has changed the region: %s', (_, info, expected) => {
  expect(isOvertaken(MOVE, info)).toBe(expected);
});

test('an operator is repeated until it is done, overtaken, late, or its target store goes down', () => {
  let now = 0;
  const table = new OperatorTable(1_000, () => now);
  const allStores = { isUp: everyone, mayLead: everyone };
  table.add(MOVE);
  expect(() => table.add(MOVE)).toThrow('already has an operator');
  expect([table.advance(START), table.advance(START)]).toEqual([MOVE, MOVE]);
  expect(table.advance(sampleInfo({ version: 2 }))).toBeUndefined();
  table.add(TRANSFER);
  expect(table.advance(sampleInfo({ stores: [2, 1, 3] }))).toBeUndefined();
  table.add(MOVE);
  now = 1_000;
  table.giveUp(allStores);
  expect(table.get(1)).toBe(MOVE);
  now = 1_001;
  table.giveUp(allStores);
  expect(table.get(1)).toBeUndefined();
  table.add(MOVE);
  table.giveUp({ ...allStores, isUp: (storeId) => storeId !== 4 });
  expect(table.get(1)).toBeUndefined();
});

describe('an operator is late if its region makes no progress for the timeout', () => {
  const added = { stores: [1, 2, 3, 4], confVer: 2 };
  const catchingUp = (snapshotKilobytes: number | undefined, term = 1): RegionInfo => ({
    ...sampleInfo({ ...added, pending: [4], term }),
    snapshotKilobytes,
  });
  const leads = sampleInfo({ ...added, stores: [4, 1, 2, 3] });

  test.each<[string, RegionInfo[], boolean]>([
    ['the same step', [START, START], true],
    ['the next step', [START, catchingUp(0)], false],
    ['more of the snapshot', [catchingUp(1), catchingUp(2)], false],
    ['as much of the snapshot', [catchingUp(2), catchingUp(2)], true],
    ['a transfer that has begun again', [catchingUp(2), catchingUp(1)], true],
    ['the transfer of a new leader', [catchingUp(2), catchingUp(1, 2)], false],
    ['a leader that does not say how much it has sent', [catchingUp(undefined), catchingUp(undefined)], false],
    ['an earlier step', [leads, sampleInfo(added)], true],
  ])('%s', (_, infos, isLate) => {
    const progress = new OperatorProgress(MOVE, 1_000, 0);
    infos.forEach((info, i) => progress.update(info, 600 * i));
    expect(progress.isLate(1_200)).toBe(isLate);
  });
});

test('the influence of an operator is the part that the counters do not show yet', () => {
  const table = new OperatorTable(1_000, () => 0);
  const regions = new RegionTree();
  table.add(MOVE);
  const influences = [START, sampleInfo({ stores: [4, 1, 2, 3], confVer: 2 })].map((info) => {
    regions.put(info);
    return [1, 2, 4].map((storeId) => table.influenceOn(storeId, regions));
  });
  expect(influences).toEqual([
    [
      { size: -10, leaders: -1 },
      { size: 0, leaders: 0 },
      { size: 10, leaders: 1 },
    ],
    [
      { size: -10, leaders: 0 },
      { size: 0, leaders: 0 },
      { size: 0, leaders: 0 },
    ],
  ]);
});
