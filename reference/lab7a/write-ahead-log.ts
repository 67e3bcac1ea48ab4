import type { FileInfo, Files } from '#kit/design/files';

import { Decoder, Encoder, type Entry } from './encoding';
import { Framing, damaged } from './frame';

/**
 * A write-ahead log. A record is one frame with whole batches, so a crash cannot leave a part of a
 * batch. Each record begins with the size that the log had at its last sync: recovery uses it to
 * tell damage from a torn write.
 */
export class WriteAheadLog {
  private readonly framing: Framing;
  private size: number;
  private syncedSize: number;

  private constructor(
    private readonly files: Files,
    private readonly name: string,
  ) {
    this.framing = new Framing(name);
    this.size = 0;
    this.syncedSize = 0;
  }

  /** Creates an empty log with a durable name. */
  static async create(files: Files, name: string): Promise<WriteAheadLog> {
    await files.create(name);
    await files.syncDirectory();
    return new WriteAheadLog(files, name);
  }

  /** Whether all records are durable. */
  get isSynced(): boolean {
    return this.syncedSize === this.size;
  }

  /** Appends encoded batches as one record. */
  async append(batches: readonly Uint8Array[]): Promise<void> {
    const header = new Encoder();
    header.number(this.syncedSize);
    const record = new Encoder(batches.reduce((sum, batch) => sum + batch.length, 16));
    this.framing.append(record, [header.bytes, ...batches]);
    await this.files.write(this.name, this.size, record.bytes);
    this.size += record.size;
  }

  /** Makes all records durable. */
  async sync(): Promise<void> {
    if (this.isSynced) return;
    await this.files.sync(this.name);
    this.syncedSize = this.size;
  }
}

/**
 * Returns the entries of a log up to its first invalid record, and cuts off the rest. The entries
 * are durable afterwards. Nothing is appended to a recovered log: a new record could end where an
 * old one begins, and revive it.
 *
 * @param isLast only the last log can be torn, because a log is synced before the next one is
 *   created
 * @throws TypeKVError `DiskError` if a record is invalid although it was synced
 */
export async function recoverLog(
  files: Files,
  { name, size }: FileInfo,
  isLast: boolean,
): Promise<Entry[]> {
  const framing = new Framing(name);
  const bytes = await files.read(name, 0, size);
  const records: Entry[][] = [];
  let end = 0;
  for (
    let frame = framing.tryRead(bytes, 0);
    frame !== undefined;
    frame = framing.tryRead(bytes, end)
  ) {
    const decoder = new Decoder(frame.payload);
    decoder.number();
    records.push(decoder.entries());
    end = frame.end;
  }
  if (end < size) {
    if (!isLast || wasSynced(framing, bytes, end)) throw damaged(name);
    await files.truncate(name, end);
  }
  // If only the process has ended, the records that we have read may not be durable yet.
  if (isLast) await files.sync(name);
  return records.flat();
}

/**
 * Whether a later record proves that the invalid one at `offset` was synced. For the last synced
 * records there is no such proof.
 */
function wasSynced(framing: Framing, bytes: Uint8Array, offset: number): boolean {
  for (let later = offset + 1; later < bytes.length; later++) {
    const frame = framing.tryRead(bytes, later);
    if (frame !== undefined && new Decoder(frame.payload).number() > offset) return true;
  }
  return false;
}
