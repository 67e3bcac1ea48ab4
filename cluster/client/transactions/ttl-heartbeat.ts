import { lockKey } from '#kit/mvcc/keys';
import type { Timer } from '#kit/runtime';
import type { Context, TxnHeartBeatRequest } from '#kit/wire/kvrpc';

import { inBackground } from './in-background';
import type { TransactionOptions } from './transaction-options';

export interface HeartbeatSubject {
  readonly startVersion: bigint;
  readonly primaryLock: Uint8Array;
  /** The TTL that the lock needs now. */
  readonly ttlMs: () => number;
}

/**
 * Extends the TTL of a transaction's primary lock while its client commits it. Large transactions take longer than one
 * TTL.
 *
 * At most one heartbeat is in flight. All of them need the latch of the primary key, as the commit does: on a slow
 * store, they would queue up in front of it.
 */
export class TtlHeartbeat {
  private timer: Timer | undefined;
  private isStopped = false;

  constructor(
    private readonly options: Required<TransactionOptions>,
    private readonly subject: HeartbeatSubject,
  ) {}

  /** Sends a heartbeat three times per TTL, until `stop`, or until the lock is gone. The primary key must be locked. */
  start(): void {
    this.timer = this.options.runtime.setTimer(this.intervalMs, () => inBackground(this.beat()));
  }

  private get intervalMs(): number {
    return Math.ceil(this.options.lockTtlMs / 3);
  }

  /** A heartbeat without an answer is given up when the next one is due, which has a longer TTL. */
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
      if (reply.response.error === undefined && !this.isStopped) this.start();
      return;
    }
  }

  stop(): void {
    this.isStopped = true;
    this.timer?.cancel();
  }
}
