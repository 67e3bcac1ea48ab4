import { type Readable, pipeline } from 'node:stream';
import { createGunzip } from 'node:zlib';

import { Parser, type ReadEntry } from 'tar';

import type { Allowance } from '#teach/hand-in/allowance';
import { Unreadable } from '#teach/hand-in/unreadable';

import { type ArchiveEntry, PackageFolders, damaged, namesOf, withoutPackages } from './entry';
import { SIGNATURE_BYTES, formatOf } from './formats';
import type { StoredBytes } from './spool';

export interface TarOptions {
  readonly isCompressed: boolean;
  /** Counts the bytes of the archive after decompression. */
  readonly unpacked: Allowance;
  /** A larger entry cannot be read. */
  readonly fileBytesMax: number;
  /** Holds a piece of an entry until it is read. */
  store(piece: Buffer): StoredBytes;
  /** Is called for each entry of a `node_modules/` that is left out. */
  skip(): void;
  /** Receives each entry. For a hard link, `original` is the earlier entry that has the content. */
  take(entry: ArchiveEntry, original?: readonly string[]): void;
}

const KINDS: Readonly<Record<string, ArchiveEntry['kind']>> = {
  File: 'file',
  OldFile: 'file',
  ContiguousFile: 'file',
  Link: 'file',
  Directory: 'folder',
  GNUDumpDir: 'folder',
};

/**
 * Reads a tar file from its start to its end, because the format has no index.
 *
 * @throws Unreadable
 */
export async function readTar(input: Readable, options: TarOptions): Promise<void> {
  const parser = new Parser({ strict: true, brotli: false, zstd: false });
  let failure: Error | undefined;
  let hasEnd = false;
  parser.on('error', (error: Error) => (failure ??= error));
  parser.on('eof', () => (hasEnd = true));
  // The parser does not propagate the errors of event handlers.
  const guard = (step: () => void): void => {
    try {
      if (failure === undefined) step();
    } catch (error) {
      failure = error as Error;
    }
  };
  const packages = new PackageFolders();
  parser.on('entry', (entry: ReadEntry) => {
    if (packages.isRepeated(entry.path)) guard(() => options.skip());
    else readEntry(entry, options, guard);
    entry.resume();
  });
  // An error of either stream ends the loop below.
  const pieces = options.isCompressed ? pipeline(input, createGunzip({ chunkSize: 1 << 18 }), () => undefined) : input;
  let bytes = 0;
  try {
    for await (const piece of pieces as AsyncIterable<Buffer>) {
      // The parser would decompress a second layer by itself, beyond our limit.
      if (bytes === 0 && formatOf(piece.subarray(0, SIGNATURE_BYTES)) === 'gzip')
        throw new Unreadable('It is compressed twice.');
      bytes += piece.length;
      options.unpacked.spend(piece.length);
      // After the end, the parser would collect all further bytes in memory.
      if (!hasEnd) parser.write(piece);
      if (failure !== undefined) throw failure;
    }
    parser.end();
    if (failure !== undefined) throw failure;
    // gzip notices a missing end by itself. A plain tar file can be cut between two entries.
    if (!hasEnd && !options.isCompressed) throw new Error('its end is missing');
  } catch (error) {
    throw damaged(error);
  }
}

function readEntry(entry: ReadEntry, options: TarOptions, guard: (step: () => void) => void): void {
  const { size } = entry;
  const names = namesOf(entry.path);
  const isWanted = size <= options.fileBytesMax && !names.includes('node_modules');
  const content = new TarContent(isWanted);
  const kind = KINDS[entry.type] ?? 'link';
  const original = entry.type === 'Link' && isWanted ? namesOf(entry.linkpath ?? '') : undefined;
  entry.on('end', () =>
    guard(() => options.take(withoutPackages({ names, kind, size, read: content.read }), original)),
  );
  if (isWanted) entry.on('data', (piece: Buffer) => guard(() => content.pieces.push(options.store(piece))));
}

/** It is a class of its own, so that an entry does not keep the streams of the parser alive. */
class TarContent {
  readonly pieces: StoredBytes[] = [];

  constructor(private readonly isStored: boolean) {}

  readonly read = (lengthMin = Infinity): Promise<Uint8Array> => {
    if (!this.isStored) return Promise.reject(new Unreadable('It is too large.'));
    const size = this.pieces.reduce((sum, piece) => sum + piece.size, 0);
    const bytes = Buffer.alloc(Math.min(size, lengthMin));
    let filled = 0;
    for (const piece of this.pieces) filled += piece.slice(0, bytes.length - filled).copy(bytes, filled);
    return Promise.resolve(bytes);
  };
}
