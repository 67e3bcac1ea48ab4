import { type Readable, pipeline } from 'node:stream';
import { createGunzip } from 'node:zlib';

import { type EntryData, Parser } from 'tar';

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
  store(piece: Uint8Array): StoredBytes;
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
  const reader = new EntryReader(options);
  // An error of either stream ends the loop below.
  const pieces = options.isCompressed ? pipeline(input, createGunzip({ chunkSize: 1 << 18 }), () => undefined) : input;
  let bytes = 0;
  try {
    for await (const piece of pieces as AsyncIterable<Buffer>) {
      if (bytes === 0 && formatOf(piece.subarray(0, SIGNATURE_BYTES)) === 'gzip')
        throw new Unreadable('It is compressed twice.');
      bytes += piece.length;
      options.unpacked.spend(piece.length);
      reader.push(piece);
    }
    const { hasEnd } = reader;
    reader.end();
    // gzip notices a missing end by itself. A plain tar file can be cut between two entries.
    if (!hasEnd && !options.isCompressed) throw new Error('its end is missing');
  } catch (error) {
    throw damaged(error);
  }
}

/** Turns the bytes of an uncompressed archive into calls of `options`. */
class EntryReader {
  /** Whether the parser has reached the end of the archive. It ignores all further bytes. */
  hasEnd = false;
  private readonly parser = new Parser({ strict: true });
  private readonly packages = new PackageFolders();
  /** The entry whose content arrives now, unless it is left out. */
  private current: OpenEntry | undefined;

  constructor(private readonly options: TarOptions) {}

  push(piece: Uint8Array): void {
    this.parser.push(piece);
    this.handleEvents();
  }

  end(): void {
    this.parser.end();
    this.handleEvents();
  }

  private handleEvents(): void {
    for (let event = this.parser.next(); event !== undefined; event = this.parser.next()) {
      const { current, options } = this;
      switch (event.type) {
        case 'entry':
          this.current = this.open(event.entry);
          break;
        case 'body':
          if (current?.content.isStored) current.content.pieces.push(options.store(event.data));
          break;
        case 'entryEnd':
          if (current !== undefined) options.take(current.entry, current.original);
          break;
        case 'end':
          this.hasEnd = true;
      }
    }
  }

  private open({ path, size, type, linkpath }: EntryData): OpenEntry | undefined {
    if (this.packages.isRepeated(path)) {
      this.options.skip();
      return undefined;
    }
    const names = namesOf(path);
    const isWanted = size <= this.options.fileBytesMax && !names.includes('node_modules');
    const content = new TarContent(isWanted);
    const entry = withoutPackages({ names, kind: KINDS[type] ?? 'link', size, read: content.read });
    const original = type === 'Link' && isWanted ? namesOf(linkpath ?? '') : undefined;
    return { entry, content, original };
  }
}

interface OpenEntry {
  readonly entry: ArchiveEntry;
  readonly content: TarContent;
  readonly original: readonly string[] | undefined;
}

/** It is a class of its own, so that an entry does not keep the parser and its buffers alive. */
class TarContent {
  readonly pieces: StoredBytes[] = [];

  constructor(readonly isStored: boolean) {}

  readonly read = (lengthMin = Infinity): Promise<Uint8Array> => {
    if (!this.isStored) return Promise.reject(new Unreadable('It is too large.'));
    const size = this.pieces.reduce((sum, piece) => sum + piece.size, 0);
    const bytes = Buffer.alloc(Math.min(size, lengthMin));
    let filled = 0;
    for (const piece of this.pieces) filled += piece.slice(0, bytes.length - filled).copy(bytes, filled);
    return Promise.resolve(bytes);
  };
}
