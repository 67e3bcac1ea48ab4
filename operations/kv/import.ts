import { showCount, showProgress } from '#cli/progress/progress';
import { UsageError } from '#grader/usage-error';
import { Backoff } from '#cluster/client/backoff';
import type { KvClient } from '#cluster/client/kv-client';
import type { TransactionClient } from '#cluster/client/transactions/transaction-client';
import { OutcomeUnknown } from '#cluster/client/transactions/transaction-errors';
import { SQL_PREFIX, TRANSACTION_PREFIX } from '#cluster/keys/key-ranges';
import { RawData } from '#server/connect/raw-data';
import type { CallTimes, ClusterClient } from '#server/connect/cluster-client';
import { ProcessRuntime } from '#server/system/process-runtime';
import { decodeSchema } from '#sql/catalogue/schema';
import { SCHEMA_TIMES } from '#sql/catalogue/schema-times';
import { TableImport } from '#sql/catalogue/table-import';
import { EMPTY_BYTES, equalBytes } from '#kit/bytes';
import { Unavailable } from '#kit/unavailable';

import { checkedEntries, prefixOf } from './check-import';
import type { DumpEntry, DumpHeader } from './dump-format';
import { DumpReader, type NumberedEntry } from './dump-reader';

// The error handler is empty: this runtime sets no timers, so no callback can fail.
const runtime = new ProcessRuntime(() => undefined);

/** The outcome of an import. */
export interface Imported {
  /** All entries up to this line are written. */
  readonly lines: number;
  readonly entries: number;
  /** Whether a write of entries was sent to the cluster. */
  readonly hasWritten: boolean;
  /** The error that stopped the import. */
  readonly error?: Error;
}

/** The limits of a batch. An entry that exceeds them gets a batch of its own. */
const BATCH_ENTRIES = 256;
const BATCH_BYTES = 512 * 1024;

/** The maximum number of batches that are written at the same time. */
const BATCHES_MAX = 8;

export interface ImportInput {
  read(): AsyncIterable<Uint8Array>;
  /** Whether `read` can be called again, as for a file. Then all lines are checked before the first is written. */
  readonly isRepeatable: boolean;
  /** Whether it comes from the terminal, where a status line would disturb. */
  readonly isTyped?: boolean;
}

/**
 * Imports the entries of an export. Existing entries are overwritten, so an import that has stopped can be repeated.
 * The tables of SQL appear at the end, all at once: see `TableImport`.
 * @param skip the number of lines that were already imported
 */
export async function importData(
  cluster: ClusterClient,
  times: Required<CallTimes>,
  input: ImportInput,
  skip: number,
): Promise<Imported> {
  const writer = new ImportWriter(cluster, times);
  const reader = new DumpReader();
  try {
    const total = input.isRepeatable ? await checkAll(input, skip, writer) : undefined;
    for await (const { entry, line } of checkedEntries(reader, input.read())) {
      if (input.isTyped !== true) showCount('Importing', reader.entries - 1, 'entries', total);
      if (entry.space === 'schema') await writer.beginTables(entry.value, reader, line <= skip);
      // The first entry has confirmed the header with its checksum, and its tables are not refused.
      if (reader.entries === 1 || entry.space === 'schema') await writer.catchUp(reader.header!);
      if (line <= skip) writer.skip({ entry, line });
      else if (entry.space !== 'schema') await writer.add(entry, line);
    }
    checkSkip(reader, skip);
    if (reader.entries === 0) await writer.catchUp(reader.header!);
    showProgress('Finishing the import');
    await writer.finish();
    return { lines: reader.lines, entries: writer.entries, hasWritten: true };
  } catch (error) {
    const lines = Math.max(skip, await writer.stop());
    return { lines, entries: writer.entries, hasWritten: writer.hasWritten, error: error as Error };
  }
}

/** @returns the number of entries */
async function checkAll(input: ImportInput, skip: number, writer: ImportWriter): Promise<number> {
  const reader = new DumpReader();
  let needsTransactions = false;
  for await (const { entry } of checkedEntries(reader, input.read())) {
    needsTransactions ||= entry.cf === undefined;
    showCount('Checking the export', reader.entries, 'entries');
  }
  checkSkip(reader, skip);
  if (needsTransactions) await writer.checkTransactions();
  return reader.entries;
}

function checkSkip({ lines }: DumpReader, skip: number): void {
  if (skip > lines) throw new UsageError(`--skip is ${skip}, and the export has only ${lines} lines`);
}

/** Writes entries in concurrent batches, and tracks the line up to which all entries are written. */
class ImportWriter {
  entries = 0;
  hasWritten = false;
  private tables: TableImport | undefined;
  /** The clients for transactions, by key prefix. */
  private readonly clients = new Map<Uint8Array, TransactionClient>();
  private readonly keys: KvClient;
  private batch: DumpEntry[] = [];
  private bytes = 0;
  private lastLine = 0;
  /** The batches in flight, in line order. */
  private readonly running: { readonly lastLine: number; readonly written: Promise<void> }[] = [];
  private writtenLine = 0;
  /** The last skipped entry, until it is found in the cluster. */
  private skipped: NumberedEntry | undefined;

