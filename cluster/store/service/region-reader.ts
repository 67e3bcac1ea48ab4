import { equalBytes } from '#kit/bytes';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import { TypeKVError } from '#kit/errors';
import type { EngineIterator, EngineSnapshot, IteratorRange, KeyRange } from '#kit/engine';
import type { StorageReader } from '#kit/storage';
import { contains, intersection } from '#kit/store/key-range';
import { RegionRefusal, keyNotInRegion } from '#kit/store/region-errors';
import { rangeOf } from '#kit/store/snapshot-data';
import type { Region } from '#kit/wire/meta';

/**
 * A reader that sees only the data of one region. The engine below it also has the store's own records, in the column
 * family `raft`: for a client, that family does not exist.
 */
export class RegionReader implements EngineSnapshot {
  readonly #reader: EngineSnapshot;
  readonly #region: Region;

  constructor(reader: EngineSnapshot, region: Region) {
    this.#reader = reader;
    this.#region = region;
  }

  /**
   * @throws RegionRefusal if the key is outside the region, because this reader cannot tell whether such a key exists
   */
  get(cf: string, key: Uint8Array): Promise<Uint8Array | undefined> {
    if (!isDataFamily(cf)) return Promise.reject(unknownFamily(cf));
    return this.has(key) ? this.#reader.get(cf, key) : Promise.reject(this.notInRegion(key));
  }

  /** @throws RegionRefusal if the key is not in the region */
  checkKey(key: Uint8Array): void {
    if (!this.has(key)) throw this.notInRegion(key);
  }

  /**
   * Checks the first key of a scan. It may be the end of the region: the last page of a scan can end just before it.
   * @throws RegionRefusal if the scan would miss keys of other regions
   */
  checkStart(key: Uint8Array): void {
    const { endKey } = this.#region;
    if (endKey.length === 0 || !equalBytes(key, endKey)) this.checkKey(key);
  }

  private has(key: Uint8Array): boolean {
    return contains(rangeOf(this.#region), key);
  }

  private notInRegion(key: Uint8Array): RegionRefusal {
    return new RegionRefusal(keyNotInRegion(key, this.#region));
  }

  iterator(cf: string, range: IteratorRange = {}): EngineIterator {
    if (!isDataFamily(cf)) throw unknownFamily(cf);
    return this.#reader.iterator(cf, within(rangeOf(this.#region), range));
  }

  close(): void {
    this.#reader.close();
  }

  /**
   * A view for a handler of lab1, which knows no regions: a key outside of the region is missing. Closing the view has
   * no effect, because the handler may open several readers, and they all share this one.
   */
  sharedView(): StorageReader {
    return {
      get: (cf, key) => {
        if (!isDataFamily(cf)) return Promise.reject(unknownFamily(cf));
        return this.has(key) ? this.#reader.get(cf, key) : Promise.resolve(undefined);
      },
      iterator: (cf, range) => this.iterator(cf, range),
      close: () => undefined,
    };
  }
}

/** A reader whose iterators end before a key. Gets still see the keys from there on. */
export function endingAt(end: Uint8Array, reader: StorageReader): StorageReader {
  return {
    get: (cf, key) => reader.get(cf, key),
    iterator: (cf, range = {}) => reader.iterator(cf, within({ end }, range)),
    close: () => reader.close(),
  };
}

function within(outer: KeyRange, range: IteratorRange): IteratorRange {
  return { ...range, ...intersection(range, outer) };
}

function isDataFamily(cf: string): boolean {
  return DATA_COLUMN_FAMILIES.some((family) => family === cf);
}

function unknownFamily(cf: string): TypeKVError {
  return new TypeKVError('UnknownColumnFamily', `there is no column family ${JSON.stringify(cf)}`);
}
