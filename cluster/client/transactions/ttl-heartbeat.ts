import { lockKey } from '#kit/mvcc/keys';
import type { Timer } from '#kit/runtime';
import type { Context, TxnHeartBeatRequest } from '#kit/wire/kvrpc';

import { inBackground } from './in-background';
import type { TransactionOptions } from './transaction-options';

export interface HeartbeatSubject {
  readonly startVersion: bigint;
  readonly primaryLock: Uint8Array;
  /** Returns the TTL to request in the next heartbeat, in milliseconds since the start of the transaction. */
  readonly ttlMs: () => number;
}

/**
 * Extends the TTL of a transaction's primary lock during the commit, because a large transaction can take longer than
 * one TTL.
 *
 * At most one heartbeat is in flight. Heartbeats need the latch of the primary key, as the commit does, so on a slow
 * store a queue of them would delay the commit.
 */
export class TtlHeartbeat {
  private timer: Timer | undefined;
  private isStopped = false;
  private awaitsLock = false;

  constructor(
    private readonly options: Required<TransactionOptions>,
    private readonly subject: HeartbeatSubject,
  ) {}

  /**
   * Sends a heartbeat three times per TTL, until `stop`, or until the lock is gone.
   * @param awaitsLock whether the prewrite of the primary key is still in flight, so that its lock may be missing
   */
  start({ awaitsLock = false } = {}): void {
    this.awaitsLock = awaitsLock;
    this.schedule();
  }

  private schedule(): void {
    this.timer = this.options.runtime.setTimer(this.intervalMs, () => inBackground(this.beat()));
  }

  private get intervalMs(): number {
    return Math.ceil(this.options.lockTtlMs / 3);
  }

  /**
   * Sends one heartbeat and schedules the next. A heartbeat that gets no answer within one interval is replaced by a
   * new one with a longer TTL.
   */
  private async beat(): Promise<void> {
    const { startVersion, primaryLock, ttlMs } = this.subject;
    while (!this.isStopped) {
      const request = (context: Context): TxnHeartBeatRequest => ({
        context,
        primaryLock,
        startVersion,
        adviseLockTtl: ttlMs(),
      });
      const reply = await this.options.requests.send('kvTxnHeartBeat', lockKey(primaryLock), request, this.intervalMs);
      if (reply.kind !== 'answered') continue;
      if ((reply.response.error === undefined || this.awaitsLock) && !this.isStopped) this.schedule();
      return;
    }
  }

  stop(): void {
    this.isStopped = true;
    this.timer?.cancel();
  }
}
