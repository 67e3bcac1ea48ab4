import type { TransactionClient } from '#cluster/client/transactions/transaction-client';
import { COPIER_PREFIX } from '#cluster/keys/key-ranges';
import { bytesOf, concatBytes, textOf } from '#kit/bytes';
import type { CopyTarget, CopyTransaction } from '#kit/changes/copy-target';

/** The origin of all copies. A feed only asks whether there is one. */
export const COPY_ORIGIN = 1;

const NAME_KEY = concatBytes(COPIER_PREFIX, bytesOf('name'));

/**
 * The name by which targets remember a source. The first copier chooses it.
 * @param client of the source, without a key prefix
 */
export function clusterName(client: TransactionClient): Promise<string> {
  return client.run(async (transaction) => {
    const known = await transaction.get(NAME_KEY);
    // Nobody else has this timestamp in this cluster, and hardly anybody in another one.
    const name = known === undefined ? transaction.startTimestamp.toString(36) : textOf(known);
    if (known === undefined) transaction.put(NAME_KEY, bytesOf(name));
    return name;
  });
}

/** A cluster into which a feed is copied. */
export class ClusterTarget implements CopyTarget {
  private readonly positionKey: Uint8Array;

  /**
   * @param client has no key prefix, so keys are the stored ones, and the origin `COPY_ORIGIN`
   * @param name the position is stored under it: the source, and what is copied
   */
  constructor(
    private readonly client: TransactionClient,
    name: string,
  ) {
    this.positionKey = concatBytes(COPIER_PREFIX, bytesOf(`from/${name}`));
  }

  /** Up to which timestamp the target has all changes of the source; `undefined` if it never had any. */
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
