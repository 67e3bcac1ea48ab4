import { EMPTY_BYTES, bytesOf } from '#kit/bytes';
import { MAX_TRANSACTION_KEY_BYTES } from '#kit/limits';
import { MAX_TIMESTAMP } from '#kit/mvcc/keys';
import * as wire from '#kit/wire/kvrpc';

import { MemoryStore } from './memory-store';
import { transactionCalls } from './transaction-service';

const KEY = bytesOf('a');
const MUTATIONS = [{ op: wire.Op.Put, key: KEY, value: bytesOf('v') }];

async function locked(lockTtl = 9) {
  const store = await MemoryStore.started();
  const calls = transactionCalls(store);
  await calls.kvPrewrite(
    wire.PrewriteRequest.create({ mutations: MUTATIONS, primaryLock: KEY, startVersion: 5n, lockTtl }),
  );
  return { store, calls };
}

test.each([0n, 4n, 5n, MAX_TIMESTAMP])(
  'a transaction from 5 on does not commit at %s, and keeps its lock',
  async (commitVersion) => {
    const { store, calls } = await locked();
    const lock = await store.records('lock');
    const committed = await calls.kvCommit(wire.CommitRequest.create({ startVersion: 5n, commitVersion, keys: [KEY] }));
    expect(committed.error?.abort).toContain('transaction 5 cannot commit at');
    if (commitVersion > 0n) {
      const resolved = await calls.kvResolveLock(wire.ResolveLockRequest.create({ startVersion: 5n, commitVersion }));
      expect(resolved.error?.abort).toContain('transaction 5 cannot commit at');
    }
    expect(await store.records()).toEqual([...lock, expect.stringContaining('transaction 5')]);
  },
);

test('the commit timestamp 0 resolves locks by rolling back', async () => {
  const { store, calls } = await locked();
  expect(await calls.kvResolveLock(wire.ResolveLockRequest.create({ startVersion: 5n }))).toEqual({});
  expect(await store.records()).toEqual([expect.stringContaining('rollback')]);
});

test('no transaction may start at the greatest timestamp: its rollback would block all later writes', async () => {
  const { store, calls } = await locked();
  const before = await store.records();
  const some = { startVersion: MAX_TIMESTAMP, keys: [KEY] };
  const refused = {
    code: 'InvalidArgument',
    message: expect.stringContaining('get the start timestamp from the scheduler'),
  };
  await expect(
    calls.kvPrewrite(wire.PrewriteRequest.create({ ...some, mutations: MUTATIONS, primaryLock: KEY })),
  ).rejects.toMatchObject(refused);
  await expect(calls.kvBatchRollback(some)).rejects.toMatchObject(refused);
  await expect(calls.kvCheckSecondaryLocks(some)).rejects.toMatchObject(refused);
  await expect(calls.kvCheckTxnStatus({ primaryKey: KEY, lockTs: MAX_TIMESTAMP, currentTs: 9n })).rejects.toMatchObject(
    refused,
  );
  expect(await store.records()).toEqual(before);
});

test('a lock with TTL 0 is a lock, not a rollback, for a client that asks for the transaction status', async () => {
  const { calls } = await locked(0);
  const { lockTtl } = await calls.kvCheckTxnStatus({ primaryKey: KEY, lockTs: 5n, currentTs: 6n });
  expect(lockTtl).toBeGreaterThan(0);
});

test('a secondary key that is too long is refused: nobody could ask for its lock', async () => {
  const { calls } = await locked();
  const secondaries = [new Uint8Array(MAX_TRANSACTION_KEY_BYTES + 1)];
  const request = wire.PrewriteRequest.create({
    mutations: MUTATIONS,
    primaryLock: EMPTY_BYTES,
    startVersion: 5n,
    useAsyncCommit: true,
    secondaries,
  });
  await expect(calls.kvPrewrite(request)).rejects.toMatchObject({ code: 'KeyTooLarge' });
});
