import { currentWrite, getLock, putWrite } from '#labs/lab4a/mvcc';
import { kvPrewrite } from '#labs/lab4b/prewrite';
import type { PutOperation, WriteOperation } from '#kit/engine';
import { equalBytes } from '#kit/bytes';
import { TypeKVError } from '#kit/errors';
import { decodeUserKey } from '#kit/mvcc/keys';
import { type Lock, decodeLock, encodeLock } from '#kit/mvcc/lock';
import type { MvccStore, MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import { WriteKind } from '#kit/mvcc/write';
import { Unavailable } from '#kit/unavailable';
import { type PrewriteRequest, PrewriteResponse } from '#kit/wire/kvrpc';

import type { ReadBarrier } from './read-barrier';

export interface EarlyCommitEnvironment {
  /** Allocates a timestamp. */
  readonly timestamp: () => Promise<bigint>;
  readonly barrier: ReadBarrier;
}

/**
 * A prewrite that also decides on a commit timestamp, so that the transaction needs no second phase. It is the prewrite
 * of lab4b, whose locks are changed before they are written:
 *
 * - **One-phase commit** (`tryOnePc`), if all keys of the transaction are in the request: commits take the place of the
 *   locks.
 * - **Async commit** (`useAsyncCommit`): each lock gets a minimum for the commit timestamp.
 *
 * If that is not possible, the locks stay as they are, and the response has the timestamp 0: the client must commit in
 * two phases. This happens if the scheduler gives no timestamp after the start of the transaction, or if an earlier
 * attempt has left a lock without a minimum.
 *
 * Why may a store choose the timestamp? It must be greater than that of every read that did not see the write. The
 * timestamp is allocated after the barrier was closed. So a read with a greater timestamp starts later, waits at the
 * barrier, and then sees the lock or the write. Another store could answer such a read only as a later leader. But the
 * batch is written in the term of the snapshot, so it is before the reads of a later leader in the log, or it has no
 * effect.
 */
export async function kvPrewriteEarly(
  store: MvccStore,
  request: PrewriteRequest,
  { timestamp, barrier }: EarlyCommitEnvironment,
): Promise<PrewriteResponse> {
  const open = barrier.close(request.mutations.map(({ key }) => key));
  // The keys are checked meanwhile. If another transaction writes one of them after the start of this one, this one
  // cannot commit: so the order is right.
  const allocated = timestampAfter(request.startVersion, timestamp);
  allocated.catch(() => undefined);
  const allocate = (): Promise<bigint> => allocated;
  const deciding: MvccStore = {
    read: (startTimestamp, run) => store.read(startTimestamp, run),
    update: (startTimestamp, keys, run) =>
      store.update(startTimestamp, keys, async (transaction) => {
        const committedAt = await commitOf(transaction, keys);
        if (committedAt !== undefined) return responseAt(request, committedAt) as Awaited<ReturnType<typeof run>>;
        const response = await run(transaction);
        if ((response as PrewriteResponse).errors.length > 0) return response;
        const decided = request.tryOnePc ? commitNow : setMinimum;
        return responseAt(request, await decided(transaction, request, allocate)) as Awaited<ReturnType<typeof run>>;
      }),
  };
  try {
    return await kvPrewrite(deciding, request);
  } finally {
    open();
  }
}

/** 0 if the scheduler gives none, or if the client got its start timestamp from another clock. */
async function timestampAfter(startVersion: bigint, timestamp: () => Promise<bigint>): Promise<bigint> {
  try {
    const allocated = await timestamp();
    return allocated > startVersion ? allocated : 0n;
  } catch (error) {
    if (error instanceof Unavailable || error instanceof TypeKVError) return 0n;
    throw error;
  }
}

/** The request is a repeated one if the transaction has committed: then its commit timestamp. */
async function commitOf(transaction: MvccTransaction, keys: readonly Uint8Array[]): Promise<bigint | undefined> {
  for (const key of keys) {
    const write = await currentWrite(transaction, key);
    if (write !== undefined && write.kind !== WriteKind.Rollback) return write.commitTimestamp;
  }
  return undefined;
}

function responseAt({ tryOnePc }: PrewriteRequest, timestamp: bigint): PrewriteResponse {
  return PrewriteResponse.create(tryOnePc ? { onePcCommitTs: timestamp } : { minCommitTs: timestamp });
}

/** Changes the locks in the batch. @returns the timestamp of the response */
type Decide = (
  transaction: MvccTransaction,
  request: PrewriteRequest,
  allocate: () => Promise<bigint>,
) => Promise<bigint>;

/** Commits take the place of the locks. */
const commitNow: Decide = async (transaction, request, allocate) => {
  const { batch, startTimestamp } = transaction;
  const commitTimestamp = (await locksBefore(transaction, request)).length > 0 ? 0n : await allocate();
  if (commitTimestamp === 0n) return 0n;
  for (const operation of batch.splice(0)) {
    if (isLock(operation))
      putWrite(transaction, decodeUserKey(operation.key), commitTimestamp, {
        kind: decodeLock(operation.value).kind,
        startTimestamp,
      });
    else batch.push(operation);
  }
  return commitTimestamp;
};

/**
 * Adds the fields of async commit to the locks.
 * @returns the greatest minimum of the keys. Those of a repeated request have theirs already
 */
const setMinimum: Decide = async (transaction, request, allocate) => {
  const { batch } = transaction;
  const minima = (await locksBefore(transaction, request)).map(
    ({ asyncCommit }) => asyncCommit?.minCommitTimestamp ?? 0n,
  );
  if (batch.some(isLock)) minima.push(minima.includes(0n) ? 0n : await allocate());
  if (minima.includes(0n)) return 0n;
  const minCommitTimestamp = minima.at(-1)!;
  batch.forEach((operation, i) => {
    if (!isLock(operation)) return;
    const lock = decodeLock(operation.value);
    const secondaries = equalBytes(decodeUserKey(operation.key), lock.primary) ? request.secondaries : [];
    batch[i] = { ...operation, value: encodeLock({ ...lock, asyncCommit: { minCommitTimestamp, secondaries } }) };
  });
  return minima.reduce((greatest, minimum) => (minimum > greatest ? minimum : greatest), 0n);
};

/** The locks that the transaction has on keys of the request since an earlier attempt. */
async function locksBefore(transaction: MvccTransaction, { mutations }: PrewriteRequest): Promise<Lock[]> {
  const locks = await Promise.all(mutations.map(({ key }) => getLock(transaction, key)));
  return locks.flatMap((lock) => (lock?.startTimestamp === transaction.startTimestamp ? lock : []));
}

function isLock(operation: WriteOperation): operation is PutOperation {
  return operation.type === 'put' && operation.cf === 'lock';
}
