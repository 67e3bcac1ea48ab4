/**
 * Limits the bytes of the logs of a store. A log is in memory and on disk, so this limits both.
 *
 * Each store truncates its own logs, without a command. That is safe, because the data contain the effect of every
 * applied entry (Raft, section 7). It also works for a follower, without a quorum, and while a region hibernates.
 */
import { cover } from '#cluster/coverage';
import type { OptimizationConfig } from '#cluster/production/optimization-config';
import type { Peer } from '#cluster/store/peer';
import { applyCompactLog } from '#labs/lab2c/compact-log';
import { assert } from '#kit/assert';
import type { WriteOperation } from '#kit/engine';
import { putApplyState } from '#kit/store/records';
import type { RaftMessage } from '#kit/wire/raft-server';

import { entryBytes, LogSizes } from './log-sizes';
import type { SnapshotPacing } from './snapshot-pacing';

export type BudgetConfig = Pick<Required<OptimizationConfig>, 'logBytesLimit' | 'storeLogBytesLimit' | 'idleLogTicks'>;

/** A log keeps entries that no follower needs up to this share of `logBytesLimit`. A later leader may need them. */
const SPARE_SHARE = 1 / 4;

/** An idle log below this share of `logBytesLimit` is not worth a write. */
const NEGLIGIBLE_SHARE = 1 / 2_048;

/** A store above its limit truncates down to this share of it, so that the next round need not truncate again. */
const RELIEVED_SHARE = 7 / 8;

interface Log {
  readonly peer: Peer;
  readonly sizes: LogSizes;
  /** The tick at which an entry was last applied. */
  grewAt: number;
}

/** Decides which applied entries a store discards. Call `truncate` only between two rounds of the store's loop. */
export class LogBudget {
  private readonly logs = new Map<Peer, Log>();
  /** The size of all applied entries. */
  private bytes = 0;
  /** The size of the entries that have arrived since the current round began. */
  private arrivedBytes = 0;
  private arrivedSnapshotBytes = 0;
  private ticks = 0;
  /** Whether the next call of `truncate` looks for the logs of idle regions. */
  isSweepDue = false;

  /** @param isRunning whether the peer still belongs to the store */
  constructor(
    private readonly config: BudgetConfig,
    private readonly snapshots: Pick<SnapshotPacing, 'sentIndex' | 'caughtUp'>,
    private readonly isRunning: (peer: Peer) => boolean,
  ) {}

  /** Counts the log of a peer that was loaded from the disk. */
  add(peer: Peer): void {
    this.measured(peer);
  }

  tick(): void {
    if (++this.ticks % Math.ceil(this.config.idleLogTicks / 2) === 0) this.isSweepDue = true;
  }

  /**
   * Whether to accept a message. Entries and snapshots wait in memory while the disk is busy. If too many wait, further
   * ones are dropped, and their leaders send them again.
   */
  admits({ message }: RaftMessage): boolean {
    if (message?.snapshot !== undefined) return this.admitsSnapshot(message.snapshot.data.length);
    if (message === undefined || message.entries.length === 0) return true;
    if (this.arrivedBytes > this.config.logBytesLimit) {
      cover('a store had no room for an append');
      return false;
    }
    for (const entry of message.entries) this.arrivedBytes += entryBytes(entry);
    return true;
  }

  /** A snapshot costs much more to repeat than an append, so snapshots have four times the limit. */
  private admitsSnapshot(bytes: number): boolean {
    if (this.arrivedSnapshotBytes > 4 * this.config.logBytesLimit) return false;
    this.arrivedSnapshotBytes += bytes;
    return true;
  }

  /** Called when a round takes the entries that have arrived. */
  roundBegins(): void {
    this.arrivedBytes = this.arrivedSnapshotBytes = 0;
  }

  /**
   * Truncates the logs in memory that exceed a limit.
   * @param changed the peers that may have applied entries since the last call
   * @returns the batch that truncates them on disk. The caller writes it before the next round
   */
  truncate(changed: Iterable<Peer>): WriteOperation[] {
    const batch: WriteOperation[] = [];
    for (const peer of changed) this.limitRegion(this.measured(peer), batch);
    if (this.isSweepDue) this.truncateIdle(batch);
    if (this.bytes > this.config.storeLogBytesLimit) this.limitStore(batch);
    return batch;
  }

