import type { RaftMessage } from '#kit/wire/raft-server';
import type { Transport } from '#kit/transport';
import { RegionLog } from './region-log';
import type { Log } from './store-log';

/** The threshold above which a disk sync is logged as slow. A normal sync takes a few milliseconds. */
const SLOW_SYNC_MS = 500;

/** Logs the events that the operator of a store needs to know about. */
export class EventLog {
  readonly regions: RegionLog;
  private readonly limiter = new LogRateLimiter();

  constructor(private readonly log: Log) {
    this.regions = new RegionLog(log);
  }

  started(address: string, listen: string): void {
    this.log.write('info', 'store started', { address, listen, process: process.pid });
  }

  stopped(): void {
    this.log.write('info', 'store stopped');
  }

  /**
   * Logs that this store has become the scheduler.
   * @returns a function to call when it stops being the scheduler
   */
  whileScheduler(): () => void {
    this.log.write('info', 'became scheduler');
    return () => this.log.write('info', 'is no longer scheduler');
  }

  /** Logs a call that was rejected because of its user, token or certificate. */
  refused(reason: string, caller: string): void {
    // Drop the port, which differs for each connection and would defeat the rate limit.
    const from = caller.replace(/:\d+$/, '');
    const skipped = this.limiter.admit(`refused ${reason} ${from}`);
    if (skipped !== undefined)
      this.log.write('warn', 'call refused', { from, reason, ...(skipped > 0 && { repeated: skipped }) });
  }

  /** Logs that the stream of Raft messages to another store has ended. */
  lost(address: string, reason: string | undefined): void {
    if (reason === undefined) return this.log.write('info', 'store has closed the connection', { address });
    const skipped = this.limiter.admit(`lost ${address} ${reason}`);
    if (skipped !== undefined)
      this.log.write('warn', 'store cannot be reached', { address, reason, ...(skipped > 0 && { repeated: skipped }) });
  }

  synced(milliseconds: number): void {
    if (milliseconds < SLOW_SYNC_MS) return;
    const skipped = this.limiter.admit('slow sync');
    if (skipped !== undefined)
      this.log.write('warn', 'slow sync of the disk', {
        milliseconds: Math.round(milliseconds),
        ...(skipped > 0 && { repeated: skipped }),
      });
  }

  received(messages: readonly RaftMessage[]): void {
    // A snapshot is never batched with other messages.
    const snapshot = messages.length === 1 ? messages[0]!.message?.snapshot : undefined;
    if (snapshot === undefined) return;
    const { regionId, fromPeer } = messages[0]!;
    this.log.write('info', 'snapshot received', {
      region: regionId,
      from: fromPeer?.storeId,
      bytes: snapshot.data.length,
    });
  }

  /** Wraps a transport so that it logs the snapshots that it sends. */
  withLogging(transport: Transport): Transport {
    return {
      send: (message) => transport.send(message),
      sendSnapshot: (message, chunks) => this.sendSnapshot(transport, message, chunks),
    };
  }

  private async sendSnapshot(
    transport: Transport,
    message: RaftMessage,
    chunks: AsyncIterable<Uint8Array>,
  ): Promise<void> {
    const fields = { region: message.regionId, to: message.toPeer?.storeId };
    const start = performance.now();
    this.log.write('debug', 'snapshot begins', fields);
    try {
      await transport.sendSnapshot(message, chunks);
      this.log.write('info', 'snapshot sent', { ...fields, milliseconds: Math.round(performance.now() - start) });
    } catch (error) {
      this.log.write('warn', 'snapshot failed', { ...fields, reason: (error as Error).message });
      throw error;
    }
  }
}

/** The minimum time between two log lines with the same key, in milliseconds. */
const INTERVAL_MS = 30_000;

/** The maximum number of keys that the rate limiter tracks. Beyond it, the oldest key is evicted. */
const KEYS_MAX = 1_000;

/** Limits how often the same event is logged, so that a client that keeps retrying does not fill the log. */
export class LogRateLimiter {
  private readonly reported = new Map<string, { readonly atMs: number; skipped: number }>();

  constructor(private readonly now: () => number = () => performance.now()) {}

  /**
   * Decides whether to log an event now.
   * @returns `undefined` to suppress it; otherwise the number of times that it was suppressed since it was last logged
   */
  admit(key: string): number | undefined {
    const last = this.reported.get(key);
    if (last !== undefined && this.now() - last.atMs < INTERVAL_MS) {
      last.skipped++;
      return undefined;
    }
    this.reported.delete(key);
    this.reported.set(key, { atMs: this.now(), skipped: 0 });
    if (this.reported.size > KEYS_MAX) this.reported.delete(this.reported.keys().next().value!);
    return last?.skipped ?? 0;
  }
}
