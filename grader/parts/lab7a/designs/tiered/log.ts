/**
 * The write-ahead log, with one record per batch. It exists only while the memtable has batches that no run has.
 *
 *     record: checksum (4 bytes), length of the record (4), changes
 *     change: length of the key (4), length of the value or TOMBSTONE (4), key, value
 */
import { bytesOf, copyBytes } from '#kit/bytes';
import { checksum } from '#kit/design/checksum';
import type { FileInfo, Files } from '#kit/design/files';

const HEADER_BYTES = 8;
/** Stands in the place of the length of the value if a key is deleted. */
export const TOMBSTONE = 0xffff_ffff;

/** A key with the prefix of its column family, and its new value. `null` deletes the key. */
export type Change = readonly [key: Uint8Array, value: Uint8Array | null];

export function fieldsOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
}

export class Log {
  constructor(
    private readonly files: Files,
    readonly name: string,
    public size: number,
  ) {}

  /** The name is durable before the first record is written. So no two logs with records ever have the same name. */
  static async create(files: Files, name: string): Promise<Log> {
    await files.create(name);
    await files.syncDirectory();
    return new Log(files, name, 0);
  }

  async append(changes: readonly Change[], sync: boolean): Promise<void> {
    const length = changes.reduce((sum, [key, value]) => sum + 8 + key.length + (value?.length ?? 0), HEADER_BYTES);
    const record = new Uint8Array(length);
    const fields = fieldsOf(record);
    let at = HEADER_BYTES;
    for (const [key, value] of changes) {
      fields.setUint32(at, key.length);
      fields.setUint32(at + 4, value?.length ?? TOMBSTONE);
      record.set(key, at + 8);
      if (value !== null) record.set(value, at + 8 + key.length);
      at += 8 + key.length + (value?.length ?? 0);
    }
    fields.setUint32(4, length);
    fields.setUint32(0, checksumOf(record, this.name, this.size));
    await this.files.write(this.name, this.size, record);
    this.size += length;
    if (sync) await this.files.sync(this.name);
  }
}

/** The batches up to the first torn write. A closed engine has no log, so an invalid record is not damage. */
export async function* replay(files: Files, { name, size }: FileInfo): AsyncGenerator<Change[]> {
  for (let offset = 0; offset + HEADER_BYTES <= size;) {
    const header = fieldsOf(await files.read(name, offset, HEADER_BYTES));
    const length = header.getUint32(4);
    if (length < HEADER_BYTES || offset + length > size) return;
    const record = await files.read(name, offset, length);
    if (header.getUint32(0) !== checksumOf(record, name, offset)) return;
    yield decodeChanges(record);
    offset += length;
  }
}

function decodeChanges(record: Uint8Array): Change[] {
  const fields = fieldsOf(record);
  const changes: Change[] = [];
  for (let at = HEADER_BYTES; at < record.length;) {
    const keyEnd = at + 8 + fields.getUint32(at);
    const length = fields.getUint32(at + 4);
    const value = length === TOMBSTONE ? null : copyBytes(record.subarray(keyEnd, keyEnd + length));
    changes.push([copyBytes(record.subarray(at + 8, keyEnd)), value]);
    at = keyEnd + (value?.length ?? 0);
  }
  return changes;
}

/** The checksum covers the place of the record, because a torn write can expose records of a removed log. */
function checksumOf(record: Uint8Array, name: string, offset: number): number {
  return checksum(record.subarray(4), checksum(bytesOf(`${name}@${offset}`)));
}