  private measured(peer: Peer): Log {
    let log = this.logs.get(peer);
    if (log === undefined) this.logs.set(peer, (log = { peer, sizes: new LogSizes(), grewAt: this.ticks }));
    const { applied, bytes } = log.sizes;
    log.sizes.update(peer.inspect().log);
    this.bytes += log.sizes.bytes - bytes;
    if (log.sizes.applied > applied) log.grewAt = this.ticks;
    return log;
  }

  /** The logs of the peers that still run. Forgets the others. */
  private current(): Log[] {
    for (const [peer, { sizes }] of this.logs) {
      if (this.isRunning(peer)) continue;
      this.logs.delete(peer);
      this.bytes -= sizes.bytes;
    }
    return [...this.logs.values()];
  }

  private limitRegion(log: Log, batch: WriteOperation[]): void {
    const spareBytes = this.config.logBytesLimit * SPARE_SHARE;
    if (log.sizes.bytes <= spareBytes) return;
    const index = Math.min(log.sizes.indexLeaving(spareBytes / 2), this.lastUnneeded(log));
    if (this.discard(log, index, batch)) cover('a log was truncated because of its bytes');
  }

  private truncateIdle(batch: WriteOperation[]): void {
    const { idleLogTicks, logBytesLimit } = this.config;
    this.isSweepDue = false;
    for (const log of this.current()) {
      if (this.ticks - log.grewAt < idleLogTicks || log.sizes.bytes <= logBytesLimit * NEGLIGIBLE_SHARE) continue;
      if (this.discard(log, this.lastUnneeded(log), batch)) cover('the log of an idle region was truncated');
    }
  }

  /** Truncates the largest logs: first the entries that no follower needs, and then the others. */
  private limitStore(batch: WriteOperation[]): void {
    const goal = this.config.storeLogBytesLimit * RELIEVED_SHARE;
    const logs = this.current().sort((left, right) => right.sizes.bytes - left.sizes.bytes);
    for (const log of logs) if (this.bytes > goal) this.discard(log, this.lastUnneeded(log), batch);
    cover('the logs of a store reached their limit');
    if (this.bytes <= this.config.storeLogBytesLimit) return;
    for (const log of logs) if (this.bytes > goal) this.discard(log, log.sizes.applied, batch);
  }

  /**
   * The last applied entry that the leader need not keep for a follower. It gives up on a follower that lags by more
   * than `logBytesLimit`, which then gets a snapshot. But it waits for a follower that was sent a snapshot: without the
   * entries after it, that follower would need one snapshot after the other.
   *
   * A follower that has not answered this leader yet may need the whole log. After a split it usually does.
   */
  private lastUnneeded({ peer, sizes }: Log): number {
    const { role, progress, log } = peer.inspect();
    const { logBytesLimit } = this.config;
    let last = sizes.applied;
    for (const [follower, { match, next }] of role === 'leader' ? progress : []) {
      const sent = this.snapshots.sentIndex(peer, follower);
      const isUnknown = match === 0 && next > log.snapshotIndex;
      const has = match >= log.snapshotIndex ? match : isUnknown ? log.snapshotIndex : (sent ?? 0);
      if (has < log.snapshotIndex) continue;
      const lagBytes = sizes.bytesAfter(has);
      if (match === has && lagBytes <= logBytesLimit * SPARE_SHARE) this.snapshots.caughtUp(peer, follower);
      if (sent !== undefined || lagBytes <= logBytesLimit) last = Math.min(last, has);
    }
    return last;
  }

  /** Discards the entries up to and including `compactIndex`. @returns whether there were any */
  private discard({ peer }: Log, compactIndex: number, batch: WriteOperation[]): boolean {
    // A snapshot that waits to be installed has replaced the log in memory, and will delete the log on disk.
    if (!this.isRunning(peer) || peer.inspect().pendingSnapshot !== undefined) return false;
    if (compactIndex <= peer.applyState.truncatedIndex) return false;
    assert(compactIndex <= peer.applyState.appliedIndex, 'a log would lose an entry that is not applied');
    applyCompactLog(peer, { compactIndex, compactTerm: peer.raft.termAt(compactIndex)! }, batch);
    batch.push(putApplyState(peer.regionId, peer.applyState));
    this.measured(peer);
    return true;
  }
}
