import type { Engine } from '#kit/engine';
import { TypeKVError } from '#kit/errors';
import type { SchedulerClient } from '#kit/scheduler-client';
import { adminCommand } from '#kit/store/command';
import { Unavailable } from '#kit/unavailable';
import type { Region } from '#kit/wire/meta';
import { AdminCmdType, type RaftCmdRequest } from '#kit/wire/raft-command';

import type { Peer } from '#cluster/store/peer';
import { measureRegion } from './measure-region';
import { regionSize } from './region-size';
import type { StoreConfig } from '#cluster/store/store-config';

export interface SplitEnvironment {
  readonly engine: Engine;
  readonly scheduler: SchedulerClient;
  readonly execute: (command: RaftCmdRequest) => Promise<unknown>;
  /**
   * Called with an unexpected error, after which the store cannot continue. A failed split request is not such an
   * error.
   */
  readonly failed: (error: unknown) => void;
}

/**
 * Splits the regions that this store leads when they become too large. Measuring a region scans all its data. So each
 * peer counts the bytes written since the last measurement, and the checker measures again only if that count is
 * unknown or at least an eighth of the maximum.
 */
export class SplitChecker {
  /** The ids of the regions whose check is in progress. */
  private readonly checking = new Set<number>();

  constructor(
    private readonly config: Pick<Required<StoreConfig>, 'regionMaxBytes' | 'profile'>,
    private readonly environment: SplitEnvironment,
  ) {}

  /** Checks the peer's region, if it leads and has written enough. Does not wait. */
  check(peer: Peer): void {
    if (peer.status().role !== 'leader' || !this.isDue(peer) || this.checking.has(peer.regionId)) return;
    this.checking.add(peer.regionId);
    this.checkNow(peer)
      .catch((error: unknown) => {
        // An unknown size makes the next check measure the region again.
        peer.bytesWritten = Infinity;
        if (!isTransient(error)) this.environment.failed(error);
      })
      .finally(() => this.checking.delete(peer.regionId));
  }

  /**
   * Whether to measure the region again, which needs a full scan. At least an eighth of the maximum size must have been
   * written since the last scan. The production profile also waits until these writes could have made the region exceed
   * the maximum.
   */
  private isDue({ bytesWritten, approximateSize }: Peer): boolean {
    const { regionMaxBytes: maxBytes, profile } = this.config;
    return bytesWritten >= maxBytes / 8 && (profile === 'course' || approximateSize + bytesWritten > maxBytes);
  }

  private async checkNow(peer: Peer): Promise<void> {
    const { engine, scheduler, execute } = this.environment;
    const { regionMaxBytes: maxBytes, profile } = this.config;
    const { region } = peer;
    peer.bytesWritten = 0;
    const reader = engine.snapshot();
    const measured = profile === 'production' ? measureRegion(reader, region, maxBytes) : regionSize(reader, region);
    const { bytes, middle } = await measured.finally(() => reader.close());
    peer.approximateSize = bytes;
    if (bytes <= maxBytes || middle === undefined) return;
    const { newRegionId, newPeerIds } = await scheduler.askSplit(region);
    // Force a new measurement at the next check. After a split the region's size is unknown, and a split that is
    // refused, for example because the epoch has changed, must be tried again.
    peer.bytesWritten = Infinity;
    await execute(splitCommand(region, middle, newRegionId, newPeerIds));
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
