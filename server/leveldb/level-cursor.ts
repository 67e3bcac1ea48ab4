import { decodeColumnFamilyKey } from '#kit/codec/column-family-key';
import type { KeyValue } from '#kit/engine';
import { type BackendCursor, ignoreError, type MaybePromise, withValue } from '#kit/engines/engine-backend';

import type { Integrity } from './level-integrity';
import type { LevelEntries, LevelEntry } from './level-snapshot';

/**
 * Entries per fetch. A round trip to LevelDB's threads costs as much as reading dozens of entries, and on a busy
 * machine much more. But many requests need only the first entry. So each fetch is larger than the one before.
 */
const FIRST_FETCH = 8;
const LARGEST_FETCH = 1_000;

/** Prefetches from an iterator of LevelDB and removes the column family from its keys. */
export class LevelCursor implements BackendCursor {
  readonly #iterator: MaybePromise<LevelEntries>;
  #fetched: LevelEntry[] = [];
  #position = 0;
  #fetchSize: number;
  #isClosed = false;

  /** @param firstFetch how many entries to fetch first */
  constructor(
    iterator: MaybePromise<LevelEntries>,
    private readonly integrity: Integrity,
    firstFetch = FIRST_FETCH,
  ) {
    this.#iterator = iterator;
    this.#fetchSize = Math.min(LARGEST_FETCH, firstFetch);
    // Avoid an unhandled rejection: each fetch reports the error.
    ignoreError(iterator);
  }

  async next(): Promise<KeyValue | undefined> {
    if (this.#position === this.#fetched.length) await this.#fetch();
    const entry = this.#fetched[this.#position];
    if (!entry) return undefined;
    // The cursor does not move past a damaged entry, because a repeated call would then leave a gap.
    const value = this.integrity.verifiedValue(entry[0], entry[1]);
    this.#position++;
    return { key: decodeColumnFamilyKey(entry[0]), value };
  }

  close(): void {
    this.#isClosed = true;
  }

  async #fetch(): Promise<void> {
    this.integrity.require();
    try {
      // If the cursor was closed meanwhile, the result does not matter: the caller gets an error anyway.
      const fetch = (iterator: LevelEntries): MaybePromise<LevelEntry[]> =>
        this.#isClosed ? [] : iterator.nextv(this.#fetchSize);
      this.#fetched = await withValue(this.#iterator, fetch);
      this.#fetchSize = Math.min(LARGEST_FETCH, this.#fetchSize * 4);
      this.#position = 0;
    } catch (error) {
      if (!this.#isClosed) throw this.integrity.readError(error);
    }
  }
}
