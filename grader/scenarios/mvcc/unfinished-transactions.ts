/** Draws the states that clients leave if they stop between two keys of a transaction. */
import type { Draws } from '#grader/scenarios/draws';
import { lockOnly, prewriteOf, put, remove } from '#grader/scenarios/transactions/requests';

import { EMPTY_REGION, type RegionModel, commit, obstacleOf, prewrite, rollback } from './region-model';
import type { RunData } from './settings';

/** The history is short, because a search only runs into the next key if its own key has no matching record. */
const STARTS = [10, 20, 30];
const END = 50;

/**
 * Builds a region in which each transaction has prewritten, committed or rolled back only some of its keys.
 * @returns the region, and timestamps to read at: the start of each transaction, and one after all commits
 */
export function unfinishedTransactions(
  data: RunData,
  draws: Draws,
  allKeys: readonly Uint8Array[],
): { model: RegionModel; timestamps: readonly bigint[] } {
  let model = EMPTY_REGION;
  for (const i of draws.steps('unfinished transactions', STARTS.length)) {
    const startVersion = data.timestamp(STARTS[i]!);
    // Two transactions can get the same commit timestamp, as they can with async commit.
    const commitVersion = startVersion + draws.oneOf([5n, 15n]);
    const commits = !draws.oneIn(3);
    const drawn = draws.some(allKeys, draws.between(3, allKeys.length));
    const keys = drawn.filter((key) => !commits || obstacleOf(model, key, startVersion) === undefined);
    const primary = draws.oneIn(3) ? data.key('in another region') : keys[0]!;
    for (const [position, key] of keys.entries()) {
      const value = data.value(draws.oneIn(6) ? '' : `v${i}.${position}`);
      const mutation = draws.oneIn(4) ? draws.oneOf([remove(key), lockOnly(key)]) : put(key, value);
      const request = prewriteOf(startVersion, [mutation], { primary, ttlMs: data.ttlMs(1 + position) });
      if (commits || !draws.oneIn(3)) model = prewrite(model, request).region;

      // A client commits the primary key before all others.
      const hasEnded = (commits && key === primary) || draws.oneIn(2);
      if (!hasEnded) continue;
      if (commits) model = commit(model, { keys: [key], startVersion, commitVersion })!;
      else model = rollback(model, key, startVersion);
    }
  }
  return { model, timestamps: [...STARTS, END].map((timestamp) => data.timestamp(timestamp)) };
}
