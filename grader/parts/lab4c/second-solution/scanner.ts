// Finds the next key that has a lock or a record.
import type { KeyRange } from '#kit/engine';
import { decodeUserKey, lockKey } from '#kit/mvcc/keys';
import type { MvccTransaction } from '#kit/mvcc/mvcc-transaction';

export async function nextKey(transaction: MvccTransaction, start: Uint8Array): Promise<Uint8Array | undefined> {
  const written = await firstKey(transaction, 'write', { start: lockKey(start) });
  // Choice: instead of comparing two results, the first one limits the search among the locks.
  const lockedBefore = await firstKey(transaction, 'lock', { start: lockKey(start), end: written && lockKey(written) });
  return lockedBefore ?? written;
}

async function firstKey({ reader }: MvccTransaction, cf: string, range: KeyRange): Promise<Uint8Array | undefined> {
  const iterator = reader.iterator(cf, { ...range, expected: 1 });
  try {
    const entry = await iterator.next();
    return entry && decodeUserKey(entry.key);
  } finally {
    iterator.close();
  }
}
