// The first phase of a commit: locks keys and stores their values.
import { locked, writeConflict } from '#kit/mvcc/key-errors';
import type { MvccStore, MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import { WriteKind, writeKindOf } from '#kit/mvcc/write';
import { type KeyError, type PrewriteRequest, PrewriteResponse, WriteConflict } from '#kit/wire/kvrpc';
import { getLock, mostRecentWrite, putLock, putValue } from '#labs/lab4a/mvcc';

export function kvPrewrite(store: MvccStore, request: PrewriteRequest): Promise<PrewriteResponse> {
  const { mutations, startVersion, primaryLock, lockTtl } = request;
  const keys = mutations.map(({ key }) => key);
  return store.update(startVersion, keys, async (transaction) => {
    // Choice: only the errors have an order. All keys are examined at the same time.
    const findings = await Promise.all(keys.map((key) => examine(transaction, key)));
    const errors = findings.filter((finding) => typeof finding !== 'string');
    if (errors.length > 0) return PrewriteResponse.create({ errors });
    for (const { op, key, value } of mutations.filter((_, position) => findings[position] === 'free')) {
      const kind = writeKindOf(op);
      if (kind === WriteKind.Put) putValue(transaction, key, value);
      putLock(transaction, key, { primary: primaryLock, startTimestamp: startVersion, ttlMs: lockTtl, kind });
    }
    return PrewriteResponse.create();
  });
}

async function examine(transaction: MvccTransaction, key: Uint8Array): Promise<'free' | 'ours' | KeyError> {
  const lock = await getLock(transaction, key);
  if (lock) return lock.startTimestamp === transaction.startTimestamp ? 'ours' : locked(key, lock);
  const newest = await mostRecentWrite(transaction, key);
  if (!newest || newest.commitTimestamp < transaction.startTimestamp) return 'free';
  // Choice: the other fields of a conflict "can be empty". They are.
  return writeConflict(WriteConflict.create({ conflictTs: newest.commitTimestamp }));
}
