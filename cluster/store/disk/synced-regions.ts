import type { Engine, WriteOperation } from '#kit/engine';
import { RAFT_COLUMN_FAMILY, parseRecordKey } from '#kit/store/layout';

/**
 * An engine that syncs every batch that changes a region, even if the caller has not asked for that.
 *
 * Applied entries usually need no sync, because the log can repeat them. But a split creates a log, and the new peer
 * can acknowledge its start without another write. If a crash lost that log, and a snapshot then skipped the split, the
 * peer would stay empty, because its leader never lowers `match`.
 */
export function withSyncedRegions(disk: Engine): Engine {
  return Object.freeze<Engine>({
    open: () => disk.open(),
    close: () => disk.close(),
    snapshot: () => disk.snapshot(),
    write: (batch, options) => disk.write(batch, batch.some(isRegionState) ? { sync: true } : options),
  });
}

function isRegionState({ cf, key }: WriteOperation): boolean {
  return cf === RAFT_COLUMN_FAMILY && parseRecordKey(key)?.kind === 'region';
}
