import type { TransactionClient } from '#cluster/client/transactions/transaction-client';
import { COPIER_PREFIX } from '#cluster/keys/key-ranges';
import { bytesOf, concatBytes, textOf } from '#kit/bytes';
import type { CopyTarget, CopyTransaction } from '#kit/changes/copy-target';

/**
 * The `origin` value that marks a write as copied from another cluster's change feed. One value is enough for all
 * source clusters, because a feed only checks whether a write has an origin.
 */
export const COPY_ORIGIN = 1;

const NAME_KEY = concatBytes(COPIER_PREFIX, bytesOf('name'));

/**
 * Returns the unique name of the cluster from which changes are copied, and creates the name on first use. A target
 * cluster uses this name to store how far it has copied that source's change feed.
 * @param client a client of the source cluster, without a key prefix
 */
export function clusterName(client: TransactionClient): Promise<string> {
  return client.run(async (transaction) => {
    const known = await transaction.get(NAME_KEY);
    // A start timestamp is unique in this cluster, and very unlikely to be the name of another cluster.
    const name = known === undefined ? transaction.startTimestamp.toString(36) : textOf(known);
    if (known === undefined) transaction.put(NAME_KEY, bytesOf(name));
    return name;
  });
}

/** A cluster into which a feed is copied. */
export class ClusterTarget implements CopyTarget {
  private readonly positionKey: Uint8Array;

  /**
   * @param client a client of the target cluster. It must have the origin `COPY_ORIGIN`, and no key prefix
   * @param name identifies the source cluster and the copied data. The position in the feed is stored under this name
   */
  constructor(
    private readonly client: TransactionClient,
    name: string,
  ) {
    this.positionKey = concatBytes(COPIER_PREFIX, bytesOf(`from/${name}`));
  }

  /**
   * The timestamp of the source cluster up to which all changes have been copied; `undefined` if nothing was copied
   * yet.
   */
  async position(): Promise<bigint | undefined> {
    const stored = await (await this.client.begin()).get(this.positionKey);
    return stored && BigInt(textOf(stored));
  }

  run(work: (transaction: CopyTransaction) => Promise<void>): Promise<void> {
    return this.client.run(async (transaction) => {
      await work({
        put: (key, value) => transaction.put(key, value),
        delete: (key) => transaction.delete(key),
        position: async () => {
          const stored = await transaction.get(this.positionKey);
          return stored === undefined ? 0n : BigInt(textOf(stored));
        },
        setPosition: (position) => transaction.put(this.positionKey, bytesOf(position.toString())),
      });
    });
  }
}
