import { MACHINE_LABEL } from '#cluster/scheduler/machines';
import { StoreState } from '#kit/wire/meta';
import { machineName } from '#server/grpc/listen-address';
import { MetricsCollector } from '#server/store-process/store-metrics';

import { type ClusterStatus, clusterStatus } from './cluster-status';
import { checkReplacement } from './machine-warnings';

/** @param layout one letter per store: its machine. Store 1 leads the only region, and is the scheduler */
function statusOf(layout: string, { region = [1, 2, 3], members = [1, 2, 3], down = 0 } = {}): ClusterStatus {
  const stores = layout.split('').map((value, i) => ({
    id: i + 1,
    address: `router:${i}`,
    state: StoreState.Up,
    label: { key: MACHINE_LABEL, value },
  }));
  const epoch = { version: 1, confVer: 1, term: 1 };
  const peer = { regionId: 1, startKey: '', endKey: '', ...epoch, stores: region, leads: true, pending: [], lag: [] };
  const inspection = {
    peers: [peer],
    tombstones: {},
    scheduler: { stores, members },
    schedulerTerm: 1,
    metrics: new MetricsCollector().collect(0, []),
  };
  const known = stores.map(({ id, address }) => ({
    id,
    address,
    process: id === down ? undefined : id,
    inspection: id === 1 ? inspection : undefined,
  }));
  return clusterStatus('d', region.length, known);
}

test('there is no warning on one machine, or if every machine can be lost', () => {
  expect([statusOf('aaa').warnings, statusOf('abca').warnings]).toEqual([[], []]);
});

test('a warning names the machine, what its loss would stop, and what to do', () => {
  expect(statusOf('aab').warnings).toEqual([
    'The loss of machine a would stop 1 region and the scheduler.',
    expect.stringContaining('Add a store on another machine'),
  ]);
  expect(statusOf('aabc', { region: [1, 3, 4] }).warnings).toEqual([
    'The loss of machine a would stop the scheduler.',
    expect.stringContaining('The scheduler moves replicas'),
  ]);
  expect(statusOf('abc', { down: 2 }).warnings).toEqual([
    expect.stringContaining('machine a'),
    expect.stringContaining('machine c'),
    expect.stringContaining('a store is down'),
  ]);
  expect(statusOf('abc', { region: [1] }).warnings.at(-1)).toContain('--replicas 3');
});

test('a store is not replaced on another machine if replicas would then share a machine', () => {
  const replace = (layout: string, machine: string) => () => {
    const status = statusOf(layout, { down: 2 });
    checkReplacement(status, status.stores[1]!, machine);
  };
  expect(replace('abc', 'a')).toThrow('would put 2 replicas of a region on one machine');
  for (const allowed of [replace('abc', 'b'), replace('abcd', 'a'), replace('aaa', 'a')]) expect(allowed).not.toThrow();
});

test('stores share a machine only if they have the same host name and the same hosts in their addresses', () => {
  const names = [
    machineName({ address: '127.0.0.1:1', listen: '127.0.0.1:1' }, 'a'),
    machineName({ address: '127.0.0.2:1', listen: '127.0.0.2:1' }, 'a'),
    machineName({ address: 'router:1', listen: '0.0.0.0:1' }, 'a'),
    machineName({ address: 'router:2', listen: '0.0.0.0:1' }, 'b'),
    machineName({ address: 'router:3', listen: '10.0.0.3:1' }, 'b'),
  ];
  expect(new Set(names).size).toBe(names.length);
  expect(machineName({ address: '127.0.0.1:2', listen: '127.0.0.1:2' }, 'a')).toBe(names[0]);
});
