import type { RaftNode } from '#cluster/raft-node';
import { isLearner } from '#kit/store/roles';
import type { StorePeer } from '#kit/store/store-peer';
import type { Peer as PeerId } from '#kit/wire/meta';

interface LeadingPeer extends StorePeer {
  readonly raft: RaftNode;
}

/** Tells a leader which peers of its region are too far behind to count as replicas. */
export class PendingPeers {
  /** The last index of the log one to two election timeouts ago. */
  private earlierLastIndex = 0;
  private nextLastIndex = 0;
  private ticks = 0;

  constructor(
    private readonly leader: LeadingPeer,
    private readonly electionTicks: number,
  ) {}

  tick(): void {
    if (this.ticks++ % this.electionTicks !== 0) return;
    this.earlierLastIndex = this.nextLastIndex;
    this.nextLastIndex = this.leader.raft.lastEntry().index;
  }

  /**
   * Whether a peer is pending: it lacks entries that the leader has discarded, so it needs a snapshot. A learner is
   * also pending until it has all entries that the leader had an election timeout ago. That keeps it from becoming a
   * voter so early that commits would have to wait for it to catch up (Raft thesis, section 4.2.1).
   */
  has(peer: PeerId): boolean {
    if (peer.id === this.leader.self.id) return false;
    const match = this.leader.raft.inspect().progress.get(peer.id)?.match ?? 0;
    return (
      match < this.leader.applyState.truncatedIndex ||
      (isLearner(peer) && (match === 0 || match < this.earlierLastIndex))
    );
  }
}
