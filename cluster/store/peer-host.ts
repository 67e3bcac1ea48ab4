import type { InitialPeer } from '#kit/store/initial-peer';
import type { RegionPeer } from '#kit/store/region-peer';
import type { Region } from '#kit/wire/meta';
import type { CommittedEntry } from '#kit/wire/raft-server';

/**
 * The record that a removed peer leaves behind: its region at the time of the removal. The region's `peers` still list
 * the removed peer, as the peer on this store.
 */
export interface Tombstone extends Region {
  /**
   * A log entry that the removed peer knew to be committed. The store reports it to members that have missed the
   * commit.
   */
  readonly committed?: CommittedEntry | undefined;
}

/**
 * Whether the keys of the removed peer may still be on the disk. After their deletion, the tombstone has an empty
 * range.
 */
export function hasKeys({ endKey }: Tombstone): boolean {
  return endKey.length !== 1 || endKey[0] !== 0;
}

/** The operations of a store that its peers call when regions change. */
export interface PeerHost extends Pick<RegionPeer, 'hardStateOf' | 'tombstoneOf'> {
  /** Removes a peer. */
  discard(tombstone: Tombstone): void;

  /**
   * Starts the peer of a region that a split created.
   * @param campaigns whether it starts an election at once, unless it has heard from another peer of that region
   */
  startPeer(initial: InitialPeer, campaigns: boolean): void;
}
