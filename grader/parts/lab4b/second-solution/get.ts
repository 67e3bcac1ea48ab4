// Reads one key at a timestamp.
import { locked } from '#kit/mvcc/key-errors';
import type { MvccStore } from '#kit/mvcc/mvcc-transaction';
import { type GetRequest, GetResponse } from '#kit/wire/kvrpc';
import { getLock, getValue } from '#labs/lab4a/mvcc';

export function kvGet(store: MvccStore, { key, version }: GetRequest): Promise<GetResponse> {
  return store.read(version, async (transaction) => {
    // Choice: both reads only have to use one snapshot. They run at the same time.
    const [value, lock] = await Promise.all([getValue(transaction, key), getLock(transaction, key)]);
    if (lock && lock.startTimestamp <= version) return GetResponse.create({ error: locked(key, lock) });
    return GetResponse.create(value ? { value } : { notFound: true });
  });
}
