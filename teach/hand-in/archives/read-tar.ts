import { type Readable, pipeline } from 'node:stream';
import { createGunzip } from 'node:zlib';

import { Parser, type ReadEntry } from 'tar';

import { Unreadable } from '#teach/hand-in/unreadable';

import { type ArchiveEntry, damaged, namesOf } from './entry';
import { SIGNATURE_BYTES, formatOf } from './formats';

export interface TarOptions {
  readonly isCompressed: boolean;
  /** The maximum size of the archive after decompression. */
  readonly bytesMax: number;
  /** Whether the content of an entry is needed. The other entries cannot be read. */
  wants(names: readonly string[], size: number): boolean;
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
  parser.on('entry', (entry: ReadEntry) => readEntry(entry, options, (error) => (failure ??= error)));
  // An error of either stream ends the loop below.
  const pieces = options.isCompressed ? pipeline(input, createGunzip({ chunkSize: 1 << 18 }), () => undefined) : input;
  let bytes = 0;
  try {
    for await (const piece of pieces as AsyncIterable<Buffer>) {
      // The parser would decompress a second layer by itself, beyond our limit.
      if (bytes === 0 && formatOf(piece.subarray(0, SIGNATURE_BYTES)) === 'gzip')
        throw new Unreadable('It is compressed twice.');
      bytes += piece.length;
      if (bytes > options.bytesMax) throw new Unreadable(`It unpacks to more than ${options.bytesMax / 1e6} MB.`);
      parser.write(piece);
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

/** @param fail receives errors, because the parser does not propagate them from event handlers */
function readEntry(entry: ReadEntry, options: TarOptions, fail: (error: Error) => void): void {
  const names = namesOf(entry.path);
  const isWanted = options.wants(names, entry.size);
  const pieces: Buffer[] = [];
  const read = (): Promise<Uint8Array> =>
    isWanted ? Promise.resolve(Buffer.concat(pieces)) : Promise.reject(new Unreadable('It is too large.'));
  entry.on('end', () => {
    try {
      const original = entry.type === 'Link' ? namesOf(entry.linkpath ?? '') : undefined;
      options.take({ names, kind: KINDS[entry.type] ?? 'link', size: entry.size, read }, original);
    } catch (error) {
      fail(error as Error);
    }
  });
  if (isWanted) entry.on('data', (piece: Buffer) => pieces.push(Buffer.from(piece)));
  else entry.resume();
}
