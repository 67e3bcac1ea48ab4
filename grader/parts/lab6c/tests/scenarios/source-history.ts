import { drawKeys, drawValue } from '#grader/parts/scenarios/awkward-data';
import { Draws } from '#grader/parts/scenarios/draws';
import { LARGE } from '#grader/parts/scenarios/mvcc/timestamps';
import { PADDING_MAX, padding } from '#harness/scenario/padding';
import { type Purpose, purpose } from '#harness/simulation/choices/choices';
import type { ScenarioContext } from '#harness/scenario/context';
import type { NodeCode } from '#harness/scenario/node-code';
import { bytesOf, copyBytes } from '#kit/bytes';
import type { Change, ChangedTransaction } from '#kit/changes/change';
import { MAX_BATCH_BYTES } from '#kit/limits';
import { transactionsOf } from '#grader/parts/scenarios/changes/committed-changes';

const KEY: Purpose = purpose('changes: key');
const DATA: Purpose = purpose('changes: awkward data');
const KEY_COUNT = 13;

/** A change for scripted tests. @param value `undefined`: the key was deleted */
export function change(key: string, value: string | undefined, start: bigint, commit: bigint): Change {
  return {
    key: bytesOf(key),
    value: value === undefined ? undefined : bytesOf(value),
    startTimestamp: start,
    commitTimestamp: commit,
  };
}

export interface SourceHistory {
  /** The 13 keys that the transactions choose from, in ascending order. */
  readonly keys: readonly Uint8Array[];
  readonly history: readonly ChangedTransaction[];
}

/**
 * Random transactions, each with one to three keys. Their commit timestamps are up to 20 apart, and some are adjacent.
 * A transaction can start before the commit of earlier ones. Most values name their transaction.
 * @param from all commit timestamps are above it
 */
export function randomHistory(context: ScenarioContext, count: number, from: bigint): SourceHistory {
  const data = new Draws(context, DATA);
  const keys = drawKeys(data, KEY_COUNT);
  let draws = 0;
  const draw = (bound: number): number => context.simulation.choices.choose(KEY, 0, ++draws, bound);
  const used = new Set<bigint>();
  let commit = from + 20n;
  const changes = Array.from({ length: count }, (_, i) => {
    commit += data.oneOf([1n, 5n, 14n, 20n]);
    let start = commit - data.oneOf([1n, 5n, 15n]);
    while (used.has(start)) start--;
    used.add(start).add(commit);
    const written = new Set(Array.from({ length: 1 + draw(3) }, () => keys[draw(keys.length)]!));
    return [...written].map((key, place): Change => {
      const value = data.oneIn(5) ? drawValue(data) : bytesOf(`v${i + 1}.${place}`);
      return {
        key: copyBytes(key),
        value: draw(4) === 0 ? undefined : value,
        startTimestamp: start,
        commitTimestamp: commit,
      };
    });
  });
  return { keys, history: transactionsOf(changes.flat()) };
}

/**
 * Draws a small or a realistic first timestamp. Small ones are easy to read. Realistic ones expose a solution that
 * converts them to `number` and loses precision.
 */
export function drawFirstTimestamp(context: ScenarioContext): bigint {
  return new Draws(context, DATA, 1).oneOf([0n, LARGE]);
}

/** Keys for padding, in ascending order. They sort before the keys "a" to "z" of the cases. */
export function otherKeys(count: number): readonly string[] {
  return Array.from({ length: count }, (_, i) => `${10_000 + i}`);
}

/** A value so large that `count` of them have more bytes than a batch of a store, and than a page of a real feed. */
export function valueToExceedBatch(count: number): Uint8Array {
  return new Uint8Array(Math.ceil((1.02 * MAX_BATCH_BYTES) / count)).fill('x'.charCodeAt(0));
}

/**
 * Many transactions on the key "a", and then one transaction with many keys, which ends by deleting "a". Each of the
 * two has the run's padding, up to `largest`, and then more bytes than a batch of a store.
 */
export function longHistory(context: ScenarioContext, largest = PADDING_MAX): readonly ChangedTransaction[] {
  const count = 12 + padding(context, 'other transactions', largest);
  const value = valueToExceedBatch(largest);
  const small = Array.from({ length: count }, (_, i) => ({
    ...change('a', `${i}`, BigInt(10 + 2 * i), BigInt(11 + 2 * i)),
    ...(i >= 12 && { value: value.subarray(i % 7) }),
  }));
  const [start, commit] = [4n, BigInt(11 + 2 * count)];
  const others = otherKeys(padding(context, 'other keys', largest)).map((key) => ({
    ...change(key, '', start, commit),
    value,
  }));
  const changes = [...others, change('a', undefined, start, commit), change('x', '', start, commit)];
  return [...transactionsOf(small), { startTimestamp: start, commitTimestamp: commit, changes }];
}

/** Loads the solution's modules, without a disk. */
export async function loadCode(context: ScenarioContext): Promise<NodeCode> {
  const store = context.store((_, code) => Promise.resolve(code));
  await store.start();
  return store.service!;
}
