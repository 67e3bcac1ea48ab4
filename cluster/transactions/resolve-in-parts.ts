/**
 * The handler of lab4c resolves all locks of a transaction in a region with one batch. For a large transaction, that
 * would take longer than the client waits, or exceed a Raft message. So the handler sees only the first locks, and the
 * client repeats the request.
 */
import { cover } from '#cluster/coverage';
import { MORE_LOCKS } from '#cluster/services/store-methods';
import type { EngineSnapshot } from '#kit/engine';
import { decodeLock } from '#kit/mvcc/lock';
import type { MvccStore } from '#kit/mvcc/mvcc-transaction';
import { KeyError, type ResolveLockRequest, type ResolveLockResponse } from '#kit/wire/kvrpc';
import { kvResolveLock } from '#labs/lab4c/resolve-lock';

/** The size of one batch: about 2,500 keys of 20 bytes. */
const PART_BYTES_MAX = 512 * 1024;

/** The fixed overhead of rolling back one key, in bytes. The rollback also writes the encoded key three times. */
const ROLLBACK_BYTES = 128;

/** @returns a `retryable` error if locks of the transaction remain in the region */
export async function resolveInParts(store: MvccStore, request: ResolveLockRequest): Promise<ResolveLockResponse> {
  let hasMore = false;
  const limited = (reader: EngineSnapshot): EngineSnapshot =>
    withFirstLocks(reader, request.startVersion, () => (hasMore = true));
  const response = await kvResolveLock(
    {
      read: (version, run) =>
        store.read(version, (transaction) => run({ ...transaction, reader: limited(transaction.reader) })),
      update: (version, keys, run) => store.update(version, keys, run),
    },
    request,
  );
  if (!hasMore || response.error !== undefined) return response;
  cover('the locks of a transaction were resolved in parts');
  return { error: KeyError.create({ retryable: MORE_LOCKS }) };
}

/** A snapshot whose locks end when those of the transaction would fill a batch. Then it calls `onLimit`. */
function withFirstLocks(reader: EngineSnapshot, startVersion: bigint, onLimit: () => void): EngineSnapshot {
  return {
    get: (cf, key) => reader.get(cf, key),
    close: () => reader.close(),
    iterator(cf, range) {
      const entries = reader.iterator(cf, range);
      if (cf !== 'lock') return entries;
      let bytes = 0;
      return {
        async next() {
          const entry = await entries.next();
          if (entry !== undefined && decodeLock(entry.value).startTimestamp === startVersion)
            bytes += 3 * entry.key.length + ROLLBACK_BYTES;
          if (bytes <= PART_BYTES_MAX) return entry;
          onLimit();
          return undefined;
        },
        close: () => entries.close(),
      };
    },
  };
}
