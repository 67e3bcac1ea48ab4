import { constants, crc32, inflateRawSync } from 'node:zlib';

import { type Entry, RandomAccessReader, type ZipFile, fromRandomAccessReaderPromise } from 'yauzl';

import type { Allowance } from '#teach/hand-in/allowance';
import { Unreadable } from '#teach/hand-in/unreadable';

import { type ArchiveEntry, PackageFolders, damaged, namesOf, withoutPackages } from './entry';
import type { StoredBytes } from './spool';
import { zipName } from './zip-names';

export interface ZipOptions {
  /** Counts the bytes that are decompressed. */
  readonly bytes: Allowance;
  /** Is called for each entry that is listed, before its name is decoded. */
  count(names: readonly string[]): void;
  /** Is called for each entry of a `node_modules/` that is left out. */
  skip(): void;
}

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

/** Tools write times and owners into the extra fields, which take fewer bytes. */
const EXTRA_BYTES_USUAL = 64;

/** Compressed data begin with a table of codes. This much of them is enough for the beginning of a file. */
const BEGINNING_BYTES = 2_048;

/**
 * Lists a zip file. An entry is decompressed only when it is read.
 *
 * @throws Unreadable
 */
export async function readZip(source: StoredBytes, options: ZipOptions): Promise<readonly ArchiveEntry[]> {
  try {
    const settings = { decodeStrings: false, autoClose: false };
    const zip = await fromRandomAccessReaderPromise(new StoredReader(source), source.size, settings);
    const entries: Entry[] = [];
    const packages = new PackageFolders();
    for await (const entry of zip.eachEntry()) {
      const path = entry.fileNameRaw.toString('latin1');
      if (packages.isRepeated(path)) {
        options.skip();
        continue;
      }
      // An entry stays in memory with its comment and its extra fields, which can have another path.
      const extras = Buffer.concat([entry.extraFieldRaw, entry.fileCommentRaw]).toString('latin1');
      options.count(namesOf(extras.length > EXTRA_BYTES_USUAL ? path + extras : path));
      entries.push(entry);
    }
    const paths = entries.map(zipName);
    return entries.map((entry, i) =>
      withoutPackages({
        names: namesOf(paths[i]!),
        kind: kindOf(entry, paths[i]!),
        size: entry.uncompressedSize,
        read: (lengthMin) =>
          contentOf({ zip, entry, source }, options.bytes, lengthMin).catch((error: unknown) => {
            throw damaged(error);
          }),
      }),
    );
  } catch (error) {
    throw damaged(error);
  }
}

class StoredReader extends RandomAccessReader {
  constructor(private readonly source: StoredBytes) {
    super();
  }

  override read(
    buffer: Buffer,
    offset: number,
    length: number,
    position: number,
    callback: (error: Error | null, bytesRead?: number) => void,
  ): void {
    const bytesRead = this.source.slice(position, length).copy(buffer, offset);
    process.nextTick(callback, null, bytesRead);
  }
}

function kindOf({ externalFileAttributes, uncompressedSize }: Entry, path: string): ArchiveEntry['kind'] {
  // The upper half of the attributes is the mode on Unix. The lower half has the attributes of DOS.
  const [fileType, link, dosFolder] = [0o170000, 0o120000, 0x10];
  if (((externalFileAttributes >>> 16) & fileType) === link) return 'link';
  const isFolder = /[/\\]$/.test(path) || ((externalFileAttributes & dosFolder) !== 0 && uncompressedSize === 0);
  return isFolder ? 'folder' : 'file';
}

async function contentOf(
  { zip, entry, source }: { readonly zip: ZipFile; readonly entry: Entry; readonly source: StoredBytes },
  unpacked: Allowance,
  lengthMin = Infinity,
): Promise<Uint8Array> {
  const { compressionMethod: method, compressedSize, uncompressedSize } = entry;
  if (entry.isEncrypted()) throw new Unreadable('It is encrypted with a password.');
  if (method !== STORED && method !== DEFLATED)
    throw new Unreadable(`It is compressed with ${METHODS[method] ?? `method ${method}`}. Only Deflate is read.`);
  const { fileDataStart: start } = await zip.readLocalFileHeaderPromise(entry, { minimal: true });
  const isPlain = method === STORED || compressedSize === 0;
  if (lengthMin < uncompressedSize && compressedSize > BEGINNING_BYTES) {
    const data = source.slice(start, BEGINNING_BYTES);
    const beginning = isPlain ? data : inflateRawSync(data, { finishFlush: constants.Z_SYNC_FLUSH });
    unpacked.spend(beginning.length);
    if (beginning.length >= lengthMin) return beginning;
  }
  unpacked.spend(Math.max(compressedSize, uncompressedSize));
  const data = source.slice(start, compressedSize);
  // A header can lie about the size, and the limits rely on it. With a single chunk, zlib makes no second copy.
  const sizes = { maxOutputLength: uncompressedSize + 1, chunkSize: uncompressedSize + constants.Z_MIN_CHUNK };
  const bytes = isPlain ? data : inflateRawSync(data, sizes);
  if (bytes.length !== uncompressedSize || crc32(bytes) !== entry.crc32) throw new Error('wrong checksum');
  return bytes;
}
