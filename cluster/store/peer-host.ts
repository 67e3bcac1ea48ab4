import type { InitialPeer } from '#kit/store/initial-peer';
import type { RegionPeer } from '#kit/store/region-peer';
import type { Region } from '#kit/wire/meta';
import type { CommittedEntry } from '#kit/wire/raft-server';

/** The region of a removed peer, as of the removal. Its peer on this store is the removed one. */
export interface Tombstone extends Region {
  /** An entry that the peer knew to be committed, for members that do not know it. */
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

  /** Starts the peer of a region that a split created. @param campaigns whether it starts an election at once */
  startPeer(initial: InitialPeer, campaigns: boolean): void;
}
