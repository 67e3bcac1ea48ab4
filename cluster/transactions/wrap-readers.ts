import type { MvccStore, MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import type { StorageReader } from '#kit/storage';

/** Wraps each reader that a handler gets from the store. A handler may read in `update` as well as in `read`. */
export function withReaders(store: MvccStore, wrap: (reader: StorageReader) => StorageReader): MvccStore {
  const wrapped = (transaction: MvccTransaction) => ({ ...transaction, reader: wrap(transaction.reader) });
  return {
    read: (version, run) => store.read(version, (transaction) => run(wrapped(transaction))),
    update: (version, keys, run) => store.update(version, keys, (transaction) => run(wrapped(transaction))),
  };
}

/** A handler may close its reader. This one ignores that, for a caller that still needs the snapshot afterwards. */
export function keptOpen(reader: StorageReader): StorageReader {
  return {
    get: (cf, key) => reader.get(cf, key),
    iterator: (cf, range) => reader.iterator(cf, range),
    close: () => undefined,
  };
}
