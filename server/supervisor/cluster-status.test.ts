import { StoreState } from '#kit/wire/meta';
import { clusterStatus, type KnownStore } from './cluster-status';
import type { PeerInspection, SchedulerInspection } from '#server/store-process/store-inspection';
import { MetricsCollector } from '#server/store-process/store-metrics';
import { samplePeer } from '#server/store-process/testing/sample-peer';

function peer(changes: Partial<PeerInspection>): PeerInspection {
  return samplePeer({ leads: false, ...changes });
}

function store(id: number, peers: readonly PeerInspection[], scheduler?: SchedulerInspection): KnownStore {
  return {
    id,
    address: `127.0.0.1:${id}`,
    process: 100 + id,
    inspection: {
      peers,
      tombstones: {},
      ...(scheduler && { scheduler, schedulerTerm: 5 }),
      metrics: new MetricsCollector().collect(0, []),
    },
  };
}

const regionsOf = (...known: KnownStore[]) => clusterStatus('d', 3, known).regions;

test('a region is as its leader knows it, also if another store still believes that it leads', () => {
  const old = peer({ leads: true, term: 4, bytes: 7 });
  const leader = peer({ leads: true, confVer: 2, stores: [4, 2, 3], pending: [4], bytes: 9 });
  const expected = [
    {
      id: 1,
      startKey: '',
      endKey: '',
      stores: [2, 3, 4],
      pending: [4],
      learners: [],
      joint: null,
      leader: 2,
      term: 5,
      lag: [],
      bytes: 9,
    },
  ];
  expect(regionsOf(store(1, [old]), store(2, [leader]), store(3, [peer({})]))).toEqual(expected);
  expect(regionsOf(store(3, [peer({})]), store(2, [leader]), store(1, [old]))).toEqual(expected);
});

test('a region without a leader is shown as its newest member knows it', () => {
  const newer = peer({ confVer: 3, stores: [2, 3] });
  expect(regionsOf(store(1, [peer({})]), store(2, [newer]))).toMatchObject([
    { leader: null, stores: [2, 3], bytes: null },
  ]);
});

test('the scheduler knows which stores are leaving; the process that started them knows which are down', () => {
  const address = '';
  const scheduler = {
    members: [1, 2, 3],
    stores: [
      { id: 1, address, state: StoreState.Up },
      { id: 2, address, state: StoreState.Offline },
    ],
  };
  const down = { id: 3, address: '127.0.0.1:3', process: undefined, inspection: undefined };
  const removed = { id: 4, address: null, process: undefined, inspection: undefined };
  const status = clusterStatus('d', 3, [store(1, [peer({ leads: true })], scheduler), store(2, []), down, removed]);
  expect(status.scheduler).toBe(1);
  expect(status.stores.map(({ state, regions, leaders }) => [state, regions, leaders])).toEqual([
    ['up', 1, 1],
    ['leaving', 1, 0],
    ['down', 1, 0],
    ['tombstone', 0, 0],
  ]);
});

test.each([
  ['is paused', { answers: false }],
  ['was killed after its answer', { process: undefined }],
])('a store that %s is neither a leader nor the scheduler', (_, changes) => {
  const gone = { ...store(1, [peer({ leads: true })], { members: [1, 2, 3], stores: [] }), ...changes };
  expect(clusterStatus('d', 3, [gone, store(2, [peer({})])])).toMatchObject({
    scheduler: null,
    regions: [{ leader: null }],
    stores: [{ leaders: 0, answers: false }, { answers: true }],
  });
});

test('a scheduler of an older term is not shown', () => {
  const member = (id: number, schedulerTerm: number, claims: boolean): KnownStore => {
    const known = store(id, [], claims ? { members: [1, 2, 3], stores: [] } : undefined);
    return { ...known, inspection: { ...known.inspection!, schedulerTerm } };
  };
  expect(clusterStatus('d', 3, [member(1, 6, true), member(2, 7, true)]).scheduler).toBe(2);
  expect(clusterStatus('d', 3, [member(1, 6, true), member(2, 7, false)]).scheduler).toBeNull();
});

test('a region without a leader is as its highest epoch knows it, and a store that has left it is named', () => {
  const left = store(3, []);
  const known = [
    store(1, [peer({ term: 9, stores: [1, 2] })]),
    store(2, [peer({ confVer: 2 })]),
    { ...left, inspection: { ...left.inspection!, tombstones: { 1: 3 } } },
  ];
  expect(regionsOf(...known)).toMatchObject([{ stores: [1, 2, 3], departed: [3], term: 9 }]);
});
