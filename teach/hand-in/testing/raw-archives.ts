/** Writes archives that no tool would write: with any names, repeated entries and wrong sizes. */
import { crc32, deflateRawSync } from 'node:zlib';

import { Header, Pax } from 'tar';

export interface RawEntry {
  readonly path: string;
  readonly content?: Uint8Array;
  /** The size that the headers state. Default: the real one. */
  readonly size?: number;
  readonly link?: { readonly type: 'Link' | 'SymbolicLink'; readonly target: string };
}

/** Little-endian integers, each with its number of bytes. */
function integers(...fields: readonly (readonly [bytes: 2 | 4 | 8, value: number])[]): Buffer {
  return Buffer.concat(
    fields.map(([bytes, value]) => {
      const field = Buffer.alloc(8);
      field.writeBigUInt64LE(BigInt(value));
      return field.subarray(0, bytes);
    }),
  );
}

const signature = (letters: string): Buffer => Buffer.from(`PK${letters}`, 'latin1');

/** See APPNOTE.TXT, section 4.3. Entries with the same `content` share their data, as in a zip bomb. */
export function rawZip(entries: readonly RawEntry[], { isZip64 = false } = {}): Buffer {
  const stored = new Map<Uint8Array, { offset: number; length: number; checksum: number }>();
  const [data, directory]: [Buffer[], Buffer[]] = [[], []];
  let offset = 0;
  for (const { path, content = NOTHING, size = content.length, link } of entries) {
    if (!stored.has(content)) {
      const compressed = deflateRawSync(content, { level: 1 });
      stored.set(content, { offset, length: compressed.length, checksum: crc32(content) });
      data.push(signature('\x03\x04'), Buffer.alloc(26), compressed);
      offset += 30 + compressed.length;
    }
    const own = stored.get(content)!;
    const name = Buffer.from(path);
    const extra = isZip64 ? integers([2, 1], [2, 8], [8, size]) : NOTHING;
    const sizes = integers([4, own.checksum], [4, own.length], [4, isZip64 ? 0xffffffff : size]);
    const lengths = integers([2, name.length], [2, extra.length], [2, 0], [4, 0]);
    const place = integers([2, 0], [2, link === undefined ? 0o100644 : 0o120777], [4, own.offset]);
    directory.push(signature('\x01\x02'), DEFLATED_WITH_UTF8, sizes, lengths, place, name, extra);
  }
  const list = Buffer.concat(directory);
  const count = entries.length;
  const end64 = [
    signature('\x06\x06'),
    integers([8, 44], [4, 0], [8, 0], [8, count], [8, count], [8, list.length], [8, offset]),
    signature('\x06\x07'),
    integers([4, 0], [8, offset + list.length], [4, 1]),
  ];
  const end = integers([4, 0], [2, count], [2, count], [4, list.length], [4, offset], [2, 0]);
  return Buffer.concat([...data, list, ...(isZip64 ? end64 : []), signature('\x05\x06'), end]);
}

const NOTHING = Buffer.alloc(0);
const DEFLATED_WITH_UTF8 = integers([2, 0x31e], [2, 45], [2, 0x800], [2, 8], [4, 0]);

export function rawTar(entries: readonly RawEntry[]): Buffer {
  const blocks = entries.flatMap(({ path, content = NOTHING, size = content.length, link }) => {
    const header = new Header({ path: 'x', size: link ? 0 : size, type: link?.type ?? 'File', linkpath: link && 'x' });
    header.encode();
    const names = new Pax({ path, linkpath: link?.target }).encode();
    return [names, header.block!, ...(link ? [] : [content, Buffer.alloc(-content.length & 511)])];
  });
  return Buffer.concat([...blocks, Buffer.alloc(1024)]);
}
