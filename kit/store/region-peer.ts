import type { RaftStatus } from '#kit/raft/state';
import type { Region } from '#kit/wire/meta';
import type { ConfChange, HardState } from '#kit/wire/raft';

import type { InitialPeer } from './initial-peer';
import type { PeerRaft, StorePeer } from './store-peer';

/**
 * A peer as part lab3b uses it. In addition to `StorePeer`, its region changes, and its store creates and removes
 * peers.
 */
export interface RegionPeer extends StorePeer {
  readonly raft: RegionRaft;

  /**
   * The hard state that this store has persisted for its peer of the new region `regionId`. It is usually all zero,
   * because the peer does not exist before the split. But if messages from the region's other peers arrived before the
   * split was applied, the store has already created a peer without data, which may have voted.
   */
  hardStateOf(regionId: number): HardState;

  /**
   * Returns this store's tombstone for `region`, a new region of a split; `undefined` if the store's peer of that
   * region was never removed. The tombstone is a `Region` with the epoch at which the peer was removed. It lists the
   * removed peer for this store, and the other peers of that epoch, as far as they are known.
   */
  tombstoneOf(region: Region): Region | undefined;

  /**
   * Starts the peer of a region that a split created. The peer's records must be on disk, so call it in `afterWrite`.
   */
  startPeer(initial: InitialPeer): void;

  /**
   * Makes the store stop the removed peer, and delete its log and all keys of `region`, before it does anything else. A
   * tombstone with this region must be on disk, so call it in `afterWrite`.
   */
  discard(region: Region): void;
}

/** The operations of a Raft node that lab3b uses. The given node implements them with your functions of lab3a. */
export interface RegionRaft extends PeerRaft {
  /**
   * Proposes a change of the members. It takes effect on a node when that node applies the entry.
   * @param data the encoded command, which becomes the data of the entry
   * @returns the index and term of the entry
   * @throws TypeKVError `NotLeader`, `ConfChangeRefused`
   */
  proposeConfChange(change: ConfChange, data: Uint8Array): { index: number; term: number };
  /** Changes the node's members, because the entry of `change` is being applied. A newer snapshot's members stay. */
  applyConfChange(change: ConfChange): void;
  /** Starts a transfer of the leadership to the peer with the id `target`. Has no effect on a follower. */
  transferLeader(target: number): void;
  status(): RaftStatus;
}
