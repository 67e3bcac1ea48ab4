/**
 * Goal: in a network fault, the status says what the stores know. Method: three machines have one store each, and one
 * region. Each test invents their answers, and reads the status on the machine of store 1.
 */
import type { PeerInspection, StoreInspection } from '#server/store-process/store-inspection';
import { MetricsCollector } from '#server/store-process/store-metrics';
import { type ClusterStatus, clusterStatus, isComplete, type KnownStore } from '#server/supervisor/cluster-status';

import { adviceFor } from './advice';
import { describeStatus } from './describe-status';

interface Answer extends Partial<StoreInspection> {
  /** The store's peer of the region. */
  readonly peer?: Partial<PeerInspection>;
  /** Its peer of the scheduler's group. Default: the same. */
  readonly member?: Partial<PeerInspection>;
}

const ALL = [1, 2, 3];

/** @param answers by store, beginning with store 1; `undefined` if it does not answer */
function statusOf(leader: number, ...answers: (Answer | undefined)[]): ClusterStatus {
  const known = answers.map((answer, i): KnownStore => {
    const id = i + 1;
    const store = { id, address: `m${id}:20160`, isElsewhere: id !== 1 };
    if (answer === undefined) return { ...store, process: undefined, inspection: undefined };
    const region = { regionId: 1, startKey: '', endKey: '', version: 1, confVer: 1, stores: ALL };
    const usual = { ...region, term: 6, leads: id === leader, leader, pending: [], lag: [] };
    const { peer, member = peer, ...rest } = answer;
    const inspection = {
      peers: [{ ...usual, ...peer }],
      schedulerPeer: { ...usual, ...member },
      schedulerVoters: ALL,
      ...(id === leader && { scheduler: { members: ALL, stores: [] } }),
      tombstones: {},
      schedulerTerm: 6,
      heard: ALL,
      receivesSnapshot: false,
      metrics: new MetricsCollector().collect(0, []),
      ...rest,
    };
    return { ...store, process: 100 + id, inspection };
  });
  return clusterStatus('no-such-directory', 3, known);
}

function advice(status: ClusterStatus): string[] {
  const scheduler = { founders: [1], initialized: new Set([1]), replicas: 3 };
  const record = { addresses: new Map([[1, 'm1:20160']]), initialized: new Set([1]), scheduler };
  return adviceFor(status, { record: { ...record, solution: 'mine', ranOwnCode: true } });
}

const textOf = (status: ClusterStatus): string => describeStatus(status).join('\n');

describe('a stalled replica', () => {
  test('is named, and does not count when a machine is lost', () => {
    expect(textOf(statusOf(1, {}, {}, {}))).not.toContain('Warning');
    expect(describeStatus(statusOf(1, { peer: { stalled: [3] } }, {}, {})).slice(-7)).toEqual([
      'Warning:',
      '  Store 3 makes no progress in 1 region and the scheduler.',
      '  Such a replica is behind its leader, or cut off from it.',
      '  Check the network between the stores, their disks, and their logs.',
      '  The loss of machine m1 would stop 1 region and the scheduler.',
      '  The loss of machine m2 would stop 1 region and the scheduler.',
      '  The reason is that a replica makes no progress.',
    ]);
  });

  test("can be one of the scheduler's group alone", () => {
    const status = statusOf(1, { member: { stalled: [2] } }, {}, {});
    expect([status.schedulerStalled, status.regions[0]!.stalled]).toEqual([[2], undefined]);
    expect(status.warnings[0]).toBe('The loss of machine m1 would stop the scheduler.');
  });

  test('can have the whole log of an idle leader, if it hears nothing from that leader', () => {
    const cutOff = { peer: { leader: 0, missesLeader: true } };
    expect(statusOf(1, {}, {}, cutOff)).toMatchObject({ schedulerStalled: [3], regions: [{ stalled: [3] }] });
    expect(statusOf(1, { peer: { stalled: [3] } }, {}, cutOff).regions[0]!.stalled).toEqual([3]);
    expect(statusOf(1, { peer: { stores: [1, 2] } }, {}, cutOff).regions[0]!.stalled).toBeUndefined();
    expect(textOf(statusOf(0, cutOff, cutOff, cutOff))).not.toContain('no progress');
  });

  test.each<[string, Answer, Answer | undefined, number[] | undefined]>([
    ['its store receives one', {}, { receivesSnapshot: true }, undefined],
    ['its store cannot be asked', {}, undefined, undefined],
    ['its store receives none', {}, {}, [3]],
    ['its leader hears nothing from its store', { heard: [2] }, { receivesSnapshot: true }, [3]],
  ])('that needs a snapshot is reported only without a good reason: %s', (_, first, third, stalled) => {
    const status = statusOf(1, { ...first, peer: { stalled: [3], pending: [3] } }, {}, third);
    expect(status.regions[0]!.stalled).toEqual(stalled);
  });

  test('on a store that is down gets no second message', () => {
    const text = textOf(statusOf(1, { peer: { stalled: [3] }, heard: [2] }, { heard: [1] }, undefined));
    expect(text).toContain('store 3 is down.');
    expect(text).not.toContain('no progress');
  });
});

describe('a store that does not answer', () => {
  test('is unreachable if another store hears from it, and gets no advice for a lost store', () => {
    const status = statusOf(2, { heard: [2] }, {}, undefined);
    expect(status.stores[2]).toMatchObject({ state: 'up', process: null, answers: false, heardBy: [2] });
    expect(textOf(status)).toContain('store 3 cannot be reached from this machine, but it runs.');
    expect(textOf(status)).not.toContain('down');
    expect(advice(status)).toEqual([]);
    expect(status.warnings).toEqual([
      'The loss of machine m2 would stop 1 region and the scheduler.',
      'The reason is that a store cannot be reached from this machine.',
    ]);
  });

  test('is down if nobody hears from it, and the advice names the network too', () => {
    const status = statusOf(3, { heard: [] }, undefined, undefined);
    expect(status).toMatchObject({ scheduler: null, regions: [{ leader: null }] });
    expect(status.stores.map(({ state }) => state)).toEqual(['up', 'down', 'down']);
    expect(advice(status)).toContainEqual(expect.stringContaining('check the network'));
  });

  test('is down if it belongs to this machine and has no process, whatever the others have heard', () => {
    expect(statusOf(2, undefined, {}, {}).stores[0]).toMatchObject({ state: 'down', heardBy: undefined });
  });

  test('is the leader and the scheduler if a follower hears from it', () => {
    const status = statusOf(3, { heard: [2], peer: { leader: 0, missesLeader: true } }, {}, undefined);
    expect(status).toMatchObject({
      scheduler: 3,
      schedulerMembers: ALL,
      schedulerStalled: [1],
      regions: [{ leader: 3, leaderAnswers: false, stalled: [1] }],
    });
    expect(isComplete(status.regions)).toBe(false);
    expect(advice(status)).toEqual([]);
    expect(textOf(status)).not.toContain('no leader');
    expect(describeStatus(status).filter((line) => line.length > 80)).toEqual([]);
  });

  test('is not the leader if a later term has begun', () => {
    const status = statusOf(3, { heard: [2], peer: { leader: 0, term: 7 } }, {}, undefined);
    expect(status).toMatchObject({ scheduler: null, regions: [{ leader: null }] });
  });
});
