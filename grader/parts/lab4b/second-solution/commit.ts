// The second phase of a commit: turns locks into records.
import { printBytes } from '#kit/bytes';
import { aborted } from '#kit/mvcc/key-errors';
import type { MvccStore, MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import { WriteKind } from '#kit/mvcc/write';
import { type CommitRequest, CommitResponse, type KeyError } from '#kit/wire/kvrpc';
import { currentWrite, deleteLock, getLock, putWrite } from '#labs/lab4a/mvcc';

export function kvCommit(
  store: MvccStore,
  { startVersion, commitVersion, keys }: CommitRequest,
): Promise<CommitResponse> {
  return store.update(startVersion, keys, async ({ reader, startTimestamp, batch }) => {
    // Choice: a failed request must write nothing. The operations go into a draft, so the real batch is never emptied.
    const draft: MvccTransaction = { reader, startTimestamp, batch: [] };
    // Choice: the page does not say which key's error is returned. It is that of the last one.
    for (const key of keys.toReversed()) {
      const error = await commitKey(draft, key, commitVersion);
      if (error) return CommitResponse.create({ error });
    }
    for (const operation of draft.batch) batch.push(operation);
    return CommitResponse.create();
  });
}

export async function commitKey(
  transaction: MvccTransaction,
  key: Uint8Array,
  commitTimestamp: bigint,
): Promise<KeyError | undefined> {
  const { startTimestamp } = transaction;
  const lock = await getLock(transaction, key);
  if (lock?.startTimestamp === startTimestamp) {
    deleteLock(transaction, key);
    putWrite(transaction, key, commitTimestamp, { kind: lock.kind, startTimestamp });
    return undefined;
  }
  const record = await currentWrite(transaction, key);
  if (!record) return aborted(`the transaction has no lock on ${printBytes(key)}`);
  return record.kind === WriteKind.Rollback
    ? aborted(`the transaction was rolled back on ${printBytes(key)}`)
    : undefined;
}
