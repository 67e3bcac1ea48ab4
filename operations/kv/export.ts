import { createReadStream, existsSync, statSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';

import { showCount, showProgress } from '#cli/progress/progress';
import { UsageError } from '#grader/usage-error';
import { isIdentity } from '#cluster/cluster-identity';
import type { ClientTransaction } from '#cluster/client/transactions/client-transaction';
import { NoTransactions } from '#cluster/client/transactions/transaction-errors';
import { RESERVED_KEYS_START, SQL_PREFIX, TRANSACTION_PREFIX } from '#cluster/keys/key-ranges';
import { KeySpace } from '#cluster/keys/key-space';
import { Transaction } from '#server/connect/data';
import { RawData } from '#server/connect/raw-data';
import type { CallTimes, ClusterClient } from '#server/connect/cluster-client';
import { CHUNK_CHARACTERS, keepOutputPrivate, printData, syncOutput } from '#operations/data-output';
import { PRIVATE_FILE_MODE, restrictToOwner } from '#server/system/private-files';
import { SCHEMA_KEY } from '#sql/catalogue/schema';
import { belongsToTable } from '#sql/catalogue/table-import';
import { EMPTY_BYTES, bytesOf, concatBytes, toHex } from '#kit/bytes';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import type { KeyValue } from '#kit/engine';
import { nextUserKey } from '#kit/mvcc/keys';

import { DUMP_VERSION, type DumpEntry, type DumpHeader, entryLine } from './dump-format';
import { DumpReader } from './dump-reader';
import { linesOf } from './text-lines';

/** How far an earlier export has written a file. */
interface Progress {
  readonly header: DumpHeader;
  readonly entries: number;
  readonly last: DumpEntry | undefined;
  /** The total size in bytes of the complete lines in the file. A truncated last line does not count. */
  readonly bytes: number;
}

export interface ExportOptions {
  /** The output file. An unfinished export in it is resumed. Default: standard output. */
  readonly file?: string | undefined;
  /** Only the keys of transactions and the raw keys that begin with these bytes, and no tables. Default: all data. */
  readonly prefix?: Uint8Array | undefined;
  /** Whether to write all keys and values as hexadecimal digits. */
  readonly hex?: boolean;
}

/**
 * Exports all data of a cluster: first those of SQL and of transactions as of one timestamp, then the raw data.
 *
 * @returns the number of entries
 * @throws UsageError if the file exists, and is not an unfinished export of this cluster with the same options;
 *   Unavailable; OutputLost
 */
export async function exportData(
  cluster: ClusterClient,
  times: CallTimes,
  { file, prefix, hex }: ExportOptions,
): Promise<number> {
  showProgress('Starting the export');
  const wanted: DumpHeader = {
    typekv: DUMP_VERSION,
    // The first line names the timestamp before the other fields.
    timestamp: undefined,
    cluster: await identityOf(cluster, times),
    prefix: prefix && toHex(prefix),
    hex: hex === true || undefined,
  };
  const progress = file !== undefined && existsSync(file) ? await progressOf(file, wanted) : undefined;
  const transaction = cluster.scheduler && (await begin(cluster, times, progress));
  const output = new Output(await openPrivately(file));
  try {
    await output.begin(progress?.bytes);
    const header = progress?.header ?? { ...wanted, timestamp: transaction?.startTimestamp.toString() };
    if (progress === undefined) output.add(`${JSON.stringify(header)}\n`);
    let entries = progress?.entries ?? 0;
    const sources = sourcesOf(cluster, times, transaction, prefix);
    for await (const entry of entriesAfter(progress?.last, sources)) {
      output.add(entryLine(header, ++entries, entry));
      showCount('Exporting', entries, 'entries');
      if (output.isFull) await output.write();
    }
    output.add(`${JSON.stringify({ entries })}\n`);
    await output.write();
    return entries;
  } finally {
    await output.close();
  }
}

/** `undefined` if the stores have no identity, as in a cluster of an earlier release that is being upgraded. */
async function identityOf(cluster: ClusterClient, times: CallTimes): Promise<string | undefined> {
  // The client may learn the identity only from the first answer.
  if (!isIdentity(cluster.identity.current)) await new RawData(cluster.keys(times)).get(EMPTY_BYTES);
  const { current } = cluster.identity;
  return isIdentity(current) ? current : undefined;
}

/**
 * Opens the output so that only its owner can read it, even if the file exists or the shell has created it.
 * @returns `undefined` for standard output
 * @throws UsageError if an existing file stays readable for other users
 */
async function openPrivately(file: string | undefined): Promise<FileHandle | undefined> {
  if (file === undefined) {
    keepOutputPrivate();
    return undefined;
  }
  if (!restrictToOwner(file))
    throw new UsageError(`Other users can read ${file}, and you may not change that. Use another name.`);
  return open(file, 'a', PRIVATE_FILE_MODE);
}

function begin(cluster: ClusterClient, times: CallTimes, progress: Progress | undefined): Promise<ClientTransaction> {
  const client = cluster.transactions({ ...times, lockWaitMs: times.timeoutMs, keyPrefix: EMPTY_BYTES });
  const timestamp = progress?.header.timestamp;
  return timestamp === undefined ? client.begin() : client.beginAt(BigInt(timestamp));
}

/** The entries of one key space or column family. */
interface Source extends Pick<DumpEntry, 'cf' | 'space'> {
  /** @param start the first key */
  scan(start: Uint8Array): AsyncIterable<KeyValue>;
}

function sourcesOf(
  cluster: ClusterClient,
  times: CallTimes,
  transaction: ClientTransaction | undefined,
  prefix: Uint8Array | undefined,
): Source[] {
  const raw = DATA_COLUMN_FAMILIES.map((cf): Source => {
    const data = new RawData(cluster.keys(times), cf);
    return { cf, scan: (start) => data.scan({ start, ...(prefix && { prefix }) }) };
  });
  // Export the transactional data first, because garbage collection deletes old versions after some time.
  return [...(transaction === undefined ? [] : snapshotSources(new Transaction(transaction), prefix)), ...raw];
}

/** @param snapshot has no key prefix, so that it reads all key spaces at one timestamp */
function snapshotSources(snapshot: Transaction, userPrefix: Uint8Array | undefined): Source[] {
  async function* scan(prefix: Uint8Array, start: Uint8Array, keeps = (_: Uint8Array): boolean => true) {
    const keys = new KeySpace(prefix);
    for await (const entry of snapshot.scan({
      prefix: concatBytes(prefix, userPrefix ?? EMPTY_BYTES),
      start: keys.position(start),
    }))
      if (keeps(keys.userKey(entry.key))) yield keys.entry(entry);
  }
  const transactions: Source = { scan: (start) => scan(TRANSACTION_PREFIX, start) };
  if (userPrefix !== undefined) return [transactions];
  return [
    // The schema is the first entry, so that an import can refuse the tables before it writes anything.
    { space: 'schema', scan: (start) => scan(concatBytes(SQL_PREFIX, SCHEMA_KEY), start) },
    { space: 'sql', scan: (start) => scan(SQL_PREFIX, start, belongsToTable) },
    transactions,
    { space: 'reserved', scan: (start) => snapshot.scan({ start: start.length > 0 ? start : RESERVED_KEYS_START }) },
  ];
}

async function* entriesAfter(last: DumpEntry | undefined, sources: readonly Source[]): AsyncGenerator<DumpEntry> {
  const first = last === undefined ? 0 : sources.findIndex(({ cf, space }) => cf === last.cf && space === last.space);
  if (first < 0) throw new NoTransactions();
  for (const [i, { cf, space, scan }] of sources.slice(first).entries()) {
    const start = i === 0 && last !== undefined ? nextUserKey(last.key) : EMPTY_BYTES;
    for await (const { key, value } of scan(start)) yield { cf, space, key, value };
  }
}

/**
 * Reads how far an earlier export got.
 * @param wanted the first line of this export, without a timestamp
 * @throws UsageError if the file cannot be resumed
 */
async function progressOf(file: string, wanted: DumpHeader): Promise<Progress | undefined> {
  // Reading a pipe or a device could wait forever.
  if (!statSync(file).isFile())
    throw new UsageError(`${file} is not a regular file. To export to a pipe, leave the name out: kv export | COMMAND`);
  const reader = new DumpReader();
  let last: DumpEntry | undefined;
  let bytes = 0;
  try {
    for await (const line of linesOf(createReadStream(file))) {
      if (line.number === 1 && !beginsLikeHeader(line.bytes))
        throw new UsageError('it exists and is no export, or another program has saved it');
      // Ignore the last line if it is truncated.
      if (!line.isEnded) break;
      last = reader.take(line) ?? last;
      bytes = line.end;
      showCount('Reading the unfinished export', line.number, 'lines');
    }
    if (reader.isComplete) throw new UsageError('it is a complete export');
    if (reader.header !== undefined) checkSameExport(reader.header, wanted);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    throw new UsageError(`${file} cannot be continued: ${error.message}. Use another name, or delete the file.`);
  }
  return reader.header && { header: reader.header, entries: reader.entries, last, bytes };
}

function checkSameExport(begun: DumpHeader, wanted: DumpHeader): void {
  if (begun.cluster === undefined)
    throw new UsageError('it does not name its cluster, so it may be the export of another one');
  if (begun.cluster !== wanted.cluster)
    throw new UsageError('it was begun with another cluster, or with this one before a recovery');
  if (begun.prefix !== wanted.prefix) throw new UsageError('it was begun with another --prefix');
  if (begun.hex !== wanted.hex) throw new UsageError(`it was begun ${begun.hex ? 'with' : 'without'} --hex`);
}

function beginsLikeHeader(bytes: Uint8Array): boolean {
  const start = bytesOf('{"typekv"');
  return bytes.length > 0 && bytes.subarray(0, start.length).every((byte, i) => byte === start[i]);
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
    return this.characters >= CHUNK_CHARACTERS;
  }

  async write(): Promise<void> {
    const text = this.lines.join('');
    [this.lines, this.characters] = [[], 0];
    await (this.file === undefined ? printData(text) : this.file.appendFile(text));
  }

  /** Flushes the buffer, also after an error, so that the next export can resume from there. */
  async close(): Promise<void> {
    if (this.lines.length > 0) await this.write();
    if (this.file === undefined) return syncOutput();
    await this.file.sync();
    await this.file.close();
  }
}
