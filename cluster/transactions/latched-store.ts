import { printBytes, toHex } from '#kit/bytes';
import type { WriteBatch } from '#kit/engine';
import { TypeKVError } from '#kit/errors';
import { decodeUserKey } from '#kit/mvcc/keys';
import type { MvccStore, MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import type { StorageReader } from '#kit/storage';

import type { Latches } from './latches';

/** The data of one region, as of one moment. */
export interface OpenRegion {
  /** A snapshot. The receiver closes it. */
  readonly reader: StorageReader;
  /**
   * Writes a batch, all or nothing. Completes when it is durable. Fails if the region could have been changed since the
   * snapshot by a request that does not use the same latches.
   */
  write(batch: WriteBatch): Promise<void>;
  /**
   * Asks whether the snapshot was current. Only if that is not known yet. Called for a request that writes nothing: if
   * it fails, the answer could be wrong.
   */
  readonly confirm?: (() => Promise<void>) | undefined;
}

/** Opens a region. The snapshot need not be known to be current, because `write` or `confirm` follows. */
export type OpenFor = (purpose: 'read' | 'update') => Promise<OpenRegion>;

/** Runs the requests of transactions on one region. */
export class LatchedStore implements MvccStore {
  readonly #latches: Latches;
  readonly #open: OpenFor;

  constructor(latches: Latches, open: OpenFor) {
    this.#latches = latches;
    this.#open = open;
  }

  async read<Response>(
    startTimestamp: bigint,
    request: (transaction: MvccTransaction) => Promise<Response>,
  ): Promise<Response> {
    const region = await this.#open('read');
    // The others are asked after the snapshot was taken. So it is current if they agree, and can be read meanwhile.
    const [{ response }] = await Promise.all([this.#run(region, startTimestamp, [], request), region.confirm?.()]);
    return response;
  }

  async update<Response>(
    startTimestamp: bigint,
    keys: readonly Uint8Array[],
    request: (transaction: MvccTransaction) => Promise<Response>,
  ): Promise<Response> {
    const release = await this.#latches.acquire(keys);
    try {
      const region = await this.#open('update');
      const { response, batch } = await this.#run(region, startTimestamp, keys, request);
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
    keys: readonly Uint8Array[],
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
 * @throws TypeKVError `InvalidArgument` if the batch changes a key without its latch: another request could change it
 *   too
 */
function checkLatched(batch: WriteBatch, keys: readonly Uint8Array[]): void {
  const latched = new Set(keys.map(toHex));
  for (const { cf, key } of batch) {
    const userKey = decodeUserKey(key);
    if (latched.has(toHex(userKey))) continue;
    const advice =
      keys.length === 0 ? 'read() is for requests that only read' : 'it must be among the keys given to update()';
    throw new TypeKVError(
      'InvalidArgument',
      `a request writes ${cf}/${printBytes(userKey)} without the latch of this key: ${advice}`,
    );
  }
}

Object.freeze(LatchedStore.prototype);
