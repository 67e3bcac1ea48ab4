import type { RaftNode } from '#cluster/raft-node';
import { adminCommand } from '#kit/store/command';
import type { StorePeer } from '#kit/store/store-peer';
import { AdminCmdType, type RaftCmdRequest } from '#kit/wire/raft-command';

import { LogLimit } from './log-limit';
import type { StoreConfig } from '#cluster/store/store-config';

interface CompactingPeer extends StorePeer {
  readonly raft: RaftNode;
}

type CompactionConfig = Pick<
  Required<StoreConfig>,
  'logEntriesThreshold' | 'logEntriesLimit' | 'changesRegions' | 'profile'
>;

/**
 * Decides when the log of a region is compacted. Only a leader proposes it, with a command that all peers apply.
 * Entries that a slow follower still needs stay until the log has reached its limit (`LogLimit`).
 */
export class LogCompaction {
  private readonly limit: LogLimit;
  /** The index of the last compaction that this peer has proposed. */
  private proposed = 0;

  /** @param bytesSent how many bytes of a snapshot in flight were sent to a follower */
  constructor(
    private readonly peer: CompactingPeer,
    private readonly config: CompactionConfig,
    bytesSent: (follower: number) => number,
  ) {
    this.limit = new LogLimit(config.logEntriesLimit, bytesSent);
  }

  /** The command that this peer should propose now, if any. */
  next(): RaftCmdRequest | undefined {
    const index = this.nextIndex() ?? this.unannouncedIndex();
    const compactTerm = index === undefined ? undefined : this.peer.raft.termAt(index);
    if (index === undefined || compactTerm === undefined) return undefined;
    this.proposed = index;
    const { regionId, self, region } = this.peer;
    const header = { regionId, peer: self, regionEpoch: region.regionEpoch, term: 0 };
    return adminCommand(header, { cmdType: AdminCmdType.CompactLog, compactLog: { compactIndex: index, compactTerm } });
  }

  /**
   * The index up to which `LogBudget` has truncated the leader's log, if the followers have not been told for long.
   * Stores of earlier releases compact their logs only when they are told.
   */
  private unannouncedIndex(): number | undefined {
    const { truncatedIndex } = this.peer.applyState;
    const { profile, logEntriesThreshold } = this.config;
    const isDue = profile === 'production' && truncatedIndex - this.proposed >= logEntriesThreshold;
    return isDue && this.peer.raft.inspect().role === 'leader' ? truncatedIndex : undefined;
  }

  private nextIndex(): number | undefined {
    const { logEntriesThreshold, changesRegions } = this.config;
    const { raft, applyState } = this.peer;
    const { truncatedIndex, appliedIndex } = applyState;
    const kept = appliedIndex - truncatedIndex;
    // A log that starts at index 1 was created before regions could change. It is compacted at once, because a new peer
    // must start from a snapshot (`initialLog`).
    const isFirstLog = changesRegions && truncatedIndex === 0 && kept > 0;
    if (kept < logEntriesThreshold && !isFirstLog) return undefined;
    const { role, applied } = raft.status();
    if (role !== 'leader') return undefined;
    if (isFirstLog) return applied;
    const onAll = Math.min(raft.minMatch(), applied);
    if (kept >= this.limit.current(raft.inspect().progress, appliedIndex - logEntriesThreshold)) {
      this.limit.reset();
      return applied;
    }
    return onAll - truncatedIndex >= logEntriesThreshold ? onAll : undefined;
  }
}
