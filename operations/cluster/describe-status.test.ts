import type { ClusterStatus } from '#server/supervisor/cluster-status';

import { describeRegions, describeStatus } from './describe-status';

test('a region that was not measured does not count as empty', () => {
  expect(describeRegions([{ bytes: null }])).toBe('1 region');
  expect(describeRegions([{ bytes: null }, { bytes: 2048 }])).toBe('2 regions with at least 2.0 KiB');
  expect(describeRegions([{ bytes: 0 }, { bytes: 2048 }])).toBe('2 regions with 2.0 KiB');
});

test.each([
  [[], undefined],
  [[4], '1 region has a replica on a store that is down.'],
  [[2, 3], '2 regions have a replica on a store that is down.'],
])('with the stores %j down, the status counts the regions that have a replica there', (down: number[], line) => {
  const store = { address: 'a:1', machine: 'a', process: 1, answers: true, snapshotBytes: 0, regions: 1, leaders: 0 };
  const region = { startKey: '', endKey: '', pending: [], learners: [], joint: null, leader: 1, term: 6, lag: [] };
  const status: ClusterStatus = {
    directory: 'data',
    process: 1,
    replicas: 3,
    scheduler: null,
    schedulerMembers: [],
    warnings: [],
    stores: [1, 2, 3, 4].map((id) => ({ ...store, id, state: down.includes(id) ? 'down' : 'up' })),
    regions: [3, 4].map((id) => ({ ...region, id, stores: [1, 2, id], bytes: 0 })),
  };
  expect(describeStatus(status).find((each) => each.includes('a replica on'))).toBe(line);
});
