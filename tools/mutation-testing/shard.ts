import { InvalidArgumentError } from 'commander';

/** One of several machines that share a list of mutants. As in jest's `--shard`, `index` counts from 1. */
export interface Shard {
  readonly index: number;
  readonly count: number;
}

/** Reads the value of `--shard`, such as `2/4`. */
export function parseShard(text: string): Shard {
  const match = /^([1-9]\d*)\/([1-9]\d*)$/.exec(text);
  if (match === null || Number(match[1]) > Number(match[2]))
    throw new InvalidArgumentError('Expected K/N with K from 1 to N, such as 2/4.');
  return { index: Number(match[1]), count: Number(match[2]) };
}

/** Deals the items to the shards in turn, so that each shard gets its share of the slow parts. */
export function takeShard<Item>(items: readonly Item[], shard: Shard = { index: 1, count: 1 }): readonly Item[] {
  return items.filter((_, position) => position % shard.count === shard.index - 1);
}
