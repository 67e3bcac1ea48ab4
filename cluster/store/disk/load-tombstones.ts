import type { Engine, EngineSnapshot } from '#kit/engine';
import { RAFT_COLUMN_FAMILY, allRaftRange, parseRecordKey, regionStateRange } from '#kit/store/layout';
import { decodeRaftState, decodeRegionState } from '#kit/store/records';
import type { HardState } from '#kit/wire/raft';

import { lastApplied } from './last-applied';
import { type Tombstone, hasKeys } from '#cluster/store/peer-host';

/** The records on a store's disk that belong to regions without an initialized peer on this store. */
export interface StoredTombstones {
  /** The regions of removed peers. The keys of a tombstone's range are not deleted yet; usually the range is empty. */
  readonly tombstones: readonly Tombstone[];
  /** The terms and votes of uninitialized peers, by region id. */
  readonly hardStates: ReadonlyMap<number, HardState>;
}

export const NO_TOMBSTONES: StoredTombstones = { tombstones: [], hardStates: new Map() };

export async function loadTombstones(engine: Engine): Promise<StoredTombstones> {
  const reader = engine.snapshot();
  try {
    const tombstones: Tombstone[] = [];
    const initialized = new Set<number>();
    const regions = reader.iterator(RAFT_COLUMN_FAMILY, regionStateRange());
    for (let entry = await regions.next(); entry !== undefined; entry = await regions.next()) {
      const { region, isTombstone, committed } = decodeRegionState(entry.value);
      // The store crashed before it deleted the peer's data, so the last applied entry can still be read.
      if (isTombstone && hasKeys(region))
        tombstones.push({ ...region, committed: await lastApplied(reader, region.id) });
      else if (isTombstone) tombstones.push({ ...region, committed });
      else initialized.add(region.id);
    }
    return { tombstones, hardStates: await loadHardStates(reader, initialized) };
  } finally {
    reader.close();
  }
}

async function loadHardStates(
  reader: EngineSnapshot,
  initialized: ReadonlySet<number>,
): Promise<Map<number, HardState>> {
  const hardStates = new Map<number, HardState>();
  const records = reader.iterator(RAFT_COLUMN_FAMILY, allRaftRange());
  for (let entry = await records.next(); entry !== undefined; entry = await records.next()) {
    const { kind, regionId = 0 } = parseRecordKey(entry.key) ?? {};
    // An uninitialized peer has no log, so its commit index is 0.
    if (kind === 'raft state' && !initialized.has(regionId))
      hardStates.set(regionId, { ...decodeRaftState(entry.value).hardState, commit: 0 });
  }
  return hardStates;
}
