/** Random initial states for the tests that give one node random inputs. */
import type { Draws } from '#grader/parts/scenarios/draws';
import { makeEntry } from '#kit/raft/message';
import type { LogState } from '#kit/raft/state';
import type { MemoryRaftStorage } from '#kit/raft/storage';
import { ConfChange, type Entry, EntryType } from '#kit/wire/raft';

import { compactTo, storageWith } from './fake-messages';

/**
 * Draws the storage of a node in term 4 or 8. Its log may be empty, or compacted up to any committed entry. It may have
 * voted for one of `candidates`.
 */
export function drawStorage(draws: Draws, candidates: readonly number[]): MemoryRaftStorage {
  const terms = [1, 1, 2, 4].slice(0, draws.below(5));
  const commit = draws.below(terms.length + 1);
  const vote = draws.oneIn(3) ? 0 : draws.oneOf(candidates);
  const storage = storageWith(terms, { term: draws.oneOf([4, 8]), vote, commit });
  return compactTo(storage, draws.oneOf([0, commit, draws.below(commit + 1)]));
}

/** The entry of a membership change, in the encoding that `RaftDriver` applies. */
export function changeEntry(term: number, index: number, change: ConfChange): Entry {
  return makeEntry(term, index, ConfChange.encode(change).finish(), EntryType.EntryConfChange);
}

/** The lowest commit index of an append that adds a change to this log: its leader has applied the previous change. */
export function commitBeforeChange({ entries }: LogState): number {
  return entries.findLast(({ entryType }) => entryType === EntryType.EntryConfChange)?.index ?? 0;
}
