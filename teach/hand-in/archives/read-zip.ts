import { crc32, inflateRawSync } from 'node:zlib';

import { type Entry, type ZipFile, fromBufferPromise, fromFdPromise } from 'yauzl';

import { Unreadable } from '#teach/hand-in/unreadable';

import { type ArchiveEntry, damaged, namesOf } from './entry';
import { zipNames } from './zip-names';

/** A zip file in memory, or an open file that may be too large for the memory. */
export type ZipSource = Buffer | { readonly descriptor: number; slice(start: number, length: number): Buffer };

const [STORED, DEFLATED] = [0, 8];
/** The other compression methods that tools offer (APPNOTE.TXT, section 4.4.5). */
const METHODS: Readonly<Record<number, string>> = {
  9: 'Deflate64',
  12: 'bzip2',
  14: 'LZMA',
  93: 'Zstandard',
  95: 'xz',
  98: 'PPMd',
};

/**
 * Lists a zip file. An entry is decompressed only when it is read.
 *
 * @throws Unreadable
 */
export async function readZip(source: ZipSource): Promise<readonly ArchiveEntry[]> {
  const options = { decodeStrings: false, autoClose: false };
  try {
    const zip = await (Buffer.isBuffer(source)
      ? fromBufferPromise(source, options)
      : fromFdPromise(source.descriptor, options));
    const entries: Entry[] = [];
    for await (const entry of zip.eachEntry()) entries.push(entry);
    const paths = zipNames(entries);
    return entries.map((entry, i) => ({
      names: namesOf(paths[i]!),
      kind: kindOf(entry, paths[i]!),
      size: entry.uncompressedSize,
      read: () => contentOf(zip, entry, source).catch((error: unknown) => Promise.reject(damaged(error))),
    }));
  } catch (error) {
    throw damaged(error);
  }
}

function kindOf({ externalFileAttributes, uncompressedSize }: Entry, path: string): ArchiveEntry['kind'] {
  // The upper half of the attributes is the mode on Unix. The lower half has the attributes of DOS.
  const [fileType, link, dosFolder] = [0o170000, 0o120000, 0x10];
  if (((externalFileAttributes >>> 16) & fileType) === link) return 'link';
  const isFolder = /[/\\]$/.test(path) || ((externalFileAttributes & dosFolder) !== 0 && uncompressedSize === 0);
  return isFolder ? 'folder' : 'file';
}

async function contentOf(zip: ZipFile, entry: Entry, source: ZipSource): Promise<Uint8Array> {
  const { compressionMethod: method, compressedSize, uncompressedSize } = entry;
  if (entry.isEncrypted()) throw new Unreadable('It is encrypted with a password.');
  if (method !== STORED && method !== DEFLATED)
    throw new Unreadable(`It is compressed with ${METHODS[method] ?? `method ${method}`}. Only Deflate is read.`);
  const { fileDataStart: start } = await zip.readLocalFileHeaderPromise(entry, { minimal: true });
  const data = Buffer.isBuffer(source)
    ? source.subarray(start, start + compressedSize)
    : source.slice(start, compressedSize);
  // A header can lie about the size, and the limits of the callers rely on it.
  const isPlain = method === STORED || compressedSize === 0;
  const bytes = isPlain ? Buffer.from(data) : inflateRawSync(data, { maxOutputLength: uncompressedSize + 1 });
  if (bytes.length !== uncompressedSize || crc32(bytes) !== entry.crc32) throw new Error('wrong checksum');
  return bytes;
}
