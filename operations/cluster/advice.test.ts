/** Goal: trouble that a student's code can cause points to that code, and other trouble does not. */
import type { ClusterFile } from '#server/directory/cluster-record';
import type { ClusterStatus, StoreStatus } from '#server/supervisor/cluster-status';

import { adviceFor } from './advice';

const OWN_CODE = { solution: 'my code', ranOwnCode: true } as const;
const GRADE = "npx typekv grade --solution 'my code'";

function advice(code: Partial<ClusterFile>, leader: number | null, third: Partial<StoreStatus> = {}): string {
  const stores = [1, 2, 3].map((id): StoreStatus => {
    const up = { id, address: `a:${id}`, machine: 'a', process: id, answers: true, regions: 1, leaders: 0 };
    return { ...up, state: 'up', snapshotBytes: 0, ...(id === 3 && third) };
  });
  const region = { id: 1, startKey: '', endKey: '', stores: [1, 2, 3], pending: [], learners: [], joint: null };
  const status: ClusterStatus = {
    directory: 'data',
    process: 1,
    replicas: 3,
    scheduler: null,
    schedulerMembers: [],
    warnings: [],
    stores,
    regions: [{ ...region, leader, term: 6, lag: [], bytes: 0 }],
  };
  const addresses = new Map(stores.map(({ id, address }) => [id, address!]));
  return adviceFor(status, { record: { addresses, initialized: new Set(), ...code } }).join('\n');
}

const down = (kind: 'crashed' | 'blocked' | 'missing'): Partial<StoreStatus> => ({
  state: 'down',
  process: null,
  answers: false,
  problem: { kind, message: '' },
});

test('a missing leader, a silent store and a crash point to the tests, unless the reference runs', () => {
  const troubles = (code: Partial<ClusterFile>): string[] => [
    advice(code, null),
    advice(code, 1, { answers: false }),
    advice(code, 1, down('crashed')),
  ];
  for (const text of troubles(OWN_CODE)) {
    expect(text).toContain(GRADE);
    expect(text).toContain("npx typekv grade production --solution 'my code'");
  }
  for (const text of troubles({})) expect(text).not.toContain('grade');
});

test('the code is not blamed in a healthy cluster, or for a full disk or a missing folder', () => {
  expect(advice(OWN_CODE, 1)).toBe('');
  for (const kind of ['blocked', 'missing'] as const) expect(advice(OWN_CODE, 1, down(kind))).not.toContain('code');
});

test('data that wrong code may have written are named even if the reference runs, and never to be deleted', () => {
  for (const text of [advice({ ranOwnCode: true }, null), advice({}, 1, down('crashed'))]) {
    expect(text).toMatch(/damaged the data in data.*another --directory/);
    expect(text).not.toMatch(/delete|remove/i);
  }
  expect(advice({}, null)).toBe('');
});

test('a cluster without lab3 is not advised to replace a store, because it would refuse', () => {
  expect(advice({}, 1, down('missing'))).toMatch(/^(?![^]*replace-store)[^]*kv export/);
});

test('a machine whose store was removed frees its port before it joins again', () => {
  const scheduler = { founders: [1], initialized: new Set([3]), replicas: 3 };
  const record: Partial<ClusterFile> = { addresses: new Map([[3, 'a:3']]), scheduler };
  expect(advice(record, 1, { state: 'tombstone' }).match(/(?<=npx typekv cluster ).*/g)).toEqual([
    'stop --directory data',
    'join a:1 --detach --listen a:3 --directory data-new',
  ]);
});
