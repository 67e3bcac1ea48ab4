import { UsageError } from '#grader/usage-error';
import { Backoff } from '#cluster/client/backoff';
import type { KvClient } from '#cluster/client/kv-client';
import type { TransactionClient } from '#cluster/client/transactions/transaction-client';
import { NoTransactions, OutcomeUnknown } from '#cluster/client/transactions/transaction-errors';
import { RawData } from '#server/connect/raw-data';
import type { CallTimes, ClusterClient } from '#server/connect/cluster-client';
import { ProcessRuntime } from '#server/system/process-runtime';
import { Unavailable } from '#kit/unavailable';

import { type DumpEntry, linesOf, parseDumpLine } from './dump-format';

// The error handler is empty: this runtime sets no timers, so no callback can fail.
const runtime = new ProcessRuntime(() => undefined);

/** The outcome of an import. */
export interface Imported {
  /** All entries up to this line are written. */
  readonly lines: number;
  readonly entries: number;
  /** The error that stopped the import. */
  readonly error?: Error;
}

/** The limits of a batch. An entry that exceeds them gets a batch of its own. */
const BATCH_ENTRIES = 256;
const BATCH_BYTES = 512 * 1024;

/** The maximum number of batches that are written at the same time. */
const BATCHES_MAX = 8;

/**
 * Imports the entries of an export. Existing entries are overwritten, so an import can be repeated safely.
 * @param skip the number of lines that were already imported
 */
export async function importData(
  cluster: ClusterClient,
  times: Required<CallTimes>,
  source: AsyncIterable<Uint8Array>,
  skip: number,
): Promise<Imported> {
  const writer = new BatchWriter(cluster, times);
  let [line, isComplete] = [0, false];
  try {
    for await (const text of linesOf(source)) {
      line++;
      const parsed = parsedLine(text, line);
      isComplete = parsed.kind === 'end';
      if (parsed.kind === 'entry' && line > skip) await writer.add(parsed, line);
    }
    await writer.finish(line);
    return {
      lines: line,
      entries: writer.entries,
      ...(!isComplete && { error: new Error('the file has no last line, so the export was not complete') }),
    };
  } catch (error) {
    return { lines: Math.max(skip, await writer.stop()), entries: writer.entries, error: error as Error };
  }
}

function parsedLine(text: string, line: number): ReturnType<typeof parseDumpLine> {
  try {
    const parsed = parseDumpLine(text);
    if ((line === 1) !== (parsed.kind === 'header'))
      throw new UsageError(line === 1 ? 'it is not the first line of an export' : 'it is a second first line');
    return parsed;
  } catch (error) {
    throw error instanceof UsageError ? new UsageError(`line ${line} cannot be read: ${error.message}`) : error;
  }
}

/** Writes entries in concurrent batches, and tracks the line up to which all entries are written. */
class BatchWriter {
  entries = 0;
  private readonly transactions: TransactionClient | undefined;
  private readonly keys: KvClient;
  private batch: DumpEntry[] = [];
  private bytes = 0;
  private lastLine = 0;
  /** The batches in flight, in line order. */
  private readonly running: { readonly lastLine: number; readonly written: Promise<void> }[] = [];
  private writtenLine = 0;

  constructor(
    cluster: ClusterClient,
    private readonly times: Required<CallTimes>,
  ) {
    this.transactions =
      cluster.scheduler && cluster.transactions({ ...times, lockWaitMs: times.timeoutMs, usesOnePhaseCommit: true });
    this.keys = cluster.keys(times);
  }

  async add(entry: DumpEntry, line: number): Promise<void> {
    const size = entry.key.length + entry.value.length;
    const isFull =
      this.batch.length === BATCH_ENTRIES || this.bytes + size > BATCH_BYTES || this.batch[0]?.cf !== entry.cf;
    if (isFull && this.batch.length > 0) await this.flush();
    this.batch.push(entry);
    this.bytes += size;
    this.lastLine = line;
  }

  async finish(lastLine: number): Promise<void> {
    await this.flush();
    while (this.running.length > 0) await this.first();
    this.writtenLine = lastLine;
  }

  /**
   * Waits for the batches in flight.
   * @returns the line up to which all entries are written
   */
  async stop(): Promise<number> {
    await this.flush().catch(() => undefined);
    await Promise.allSettled(this.running.map(({ written }) => written));
    while (
      this.running.length > 0 &&
      (await this.first().then(
        () => true,
        () => false,
      ))
    );
    return this.writtenLine;
  }

  private async flush(): Promise<void> {
    if (this.batch.length === 0) return;
    const { batch, lastLine } = this;
    [this.batch, this.bytes] = [[], 0];
    const written = this.write(batch);
    // Avoid an unhandled rejection. The error is reported when this batch is the oldest one in flight.
    written.catch(() => undefined);
    this.running.push({ lastLine, written });
    if (this.running.length >= BATCHES_MAX) await this.first();
  }

  private async first(): Promise<void> {
    const { lastLine, written } = this.running[0]!;
    await written;
    this.running.shift();
    this.writtenLine = lastLine;
  }

  private async write(batch: readonly DumpEntry[]): Promise<void> {
    const { cf } = batch[0]!;
    if (cf === undefined) await this.repeat(() => this.commit(batch));
    else {
      const data = new RawData(this.keys, cf);
      await Promise.all(batch.map(({ key, value }) => this.repeat(() => data.put(key, value))));
    }
    this.entries += batch.length;
  }

  private async commit(batch: readonly DumpEntry[]): Promise<void> {
    if (this.transactions === undefined) throw new NoTransactions();
    await this.transactions.run(async (transaction) => {
      for (const { key, value } of batch) transaction.put(key, value);
    }, this.times.timeoutMs);
  }

  /** Retries a write that got no answer. That is safe, because writing the same values again changes nothing. */
  private async repeat(write: () => Promise<void>): Promise<void> {
    const deadline = performance.now() + this.times.timeoutMs;
    for (const backoff = new Backoff(runtime); ; await backoff.wait()) {
      try {
        return await write();
      } catch (error) {
        const isTransient = error instanceof OutcomeUnknown || error instanceof Unavailable;
        if (!isTransient || performance.now() >= deadline) throw error;
      }
    }
  }
}
