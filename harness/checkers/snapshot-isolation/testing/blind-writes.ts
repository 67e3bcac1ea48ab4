import { RandomIntegers } from '#harness/checkers/linearizability/testing/random-integers';
import { reads, transaction, writes } from './scripted-transactions';
import type { Transaction } from '../transaction';

export interface BlindWritesOptions {
  readonly seed: number;
  readonly writers: number;
  readonly readers: number;
  readonly keys: number;
  /** The probability that a writer reads a key first. */
  readonly updatePercent: number;
}

/**
 * Generates a history that is hard for the cycle search. Writers write several keys, and readers of two keys get random
 * values. Few reads constrain the order of the versions, so a proof that no order fits involves most of them. All
 * transactions are concurrent, and the commit timestamps are random, so a checker that trusts them fails.
 */
export function blindWrites({ seed, writers, readers, keys, updatePercent }: BlindWritesOptions): Transaction[] {
  const random = new RandomIntegers(seed);
  const names = Array.from({ length: keys }, (_, index) => `k${index}`);
  const written = Array.from({ length: writers }, (_, writer) => {
    return names.filter(() => random.chance(60)).map((key) => writes(key, `v${writer}`));
  });
  const readOf = (place: number, reader: number): Transaction['operations'] => {
    const key = names[place % keys]!;
    const values = written
      .flatMap((writes, writer) => (writer === reader ? [] : writes))
      .filter((each) => each.key === key);
    return values.length === 0 ? [] : [reads(key, random.pick(values).value)];
  };
  const updates = written.map((writes, writer) => [
    ...(random.chance(updatePercent) ? readOf(random.below(keys), writer) : []),
    ...writes,
  ]);
  const looks = Array.from({ length: readers }, () => {
    const first = random.below(keys);
    return [...readOf(first, -1), ...readOf(first + 1, -1)];
  });
  return [...updates, ...looks].map((operations, index) => {
    const endedAt = 1000 + index;
    return transaction(index + 1, [index + 1, 100 + random.below(100)], operations, { endedAt });
  });
}
