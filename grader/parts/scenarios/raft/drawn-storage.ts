/** Random initial states for the tests that give one node random inputs. */
import type { Draws } from '#grader/parts/scenarios/draws';
import type { ScenarioContext } from '#harness/scenario/context';
import { makeEntry } from '#kit/raft/message';
import type { LogState } from '#kit/raft/state';
import { MemoryRaftStorage } from '#kit/raft/storage';
import { ConfChange, type Entry, EntryType } from '#kit/wire/raft';

import { drawLogPadding, fillerEntries } from './drawn-padding';
import { compactTo, entriesOf } from './fake-messages';

/**
 * Draws the storage of a node. Its log may be empty, or compacted up to any committed entry. Padding may precede each
 * entry, and may have a term per entry. The node may have voted for one of `candidates`.
 */
export function drawStorage(context: ScenarioContext, draws: Draws, candidates: readonly number[]): MemoryRaftStorage {
  const terms = [1, 1, 2, 4].slice(0, draws.below(5));
  const committed = draws.below(terms.length + 1);
  const vote = draws.oneIn(3) ? 0 : draws.oneOf(candidates);
  const term = draws.oneOf([4, 8]);
  const compacted = draws.oneOf([0, committed, draws.below(committed + 1)]);

  const storage = new MemoryRaftStorage();
  // The index of each of the entries above, and the number of terms that the padding has added.
  const indexes = [0];
  let moreTerms = 0;
  for (const each of terms) {
    const first = indexes.at(-1)! + 1;
    const fillers = fillerEntries(each + moreTerms, first, drawLogPadding(context, draws));
    if (fillers.length > 0 && draws.oneIn(4)) for (const filler of fillers) filler.term = each + moreTerms++;
    indexes.push(first + fillers.length);
    storage.append(fillers.concat(entriesOf([each + moreTerms], first + fillers.length)));
  }
  storage.setHardState({ term: term + moreTerms, vote, commit: indexes[committed]! });
  return compactTo(storage, indexes[compacted]!);
}

/** The entry of a membership change, in the encoding that `RaftDriver` applies. */
export function changeEntry(term: number, index: number, change: ConfChange): Entry {
  return makeEntry(term, index, ConfChange.encode(change).finish(), EntryType.EntryConfChange);
}

/** The lowest commit index of an append that adds a change to this log: its leader has applied the previous change. */
export function commitBeforeChange({ entries }: LogState): number {
  return entries.findLast(({ entryType }) => entryType === EntryType.EntryConfChange)?.index ?? 0;
}
