/**
 * Goal: when `RunEvidence` says what a request found on a key, it uses the data that the store had at the time of the
 * request. Method: log a few requests together with the data that the store had for each, and query the evidence.
 */
import type { StoreConnection } from '#cluster/client/store-connection';
import type { StoreMethods } from '#cluster/services/store-methods';
import { transaction, writes } from '#harness/checkers/snapshot-isolation/testing/scripted-transactions';
import type { StoreGroup } from '#harness/scenario/store/store-group';
import type { Simulation } from '#harness/simulation/simulation';
import { bytesOf } from '#kit/bytes';
import { MemTree } from '#kit/engines/mem-tree';
import { lockKey, versionKey } from '#kit/mvcc/keys';
import { encodeLock } from '#kit/mvcc/lock';
import { WriteKind, encodeWrite } from '#kit/mvcc/write';
import { BatchRollbackRequest, GetRequest, GetResponse, PrewriteRequest, PrewriteResponse } from '#kit/wire/kvrpc';

import { RequestLog } from './request-log';
import { RunEvidence } from './run-evidence';

const KEY = bytesOf('x');
const WRITER = transaction(1, [2, 4], [writes('x', '1')]);
const READER = transaction(2, [5], []);
const OTHER = transaction(3, [3], [], { status: 'aborted' });

const lock = encodeLock({ primary: KEY, startTimestamp: 2n, ttlMs: 100, kind: WriteKind.Put });
const LOCKED = MemTree.empty().apply([{ type: 'put', cf: 'lock', key: lockKey(KEY), value: lock }]);
const record = encodeWrite({ kind: WriteKind.Put, startTimestamp: 2n });
const COMMITTED = MemTree.empty().apply([{ type: 'put', cf: 'write', key: versionKey(KEY, 4n), value: record }]);

const rollbackRecord = encodeWrite({ kind: WriteKind.Rollback, startTimestamp: 2n });
const ROLLED_BACK = MemTree.empty().apply([
  { type: 'put', cf: 'write', key: versionKey(KEY, 2n), value: rollbackRecord },
]);

/**
 * A fake run in which each request takes one microsecond, and the test decides which data the store has at that time.
 */
class Run {
  private readonly simulation = { now: 0, trace: { keepsEvents: true } };
  private readonly log = new RequestLog(this.simulation as unknown as Simulation);
  private readonly connection: StoreConnection;

  constructor(private data = MemTree.empty()) {
    this.connection = this.log.observed({
      call: (_, method) => Promise.resolve({ kind: 'answered', response: this.answer(method) as never }),
    });
  }

  private answer(method: keyof StoreMethods): unknown {
    return method === 'kvGet' ? GetResponse.create({}) : PrewriteResponse.create({});
  }

  async send<Method extends keyof StoreMethods>(
    method: Method,
    request: StoreMethods[Method]['request'],
    data: MemTree,
  ): Promise<void> {
    this.data = data;
    this.simulation.now += 10;
    const answer = this.connection.call(1, method, request, 100);
    this.log.onReader!(1, data);
    await answer;
  }

  get evidence(): RunEvidence {
    const group = {
      regionOf: () => ({ id: 1 }),
      leader: () => ({ disk: { tree: this.data } }),
    } as unknown as StoreGroup;
    return new RunEvidence([WRITER, READER, OTHER], this.log, group, () => '');
  }
}

const get = GetRequest.create({ key: KEY, version: 5n });
const prewrite = PrewriteRequest.create({ startVersion: 2n, mutations: [{ op: 0, key: KEY, value: KEY }] });
const rollback = BatchRollbackRequest.create({ startVersion: 3n, keys: [KEY] });

test.each([
  ['lock', LOCKED],
  ['version', COMMITTED],
  ['rollback', ROLLED_BACK],
  ['nothing', MemTree.empty()],
])('a read met: %s', async (state, data) => {
  const run = new Run();
  await run.send('kvGet', get, data);
  expect(run.evidence.foundBy(READER, 'read', 'x', WRITER)).toBe(state);
});

test('a read met nothing any more if the key had been locked before', async () => {
  const run = new Run();
  await run.send('kvPrewrite', prewrite, MemTree.empty());
  await run.send('kvGet', get, MemTree.empty());
  expect(run.evidence.foundBy(READER, 'read', 'x', WRITER)).toBe('removed');
});

test('only the last of several reads counts, and a key that was not read says nothing', async () => {
  const run = new Run();
  await run.send('kvGet', get, LOCKED);
  await run.send('kvGet', get, COMMITTED);
  expect(run.evidence.foundBy(READER, 'read', 'x', WRITER)).toBe('version');
  expect(run.evidence.foundBy(READER, 'read', 'y', WRITER)).toBeUndefined();
});

test('a rollback has removed a committed write if the write is missing and its key had another rollback', async () => {
  const removed = async (data: MemTree, ...rollbacks: BatchRollbackRequest[]): Promise<number | undefined> => {
    const run = new Run();
    await run.send('kvPrewrite', prewrite, MemTree.empty());
    for (const each of rollbacks) await run.send('kvBatchRollback', each, data);
    return run.evidence.removedBy(WRITER, 'x')?.id;
  };
  expect(await removed(MemTree.empty(), rollback)).toBe(OTHER.id);
  expect(await removed(LOCKED, rollback)).toBeUndefined();
  expect(await removed(COMMITTED, rollback)).toBeUndefined();
  expect(await removed(MemTree.empty())).toBeUndefined();
  expect(await removed(MemTree.empty(), { ...rollback, startVersion: 2n })).toBeUndefined();
});
