/** How keys map to shards, and shards to groups. The tests rely on it, so do not change this file. */

export interface Configuration {
  /** The controller numbers its configurations 1, 2, 3 and so on. */
  readonly number: number;
  /** The name of the group that owns each shard. */
  readonly owners: readonly string[];
}

/** A call goes over the network, and resolves with `undefined` if it gets no answer. */
export interface Controller {
  latest(): Promise<Configuration | undefined>;
  /** Resolves with `null` if this configuration does not exist yet. */
  query(number: number): Promise<Configuration | null | undefined>;
}

/** @given */
export const SHARDS: readonly number[] = [0, 1, 2];

/**
 * The keys `x`, `y` and `z` are in the shards 0, 1 and 2.
 * @given
 */
export function shardOf(key: string): number {
  return key.charCodeAt(0) % SHARDS.length;
}

/**
 * The names of a group's nodes.
 * @given
 */
export function replicasOf(group: string): string[] {
  return [1, 2, 3].map((number) => `${group} ${number}`);
}
