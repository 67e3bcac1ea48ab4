import type { RaftMessage } from '#kit/wire/raft-server';
import type { Transport } from '#kit/transport';
import { RegionLog } from './region-log';
import { Seldom } from './seldom';
import type { Log } from './store-log';

/** A sync takes some milliseconds. From here on, the disk delays every write of the cluster. */
const SLOW_SYNC_MS = 500;

/** Notes what an operator of a store needs to know. */
export class EventLog {
  readonly regions: RegionLog;
  private readonly seldom = new Seldom();

  constructor(private readonly log: Log) {
    this.regions = new RegionLog(log);
  }

  started(address: string, listen: string): void {
    this.log.write('info', 'store started', { address, listen, process: process.pid });
  }

  stopped(): void {
    this.log.write('info', 'store stopped');
  }

  /** @returns `end`, which also notes the end */
  whileScheduler(): () => void {
    this.log.write('info', 'became scheduler');
    return () => this.log.write('info', 'is no longer scheduler');
  }

  /** Somebody has sent a call without the right token or certificate. */
  refused(reason: string, caller: string): void {
    // The port differs with each connection.
    const from = caller.replace(/:\d+$/, '');
    const skipped = this.seldom.due(`refused ${reason} ${from}`);
    if (skipped !== undefined)
      this.log.write('warn', 'call refused', { from, reason, ...(skipped > 0 && { repeated: skipped }) });
  }

  /** The stream of messages to another store has ended. */
  lost(address: string, details: string | undefined): void {
    if (details === undefined) return this.log.write('info', 'store has closed the connection', { address });
    // Of the text of grpc-js, only the cause helps.
    const reason = /Last error: (?:Error: )?(.*?)\.? Resolution note:/.exec(details)?.[1] ?? details;
    const skipped = this.seldom.due(`lost ${address} ${reason}`);
    if (skipped !== undefined)
      this.log.write('warn', 'store cannot be reached', { address, reason, ...(skipped > 0 && { repeated: skipped }) });
  }

  synced(milliseconds: number): void {
    if (milliseconds < SLOW_SYNC_MS) return;
    const skipped = this.seldom.due('slow sync');
    if (skipped !== undefined)
      this.log.write('warn', 'slow sync of the disk', {
        milliseconds: Math.round(milliseconds),
        ...(skipped > 0 && { repeated: skipped }),
      });
  }

  received(messages: readonly RaftMessage[]): void {
    // A snapshot comes alone.
    const snapshot = messages.length === 1 ? messages[0]!.message?.snapshot : undefined;
    if (snapshot === undefined) return;
    const { regionId, fromPeer } = messages[0]!;
    this.log.write('info', 'snapshot received', {
      region: regionId,
      from: fromPeer?.storeId,
      bytes: snapshot.data.length,
    });
  }

  /** The same transport, which notes its snapshots. */
  noted(transport: Transport): Transport {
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
