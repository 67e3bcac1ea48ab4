import type { PutOperation } from '#kit/engine';
import type { Region } from '#kit/wire/meta';

import { type DurableApplyState, type DurableRaftState, putApplyState, putRaftState, putRegion } from './records';

/** The records of a new peer that has its region's data, but no log entries yet. */
export interface InitialPeer {
  readonly region: Region;
  readonly raftState: DurableRaftState;
  readonly applyState: DurableApplyState;
}

/** The index and the term of the entry after which the log of a new region starts. */
const INITIAL_INDEX = 5;
const INITIAL_TERM = 5;

/**
 * The state of the log with which all peers of a new region start, as in TinyKV: the term is 5, and nobody has a vote.
 * The log is empty, as if the entries up to index 5 had been committed, applied and discarded. So a peer that is added
 * later always gets a snapshot first. It needs one, because the data from before the split is in no log of this region.
 */
export function initialLog(): Pick<InitialPeer, 'raftState' | 'applyState'> {
  const [index, term] = [INITIAL_INDEX, INITIAL_TERM];
  return {
    raftState: { hardState: { term, vote: 0, commit: index }, lastIndex: index, lastTerm: term },
    applyState: { appliedIndex: index, truncatedIndex: index, truncatedTerm: term },
  };
}

/** The operations that store all records of a new peer: its region, its Raft state and its apply state. */
export function putInitialPeer({ region, raftState, applyState }: InitialPeer): PutOperation[] {
  return [putRegion(region), putRaftState(region.id, raftState), putApplyState(region.id, applyState)];
}
