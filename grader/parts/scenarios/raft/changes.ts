import type { ScenarioContext } from '#harness/scenario/context';
import { EMPTY_BYTES } from '#kit/bytes';
import { MemoryRaftStorage } from '#kit/raft/storage';
import { type ConfChange, ConfChangeType } from '#kit/wire/raft';

import { INDEX_OFFSET, TERM_OFFSET } from './election-settings';

/**
 * The logs of the initial members begin after this entry. A new peer therefore needs a snapshot, which tells it the
 * members.
 */
export const START = { index: 5, term: 1 } as const;

interface LogStart {
  readonly index: number;
  readonly term: number;
}

/** `START`, with the offsets of a run. */
export function logStart(context: ScenarioContext): LogStart {
  return { index: START.index + context.setting(INDEX_OFFSET), term: START.term + context.setting(TERM_OFFSET) };
}

export function addNode(nodeId: number): ConfChange {
  return { changeType: ConfChangeType.AddNode, nodeId, context: EMPTY_BYTES };
}

export function removeNode(nodeId: number): ConfChange {
  return { changeType: ConfChangeType.RemoveNode, nodeId, context: EMPTY_BYTES };
}

/** The storage of an initial member of a group: a compacted log without entries. */
export function foundersStorage(founders: readonly number[], start: LogStart = START): MemoryRaftStorage {
  const storage = new MemoryRaftStorage();
  storage.reset(start.index, start.term, founders);
  storage.setHardState({ term: start.term, vote: 0, commit: start.index });
  return storage;
}
