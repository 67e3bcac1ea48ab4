import type { Engine, EngineSnapshot } from '#kit/engine';
import { TypeKVError } from '#kit/errors';
import type { SchedulerClient } from '#kit/scheduler-client';
import { adminCommand } from '#kit/store/command';
import { Unavailable } from '#kit/unavailable';
import type { Region } from '#kit/wire/meta';
import { AdminCmdType, type RaftCmdRequest } from '#kit/wire/raft-command';

import { countBytes } from '#cluster/store/applied-writes';
import type { Peer } from '#cluster/store/peer';
import type { RegionSizes, StorePolicies } from '#cluster/store/policies';
import { type MeasuredRegion, type RegionSize, regionSize } from './region-size';
import type { StoreConfig } from '#cluster/store/store-config';

export interface SplitEnvironment {
  readonly policies: Pick<StorePolicies, 'sizes'>;
  readonly scheduler: SchedulerClient;
  readonly execute: (command: RaftCmdRequest) => Promise<unknown>;
  /**
   * Called with an unexpected error, after which the store cannot continue. A failed split request is not such an
   * error.
   */
  readonly failed: (error: unknown) => void;
}

/** Splits the regions that this store leads when they become too large. */
export class SplitChecker {
  /** The ids of the regions whose check is in progress. */
  private readonly checking = new Set<number>();

  constructor(
    private readonly config: Pick<Required<StoreConfig>, 'regionMaxBytes'>,
    private readonly environment: SplitEnvironment,
  ) {}

  /** Checks the peer's region, if it leads and has written enough. Does not wait. */
  check(peer: Peer): void {
    if (peer.inspect().role !== 'leader' || this.checking.has(peer.regionId)) return;
    if (!this.environment.policies.sizes.isDue(peer)) return;
    this.checking.add(peer.regionId);
    this.checkNow(peer)
      .catch((error: unknown) => {
        // An unknown size makes the next check measure the region again.
        peer.bytesWritten = Infinity;
        if (!isTransient(error)) this.environment.failed(error);
      })
      .finally(() => this.checking.delete(peer.regionId));
  }

  private async checkNow(peer: Peer): Promise<void> {
    const { policies, scheduler, execute } = this.environment;
    const measured = await policies.sizes.measure(peer);
    if (measured === undefined) return;
    const { region, bytes, middle } = measured;
    peer.approximateSize = bytes;
    if (bytes <= this.config.regionMaxBytes || middle === undefined) return;
    const { newRegionId, newPeerIds } = await scheduler.askSplit(region);
    // Force a new measurement at the next check. After a split the region's size is unknown, and a split that is
    // refused, for example because the epoch has changed, must be tried again.
    peer.bytesWritten = Infinity;
    await execute(splitCommand(region, middle, newRegionId, newPeerIds));
  }
}

/**
 * The default policy for sizes. Measuring a region scans all its data. So each peer counts the bytes written since the
 * last measurement, and its region is measured again only if that count is unknown or at least an eighth of `maxBytes`.
 */
export function exactSizes(engine: Engine, maxBytes: number): RegionSizes {
  return {
    count: (_peer, command) => countBytes(command),
    isDue: ({ bytesWritten }) => bytesWritten >= maxBytes / 8,
    measure: (peer) => scanRegion(engine, peer, regionSize),
  };
}

/** Runs `measure` on the current data of the peer's region. The peer counts its writes from zero again. */
export async function scanRegion(
  engine: Engine,
  peer: Peer,
  measure: (reader: EngineSnapshot, region: Region) => Promise<RegionSize>,
): Promise<MeasuredRegion> {
  const { region } = peer;
  peer.bytesWritten = peer.keysDeleted = 0;
  const reader = engine.snapshot();
  try {
    return { region, ...(await measure(reader, region)) };
  } finally {
    reader.close();
  }
}

function splitCommand(
  region: Region,
  splitKey: Uint8Array,
  newRegionId: number,
  newPeerIds: readonly number[],
): RaftCmdRequest {
  const header = { regionId: region.id, peer: undefined, regionEpoch: region.regionEpoch, term: 0 };
  return adminCommand(header, {
    cmdType: AdminCmdType.Split,
    split: { splitKey, newRegionId, newPeerIds: [...newPeerIds] },
  });
}

/**
 * Whether an error of a split check is harmless: the scheduler is unreachable or knows another epoch of the region, or
 * the store has stopped.
 */
function isTransient(error: unknown): boolean {
  return (
    error instanceof Unavailable ||
    (error instanceof TypeKVError && ['InvalidArgument', 'Stopped', 'ReaderClosed'].includes(error.code))
  );
}
