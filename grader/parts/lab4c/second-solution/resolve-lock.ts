// Ends a transaction on all keys of a region that have its lock.
import { decodeLockKey } from '#kit/mvcc/keys';
import { decodeLock } from '#kit/mvcc/lock';
import type { MvccStore, MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import { type ResolveLockRequest, ResolveLockResponse } from '#kit/wire/kvrpc';
import { getLock } from '#labs/lab4a/mvcc';
import { commitKey } from '#labs/lab4b/commit';
import { rollbackKey } from '#labs/lab4c/batch-rollback';

export async function kvResolveLock(
  store: MvccStore,
  { startVersion, commitVersion }: ResolveLockRequest,
): Promise<ResolveLockResponse> {
  const keys = await store.read(startVersion, lockedKeys);
  if (keys.length === 0) return ResolveLockResponse.create();
  return store.update(startVersion, keys, async (transaction) => {
    for (const key of keys.toReversed()) {
      // Choice: a key that was ended in the other way may be answered "with an error or without one". It is skipped.
      if ((await getLock(transaction, key))?.startTimestamp !== startVersion) continue;
      await (commitVersion === 0n ? rollbackKey(transaction, key) : commitKey(transaction, key, commitVersion));
    }
    return ResolveLockResponse.create();
  });
}

async function lockedKeys({ reader, startTimestamp }: MvccTransaction): Promise<Uint8Array[]> {
  const keys: Uint8Array[] = [];
  const locks = reader.iterator('lock');
  try {
    for (let lock = await locks.next(); lock; lock = await locks.next()) {
      if (decodeLock(lock.value).startTimestamp === startTimestamp) keys.push(decodeLockKey(lock.key));
    }
    return keys;
  } finally {
    locks.close();
  }
}
