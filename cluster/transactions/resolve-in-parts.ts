/**
 * The handler of lab4c resolves all locks of a transaction in a region with one batch. For a large transaction, that
 * would take longer than the client waits, or exceed a Raft message. So the handler sees only the first locks, and the
 * client repeats the request.
 */
import { cover } from '#cluster/coverage';
import { MORE_LOCKS } from '#cluster/services/store-methods';
import { keyId } from '#kit/bytes';
import type { EngineSnapshot, KeyValue } from '#kit/engine';
import { decodeLock } from '#kit/mvcc/lock';
import type { MvccStore } from '#kit/mvcc/mvcc-transaction';
import { KeyError, type ResolveLockRequest, type ResolveLockResponse } from '#kit/wire/kvrpc';
import { kvResolveLock } from '#labs/lab4c/resolve-lock';

import { RESOLVE_BYTES_MAX, rollbackBytes } from './work-limits';
import { withReaders } from './wrap-readers';

/** @returns a `retryable` error if locks of the transaction remain in the region */
export async function resolveInParts(store: MvccStore, request: ResolveLockRequest): Promise<ResolveLockResponse> {
  const part = new Part(request.startVersion);
  const limited = withReaders(store, (reader) => withFirstLocks(reader, part));
  const response = await kvResolveLock(limited, request);
  if (!part.hasMore || response.error !== undefined) return response;
  cover('the locks of a transaction were resolved in parts');
  return { error: KeyError.create({ retryable: MORE_LOCKS }) };
}

/** The locks that one request resolves. All iterators of the handler share it, so they agree on these locks. */
class Part {
  private readonly keys = new Set<string>();
  private bytes = 0;

  constructor(private readonly startVersion: bigint) {}

  get hasMore(): boolean {
    return this.bytes > RESOLVE_BYTES_MAX;
  }

  /** Adds a lock if it is the transaction's. Returns false if there is no room for it. */
  admit({ key, value }: KeyValue): boolean {
    if (decodeLock(value).startTimestamp !== this.startVersion || this.keys.has(keyId(key))) return true;
    this.bytes += rollbackBytes(key);
    if (this.hasMore) return false;
    this.keys.add(keyId(key));
    return true;
  }
}

/** A snapshot whose locks end when those of the transaction would fill a batch. */
function withFirstLocks(reader: EngineSnapshot, part: Part): EngineSnapshot {
  return {
    get: (cf, key) => reader.get(cf, key),
    close: () => reader.close(),
    iterator(cf, range) {
      const entries = reader.iterator(cf, range);
      if (cf !== 'lock') return entries;
      return {
        async next() {
          const entry = await entries.next();
          return entry !== undefined && part.admit(entry) ? entry : undefined;
        },
        close: () => entries.close(),
      };
    },
  };
}
