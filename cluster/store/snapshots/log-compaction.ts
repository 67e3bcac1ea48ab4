import { cover } from '#cluster/coverage';
import type { RaftNode } from '#cluster/raft-node';
import { adminCommand } from '#kit/store/command';
import type { StorePeer } from '#kit/store/store-peer';
import { AdminCmdType, type RaftCmdRequest } from '#kit/wire/raft-command';

import { LogLimit } from './log-limit';
import type { StoreConfig } from '#cluster/store/store-config';

interface CompactingPeer extends StorePeer {
  readonly raft: RaftNode;
}

type CompactionConfig = Pick<Required<StoreConfig>, 'logEntriesThreshold' | 'logEntriesLimit' | 'changesRegions'>;

/**
 * Decides when the log of a region is compacted. Only a leader proposes it, with a command that all peers apply.
 * Entries that a slow follower still needs stay until the log has reached its limit (`LogLimit`).
 */
export class LogCompaction {
  private readonly limit: LogLimit;
  /** The index of the last compaction that this peer has proposed. */
  lastProposed = 0;

  /** @param bytesSent how many bytes of a snapshot in flight were sent to a follower */
  constructor(
    private readonly peer: CompactingPeer,
    private readonly config: CompactionConfig,
    bytesSent: (follower: number) => number,
  ) {
    this.limit = new LogLimit(config.logEntriesLimit, bytesSent);
  }

  /** The command that compacts the log up to `index`, for the caller to propose; `undefined` if the log lacks it. */
  command(index: number): RaftCmdRequest | undefined {
    const compactTerm = this.peer.raft.termAt(index);
    if (compactTerm === undefined) return undefined;
    this.lastProposed = index;
    const { regionId, self, region } = this.peer;
    const header = { regionId, peer: self, regionEpoch: region.regionEpoch, term: 0 };
    return adminCommand(header, { cmdType: AdminCmdType.CompactLog, compactLog: { compactIndex: index, compactTerm } });
  }

  /** The index up to which this peer should compact the log now, if any. */
  dueIndex(): number | undefined {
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
      cover('a log reached its limit of entries');
      this.limit.reset();
      return applied;
    }
    return onAll - truncatedIndex >= logEntriesThreshold ? onAll : undefined;
  }
}
