import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import type { Engine, EngineSnapshot, KeyRange, WriteOperation } from '#kit/engine';
import { RAFT_COLUMN_FAMILY, raftRange } from '#kit/store/layout';
import { putRaftState, putTombstone } from '#kit/store/records';
import { NO_KEYS } from '#kit/store/region';
import type { Peer } from '#kit/wire/meta';
import type { HardState } from '#kit/wire/raft';

import type { Tombstone } from '#cluster/store/peer-host';

/** A region whose peer was removed, and that is not deleted yet. */
export interface Removal {
  readonly tombstone: Tombstone;
  readonly removed: Peer;
  /** The keys to delete. */
  readonly range: KeyRange;
  /**
   * What happens to the log and the hard state. `'keep'`: both belong to a newer peer. Otherwise the log is deleted,
   * and only `hardState` is kept, if it is given.
   */
  readonly log: 'keep' | { readonly hardState: HardState | undefined };
}

/**
 * Deletes the keys and the log of a removed peer, in one batch. The tombstone is kept with an empty range, which marks
 * the deletion as finished.
 */
export async function deleteRegion(engine: Engine, { tombstone, removed, range, log }: Removal): Promise<void> {
  const batch: WriteOperation[] = [];
  const reader = engine.snapshot();
  try {
    for (const cf of DATA_COLUMN_FAMILIES) await deleteRange(reader, cf, range, batch);
    if (log !== 'keep') await deleteRange(reader, RAFT_COLUMN_FAMILY, raftRange(tombstone.id), batch);
  } finally {
    reader.close();
  }
  if (log !== 'keep' && log.hardState !== undefined)
    batch.push(putRaftState(tombstone.id, { hardState: log.hardState, lastIndex: 0, lastTerm: 0 }));
  batch.push(putTombstone({ ...tombstone, ...NO_KEYS }, removed, tombstone.committed));
  await engine.write(batch, { sync: false });
}

async function deleteRange(
  reader: EngineSnapshot,
  cf: string,
  range: KeyRange,
  batch: WriteOperation[],
): Promise<void> {
  const iterator = reader.iterator(cf, range);
  for (let entry = await iterator.next(); entry !== undefined; entry = await iterator.next())
    batch.push({ type: 'delete', cf, key: entry.key });
}