  constructor(
    private readonly cluster: ClusterClient,
    private readonly times: Required<CallTimes>,
  ) {
    this.keys = cluster.keys(times);
  }

  /** @throws NoTransactions or RequestRefused if the stores run a solution without transactions */
  checkTransactions(): Promise<void> {
    return this.repeat(async () => void (await this.transactions(TRANSACTION_PREFIX).getNewest(EMPTY_BYTES)));
  }

  /** @param isResumed whether an earlier import has written some of the rows */
  async beginTables(schema: Uint8Array, { header, entries }: DumpReader, isResumed: boolean): Promise<void> {
    const { timestamp = '' } = header!;
    const tables = new TableImport({ client: this.transactions(SQL_PREFIX), runtime }, decodeSchema(schema), timestamp);
    await this.repeat(() => tables.begin(isResumed));
    this.tables = tables;
    if (!isResumed) this.entries += entries;
  }

  /**
   * Moves the cluster's timestamps past that of the export. Positions of change feeds have timestamps of the old
   * cluster, and so have the raw data of transactions without a key prefix.
   */
  async catchUp({ timestamp = '0' }: DumpHeader): Promise<void> {
    const client = this.cluster.scheduler?.client;
    await this.repeat(async () => {
      if (client === undefined || (await client.timestamp()) > BigInt(timestamp)) return;
      await client.advanceTimestamps(BigInt(timestamp));
      // The leap makes the leases of running SQL servers look expired until they are renewed.
      if (this.tables !== undefined) await runtime.sleep(SCHEMA_TIMES.leaseMs);
    });
  }

  /** Notes an entry that an earlier import has written. For the entries of SQL, `beginTables` has checked that. */
  skip(skipped: NumberedEntry): void {
    if (prefixOf(skipped.entry) !== SQL_PREFIX) this.skipped = skipped;
  }

  /** @throws UsageError if the earlier import had another file or another cluster, as far as one entry shows that */
  private async checkSkipped({ entry, line }: NumberedEntry): Promise<void> {
    const { cf, key, value } = entry;
    await this.repeat(async () => {
      const found = await (cf === undefined
        ? this.transactions(prefixOf(entry)).getNewest(key)
        : new RawData(this.keys, cf).get(key));
      if (found !== undefined && equalBytes(found, value)) return;
      throw new UsageError(
        `--skip leaves out line ${line}, but the cluster does not have its entry. The earlier import may have had ` +
          'another file or cluster. Import without --skip',
      );
    });
    this.skipped = undefined;
  }

  async add(entry: DumpEntry, line: number): Promise<void> {
    if (this.skipped !== undefined) await this.checkSkipped(this.skipped);
    const size = entry.key.length + entry.value.length;
    const isFull = this.batch.length === BATCH_ENTRIES || this.bytes + size > BATCH_BYTES;
    if (isFull || this.batch[0]?.cf !== entry.cf || this.batch[0]?.space !== entry.space) await this.flush();
    this.batch.push(entry);
    this.bytes += size;
    this.lastLine = line;
  }

  async finish(): Promise<void> {
    if (this.skipped !== undefined) await this.checkSkipped(this.skipped);
    await this.flush();
    while (this.running.length > 0) await this.waitForOldestBatch();
    await this.repeat(async () => this.tables?.publish());
  }

  /**
   * Waits for the batches in flight.
   * @returns the line up to which all entries are written
   */
  async stop(): Promise<number> {
    await this.flush().catch(() => undefined);
    await Promise.allSettled(this.running.map(({ written }) => written));
    try {
      while (this.running.length > 0) await this.waitForOldestBatch();
    } catch {
      // `writtenLine` stays before the first batch that has failed, even if later batches were written.
    }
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
    if (this.running.length >= BATCHES_MAX) await this.waitForOldestBatch();
  }

  private async waitForOldestBatch(): Promise<void> {
    const { lastLine, written } = this.running[0]!;
    await written;
    this.running.shift();
    this.writtenLine = lastLine;
  }

  private async write(batch: readonly DumpEntry[]): Promise<void> {
    const { cf, space } = batch[0]!;
    if (cf === undefined) {
      const client = this.transactions(prefixOf({ space }));
      this.hasWritten = true;
      await this.repeat(() => (space === 'sql' ? this.tables!.write(batch) : this.commit(client, batch)));
    } else {
      this.hasWritten = true;
      const data = new RawData(this.keys, cf);
      await Promise.all(batch.map(({ key, value }) => this.repeat(() => data.put(key, value))));
    }
    this.entries += batch.length;
  }

  /** @throws NoTransactions */
  private transactions(keyPrefix: Uint8Array): TransactionClient {
    const { cluster, times } = this;
    const client =
      this.clients.get(keyPrefix) ??
      cluster.transactions({ ...times, lockWaitMs: times.timeoutMs, usesOnePhaseCommit: true, keyPrefix });
    this.clients.set(keyPrefix, client);
    return client;
  }

  private async commit(client: TransactionClient, batch: readonly DumpEntry[]): Promise<void> {
    await client.run(async (transaction) => {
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
