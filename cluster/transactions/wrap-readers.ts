import type { StorageReader } from '#kit/storage';

/** A handler may close its reader. This one ignores that, for a caller that still needs the snapshot afterwards. */
export function keptOpen(reader: StorageReader): StorageReader {
  return {
    get: (cf, key) => reader.get(cf, key),
    iterator: (cf, range) => reader.iterator(cf, range),
    close: () => undefined,
  };
}
