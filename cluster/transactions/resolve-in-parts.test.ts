import { bytesOf } from '#kit/bytes';
import * as wire from '#kit/wire/kvrpc';

import { MemoryStore } from './memory-store';
import { transactionCalls } from './transaction-service';

test('many locks are rolled back by several requests, and only the last succeeds', async () => {
  const store = await MemoryStore.started();
  const calls = transactionCalls(store);
  const keys = Array.from({ length: 80 }, (_, i) => bytesOf(String(i).padEnd(3_000, '.')));
  const mutations = keys.map((key) => ({ op: wire.Op.Put, key, value: bytesOf('v') }));
  const primaryLock = bytesOf('primary');
  await calls.kvPrewrite(wire.PrewriteRequest.create({ mutations, primaryLock, startVersion: 5n, lockTtl: 9 }));
  const request = wire.ResolveLockRequest.create({ startVersion: 5n });
  expect((await calls.kvResolveLock(request)).error?.retryable).toContain('more locks');
  expect((await calls.kvResolveLock(request)).error).toBeUndefined();
  expect(await store.records('lock')).toHaveLength(0);
});
