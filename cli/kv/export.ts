import { createReadStream, existsSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';

import { UsageError } from '#grader/usage-error';
import type { ClientTransaction } from '#cluster/client/transactions/client-transaction';
import { type Data, Transaction } from '#server/connect/data';
import { RawData } from '#server/connect/raw-data';
import type { CallTimes, ClusterClient } from '#server/connect/cluster-client';
import { isOutputUseful, outputWritten } from '#server/store-process/process-output';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import { nextUserKey } from '#kit/mvcc/keys';

import { DUMP_VERSION, type DumpEntry, entryLine, linesOf, parseDumpLine } from './dump-format';

/** How far an earlier export has written a file. */
interface Progress {
  readonly timestamp: string | undefined;
  readonly entries: number;
  readonly last: DumpEntry | undefined;
  /** The total size in bytes of the complete lines in the file. A truncated last line does not count. */
  readonly bytes: number;
}

/** Output is buffered until it has about this many characters. */
const WRITE_CHARACTERS = 64 * 1024;

/**
 * Exports all data of a cluster: first the transactional data as of one timestamp, then the raw data.
 *
 * @param file the output file, or `undefined` for standard output. An unfinished export in the file is resumed
 * @returns the number of entries
 * @throws UsageError if the file is already complete or is not an export; Unavailable
 */
export async function exportData(cluster: ClusterClient, times: CallTimes, file: string | undefined): Promise<number> {
  const progress = file !== undefined && existsSync(file) ? await progressOf(file) : undefined;
  const transaction = cluster.scheduler && (await begin(cluster, times, progress));
  const output = new Output(file === undefined ? undefined : await open(file, 'a'));
  try {
    await output.begin(progress?.bytes);
    if (progress === undefined)
      output.add(`${JSON.stringify({ typekv: DUMP_VERSION, timestamp: transaction?.startTimestamp.toString() })}\n`);
    let entries = progress?.entries ?? 0;
    for await (const entry of entriesAfter(progress?.last, sourcesOf(cluster, times, transaction))) {
      output.add(entryLine(entry));
      entries++;
      if (output.isFull) await output.write();
      if (!output.isUseful) return entries;
    }
    output.add(`${JSON.stringify({ entries })}\n`);
    await output.write();
    return entries;
  } finally {
    await output.close();
  }
}

function begin(cluster: ClusterClient, times: CallTimes, progress: Progress | undefined): Promise<ClientTransaction> {
  const client = cluster.transactions({ ...times, lockWaitMs: times.timeoutMs });
  return progress?.timestamp === undefined ? client.begin() : client.beginAt(BigInt(progress.timestamp));
}

interface Source {
  /** The column family of raw data, or `undefined` for transactional data. */
  readonly cf: string | undefined;
  readonly data: Data;
}

function sourcesOf(cluster: ClusterClient, times: CallTimes, transaction: ClientTransaction | undefined): Source[] {
  const raw = DATA_COLUMN_FAMILIES.map((cf) => ({ cf, data: new RawData(cluster.keys(times), cf) }));
  // Export the transactional data first, because garbage collection deletes old versions after some time.
  return [...(transaction === undefined ? [] : [{ cf: undefined, data: new Transaction(transaction) }]), ...raw];
}

async function* entriesAfter(last: DumpEntry | undefined, sources: readonly Source[]): AsyncGenerator<DumpEntry> {
  const first = last === undefined ? 0 : sources.findIndex(({ cf }) => cf === last.cf);
  for (const [i, { cf, data }] of sources.slice(first).entries()) {
    const start = i === 0 && last !== undefined ? nextUserKey(last.key) : undefined;
    for await (const { key, value } of data.scan(start && { start })) yield { cf, key, value };
  }
}

/**
 * Reads how far an earlier export got.
 * @throws UsageError if the file cannot be resumed
 */
async function progressOf(file: string): Promise<Progress | undefined> {
  const refuse = (reason: string): never => {
    throw new UsageError(`${file} ${reason}. Use another name, or delete the file.`);
  };
  let [timestamp, last, entries, bytes, number]: [string | undefined, DumpEntry | undefined, number, number, number] = [
    undefined,
    undefined,
    0,
    0,
    0,
  ];
  let isComplete = true;
  let pending: string | undefined;
  const take = (text: string): void => {
    const line =
      number++ === 0 && !text.startsWith('{"typekv"') ? refuse('exists and is no export') : parseDumpLine(text);
    if (line.kind === 'end') refuse('is a complete export');
    if (line.kind === 'header') timestamp = line.timestamp;
    if (line.kind === 'entry') [last, entries] = [line, entries + 1];
    bytes += Buffer.byteLength(text) + 1;
  };
  for await (const text of linesOf(createReadStream(file), (isWhole) => (isComplete = isWhole))) {
    if (pending !== undefined) take(pending);
    pending = text;
  }
  // Ignore the last line if it is truncated.
  if (pending !== undefined && isComplete) take(pending);
  return number === 0 ? undefined : { timestamp, entries, last, bytes };
}

/** Buffers lines, and writes them in batches. */
class Output {
  private lines: string[] = [];
  private characters = 0;

  constructor(private readonly file: FileHandle | undefined) {}

  /** @param bytes the number of bytes to keep at the start of an existing file */
  async begin(bytes = 0): Promise<void> {
    await this.file?.truncate(bytes);
  }

  add(line: string): void {
    this.lines.push(line);
    this.characters += line.length;
  }

  get isFull(): boolean {
    return this.characters >= WRITE_CHARACTERS;
  }

  get isUseful(): boolean {
    return this.file !== undefined || isOutputUseful();
  }

  async write(): Promise<void> {
    const text = this.lines.join('');
    [this.lines, this.characters] = [[], 0];
    if (this.file !== undefined) return this.file.appendFile(text);
    process.stdout.write(text);
    await outputWritten();
  }

  /** Flushes the buffer, also after an error, so that the next export can resume from there. */
  async close(): Promise<void> {
    if (this.lines.length > 0) await this.write();
    await this.file?.sync();
    await this.file?.close();
  }
}
