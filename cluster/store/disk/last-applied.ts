import { assert } from '#kit/assert';
import type { EngineSnapshot } from '#kit/engine';
import { RAFT_COLUMN_FAMILY, applyStateKey, entryKey } from '#kit/store/layout';
import { decodeApplyState, decodeEntry } from '#kit/store/records';
import type { CommittedEntry } from '#kit/wire/raft-server';

/** The index and term of the last entry that was applied to a region's data on disk. Both are 0 if there is none. */
export async function lastApplied(reader: EngineSnapshot, regionId: number): Promise<CommittedEntry> {
  const state = decodeApplyState(await reader.get(RAFT_COLUMN_FAMILY, applyStateKey(regionId)));
  const { appliedIndex: index, truncatedIndex, truncatedTerm } = state;
  return { index, term: index === truncatedIndex ? truncatedTerm : await readTerm(reader, regionId, index) };
}

async function readTerm(reader: EngineSnapshot, regionId: number, index: number): Promise<number> {
  const bytes = await reader.get(RAFT_COLUMN_FAMILY, entryKey(regionId, index));
  assert(bytes !== undefined, `entry ${index} of region ${regionId} was applied, but is not on disk`);
  return decodeEntry(bytes).term;
}
