import { keyId, printBytes } from '#kit/bytes';
import type { WriteBatch } from '#kit/engine';
import { TypeKVError } from '#kit/errors';
import { decodeUserKey } from '#kit/mvcc/keys';
import type { MvccStore, MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import type { StorageReader } from '#kit/storage';

import type { LatchOptions, Latches } from './latches';

/** A snapshot of one region, and the means to write to that region. */
export interface OpenRegion {
  /** A snapshot. The receiver closes it. */
  readonly reader: StorageReader;
  /**
   * Writes a batch atomically, and completes when it is durable. Fails if another store may have led the region since
   * the snapshot, because requests on that store do not hold this store's latches.
   */
  write(batch: WriteBatch): Promise<void>;
  /**
   * Confirms with a quorum that the snapshot was current, and rejects otherwise. It is set only for a snapshot that was
   * taken locally. A request that writes nothing must call it before it answers.
   */
  readonly confirm?: (() => Promise<void>) | undefined;
}

/**
 * Opens a region for one request. The snapshot may be unconfirmed, because the later call of `write` or `confirm` fails
 * if it was stale.
 */
export type OpenFor = (purpose: 'read' | 'update') => Promise<OpenRegion>;

/**
 * Runs transactional requests on one region. An update holds the latches of its keys from its snapshot until its batch
 * is written, which makes it atomic.
 */
export class LatchedStore implements MvccStore {
  readonly #latches: Latches;
  readonly #open: OpenFor;
  readonly #options: LatchOptions | undefined;

  constructor(latches: Latches, open: OpenFor, options?: LatchOptions) {
    this.#options = options;
    this.#latches = latches;
    this.#open = open;
  }

  async read<Response>(
    startTimestamp: bigint,
    request: (transaction: MvccTransaction) => Promise<Response>,
  ): Promise<Response> {
    const region = await this.#open('read');
    // The leadership is confirmed after the snapshot was taken, so success proves that the snapshot was current. The
    // read can run in parallel with the confirmation.
    const [{ response }] = await Promise.all([
      this.#run(region, startTimestamp, undefined, request),
      region.confirm?.(),
    ]);
    return response;
  }

  async update<Response>(
    startTimestamp: bigint,
    keys: readonly Uint8Array[],
    request: (transaction: MvccTransaction) => Promise<Response>,
  ): Promise<Response> {
    // The handler may change its list while it runs, for example take one key after the other from it.
    const latched = [...keys];
    const release = await this.#latches.acquire(latched, this.#options);
    try {
      const region = await this.#open('update');
      const { response, batch } = await this.#run(region, startTimestamp, latched, request);
      if (batch.length > 0) await region.write(batch);
      else if (region.confirm !== undefined) await region.confirm();
      return response;
    } finally {
      release();
    }
  }

  async #run<Response>(
    region: OpenRegion,
    startTimestamp: bigint,
    keys: readonly Uint8Array[] | undefined,
    request: (transaction: MvccTransaction) => Promise<Response>,
  ): Promise<{ response: Response; batch: WriteBatch }> {
    try {
      const transaction: MvccTransaction = { reader: region.reader, startTimestamp, batch: [] };
      const response = await request(transaction);
      checkLatched(transaction.batch, keys);
      return { response, batch: transaction.batch };
    } finally {
      region.reader.close();
    }
  }
}

/**
 * Checks that the request holds the latch of every key in its batch. Without the latch, it could race with another
 * request.
 * @param keys `undefined` for a request of `read`
 * @throws TypeKVError `InvalidArgument`
 */
function checkLatched(batch: WriteBatch, keys: readonly Uint8Array[] | undefined): void {
  const latched = new Set(keys?.map(keyId));
  for (const { cf, key } of batch) {
    const userKey = decodeUserKey(key);
    if (latched.has(keyId(userKey))) continue;
    const advice =
      keys === undefined ? 'read() is for requests that only read' : 'it must be among the keys given to update()';
    throw new TypeKVError(
      'InvalidArgument',
      `a request writes ${cf}/${printBytes(userKey)} without the latch of this key: ${advice}`,
    );
  }
}

Object.freeze(LatchedStore.prototype);
