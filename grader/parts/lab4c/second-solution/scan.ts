// Reads a range of keys at a timestamp.
import { locked } from '#kit/mvcc/key-errors';
import { nextUserKey } from '#kit/mvcc/keys';
import type { MvccStore, MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import { KvPair, type ScanRequest, ScanResponse } from '#kit/wire/kvrpc';
import { getLock, getValue } from '#labs/lab4a/mvcc';
import { nextKey } from '#labs/lab4c/scanner';

export function kvScan(store: MvccStore, { startKey, limit, version }: ScanRequest): Promise<ScanResponse> {
  return store.read(version, async (transaction) => {
    const pairs: KvPair[] = [];
    for (let from = startKey; pairs.length < limit;) {
      const key = await nextKey(transaction, from);
      if (!key) break;
      const pair = await pairOf(transaction, key);
      if (pair) pairs.push(pair);
      from = nextUserKey(key);
    }
    return ScanResponse.create({ pairs });
  });
}

async function pairOf(transaction: MvccTransaction, key: Uint8Array): Promise<KvPair | undefined> {
  const lock = await getLock(transaction, key);
  if (lock && lock.startTimestamp <= transaction.startTimestamp)
    return KvPair.create({ key, error: locked(key, lock) });
  const value = await getValue(transaction, key);
  return value && KvPair.create({ key, value });
}
