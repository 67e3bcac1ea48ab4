import { toHex } from '#kit/bytes';
import type { EngineIterator, WriteBatch, WriteOperation } from '#kit/engine';
import { decodeVersionKey, lockKey } from '#kit/mvcc/keys';
import { type Lock, decodeLock, encodeLock, hasOrigin } from '#kit/mvcc/lock';
import type { MvccStore } from '#kit/mvcc/mvcc-transaction';
import { WriteKind, decodeWrite, encodeWrite } from '#kit/mvcc/write';
import type { StorageReader } from '#kit/storage';

import type { OpenRegion } from './latched-store';

/**
 * Wraps a store so that the locks and commit records of a prewrite get an `origin`, which marks them as copied from
 * another cluster.
 */
export function markCopies(store: MvccStore, origin: number): MvccStore {
  return {
    read: (startTimestamp, run) => store.read(startTimestamp, run),
    update: (startTimestamp, keys, run) =>
      store.update(startTimestamp, keys, async (transaction) => {
        const response = await run(transaction);
        const { batch } = transaction;
        batch.forEach((operation, i) => (batch[i] = marked(operation, origin)));
        return response;
      }),
  };
}

function marked(operation: WriteOperation, origin: number): WriteOperation {
  if (operation.type === 'delete') return operation;
  if (operation.cf === 'lock') return { ...operation, value: encodeLock({ ...decodeLock(operation.value), origin }) };
  return operation.cf === 'write' ? markedWrite(operation, origin) : operation;
}

function markedWrite<Put extends { readonly value: Uint8Array }>(put: Put, origin: number): Put {
  const write = decodeWrite(put.value);
  return write.kind === WriteKind.Rollback ? put : { ...put, value: encodeWrite({ ...write, origin }) };
}

/**
 * Wraps a region so that the `origin` of a lock is carried over to the commit record that replaces it. The handlers of
 * lab4 do not know this field. They read each lock before they commit it, so the wrapper observes these reads and needs
 * none of its own.
 * @param marks collects the marked locks. All snapshots of a request share it, because a handler may read a lock in
 *   one, and commit it in a later one
 */
export function keepMarks(region: OpenRegion, marks: Map<string, Lock>): OpenRegion {
  const see = (key: Uint8Array, value: Uint8Array | undefined): void => {
    if (value !== undefined && hasOrigin(value)) marks.set(toHex(key), decodeLock(value));
  };
  return {
    ...region,
    reader: observedLocks(region.reader, see),
    write: (batch) => region.write(marks.size === 0 ? batch : withMarks(batch, marks)),
  };
}

function withMarks(batch: WriteBatch, marks: ReadonlyMap<string, Lock>): WriteBatch {
  return batch.map((operation) => {
    if (operation.type === 'delete' || operation.cf !== 'write') return operation;
    const lock = marks.get(toHex(lockKey(decodeVersionKey(operation.key).userKey)));
    const isOwn = lock?.startTimestamp === decodeWrite(operation.value).startTimestamp;
    return isOwn ? markedWrite(operation, lock.origin!) : operation;
  });
}

/**
 * Wraps a reader so that `see` is called with every lock that is read. It returns the reader's own promises, so it adds
 * no delay.
 */
function observedLocks(
  reader: StorageReader,
  see: (key: Uint8Array, value: Uint8Array | undefined) => void,
): StorageReader {
  const ignore = (): void => undefined;
  return {
    get(cf, key) {
      const found = reader.get(cf, key);
      if (cf === 'lock') found.then((value) => see(key, value), ignore);
      return found;
    },
    iterator(cf, range) {
      const entries = reader.iterator(cf, range);
      if (cf !== 'lock') return entries;
      const next: EngineIterator['next'] = () => {
        const found = entries.next();
        found.then((entry) => entry && see(entry.key, entry.value), ignore);
        return found;
      };
      return { next, close: () => entries.close() };
    },
    close: () => reader.close(),
  };
}
