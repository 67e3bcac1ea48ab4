import { drawKeys, drawValue } from '#grader/scenarios/awkward-data';
import { Draws } from '#grader/scenarios/draws';
import { type Purpose, purpose } from '#harness/simulation/choices/choices';
import type { ScenarioContext } from '#harness/scenario/context';
import type { ModuleScope } from '#harness/scenario/code-source';
import { bytesOf, copyBytes } from '#kit/bytes';
import type { Change, ChangedTransaction } from '#kit/changes/change';

import { transactionsOf } from './committed-changes';

const KEY: Purpose = purpose('changes: key');
const DATA: Purpose = purpose('changes: awkward data');
const KEY_COUNT = 13;

/** A change for scripted tests. @param value `undefined`: the key was deleted */
export function change(key: string, value: string | undefined, start: bigint, commit: bigint): Change {
  return { key: bytesOf(key), value: value === undefined ? undefined : bytesOf(value), startTimestamp: start, commitTimestamp: commit };
}

export interface SourceHistory {
  /** The 13 keys that the transactions choose from, in ascending order. */
  readonly keys: readonly Uint8Array[];
  readonly history: readonly ChangedTransaction[];
}

/** Random transactions, each with one to three keys. Commit timestamps are multiples of 10. Most values name their transaction. */
export function randomHistory(context: ScenarioContext, count: number): SourceHistory {
  const data = new Draws(context, DATA);
  const keys = drawKeys(data, KEY_COUNT);
  let draws = 0;
  const draw = (bound: number): number => context.simulation.choices.choose(KEY, 0, ++draws, bound);
  const changes = Array.from({ length: count }, (_, i) => {
    const commit = 10n * BigInt(i + 1);
    const written = new Set(Array.from({ length: 1 + draw(3) }, () => keys[draw(keys.length)]!));
    return [...written].map((key, place): Change => {
      const value = data.oneIn(5) ? drawValue(data) : bytesOf(`v${i + 1}.${place}`);
      return { key: copyBytes(key), value: draw(4) === 0 ? undefined : value, startTimestamp: commit - 5n, commitTimestamp: commit };
    });
  });
  return { keys, history: transactionsOf(changes.flat()) };
}

/** The solution's modules, without a disk. */
export async function loadCode(context: ScenarioContext): Promise<ModuleScope> {
  const store = context.store((_, code) => Promise.resolve(code));
  await store.start();
  return store.service!;
}
