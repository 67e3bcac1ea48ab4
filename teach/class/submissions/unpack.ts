import { closeSync, createReadStream, openSync, readSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

import type { ReadEntry } from 'tar';

import { isForeign } from '#harness/workers/loader/similar-names';
import { makeFolder } from '#kit/engines/make-folder';

import { Unreadable } from './unreadable';

/** The limits for unpacking an archive. A real submission is far below them. */
export interface UnpackLimits {
  readonly files: number;
  /** The maximum total size of all files. */
  readonly bytes: number;
}

export const SUBMISSION_LIMITS: UnpackLimits = { files: 20_000, bytes: 200_000_000 };
/** The limits for an archive with the submissions of a whole class. */
export const CLASS_LIMITS: UnpackLimits = { files: 1_000_000, bytes: 4_000_000_000 };

/** A larger file is no source file, and is left out. */
const FILE_BYTES_MAX = 1_000_000;
/**
 * The maximum size of a nested archive. A larger one is unpacked as an empty file, so that its submission still gets a
 * row.
 */
const ARCHIVE_BYTES_MAX = 200_000_000;

export function isArchive(name: string): boolean {
  return /\.(?:zip|tar|tgz|tar\.gz)$/i.test(name) || isOtherArchive(name);
}

/** Whether a file is an archive in an unsupported format, which needs an explanation. */
function isOtherArchive(name: string): boolean {
  return /\.(?:rar|7z|tar\.(?:xz|bz2|zst)|t[xb]z2?)$/i.test(name);
}

/**
 * Unpacks an archive into a folder. Only regular files are written. It skips files that operating systems and package
 * managers add, and files that are too large to be source code.
 *
 * @throws Unreadable
 */
export async function unpack(archive: string, folder: string, limits: UnpackLimits): Promise<void> {
  const name = basename(archive);
  const start = firstBytes(archive);
  const target = new Target(folder, limits);
  try {
    // Detect the format from the content, because some browsers and students rename archives.
    if (start.startsWith('PK')) await unpackZip(archive, target);
    else if (start.startsWith('\x1f\x8b') || /\.tar$/i.test(name)) await unpackTar(archive, target);
    else throw new Unreadable(describeOther(name, start));
  } catch (error) {
    if (error instanceof Unreadable) throw error;
    throw new Unreadable(`${name} is damaged: ${(error as Error).message.replace(/\.+$/, '')}.`);
  }
}

function describeOther(name: string, start: string): string {
  if (start === '') return `${name} is empty, or too large.`;
  if (isOtherArchive(name)) return `${name} is not a .zip or .tar.gz file. Unpack it into a folder.`;
  return `${name} is damaged: it does not begin as an archive.`;
}

function firstBytes(file: string): string {
  const descriptor = openSync(file, 'r');
  const bytes = Buffer.alloc(4);
  const length = readSync(descriptor, bytes, 0, 4, 0);
  closeSync(descriptor);
  return bytes.toString('latin1', 0, length);
}

/** The folder into which an archive is unpacked, and its limits. */
class Target {
  private files = 0;
  private bytes = 0;

  constructor(
    private readonly folder: string,
    private readonly limits: UnpackLimits,
  ) {}

  /**
   * Whether a file should be unpacked.
   * @param path the file's path in the archive, with `/` as the separator
   */
  wants(path: string, bytes: number): boolean {
    return !path.split('/').some(isForeign) && (isArchive(path) || bytes <= FILE_BYTES_MAX);
  }

  /** Starts writing a file. Its bytes are counted as they arrive, because a header can lie about the size. */
  begin(path: string): UnpackedFile {
    // On Windows, a backslash separates names, too.
    if (path.split(/[/\\]/).includes('..')) throw new Error(`the path ${path} leads out of it`);
    if (++this.files > this.limits.files) throw new Unreadable(`The archive has more than ${this.limits.files} files.`);
    return new UnpackedFile(join(this.folder, path), isArchive(path) ? ARCHIVE_BYTES_MAX : FILE_BYTES_MAX, (bytes) =>
      this.count(bytes),
    );
  }

  private count(bytes: number): void {
    this.bytes += bytes;
    if (this.bytes > this.limits.bytes)
      throw new Unreadable(`The archive unpacks to more than ${this.limits.bytes / 1e6} MB.`);
  }
}

class UnpackedFile {
  private pieces: Uint8Array[] = [];
  private length = 0;

  /** @param max the maximum size in bytes. A larger file is written as an empty file */
  constructor(
    private readonly path: string,
    private readonly max: number,
    private readonly count: (bytes: number) => void,
  ) {}

  add(piece: Uint8Array): void {
    this.count(piece.length);
    this.length += piece.length;
    if (this.length <= this.max) this.pieces.push(piece);
    else this.pieces = [];
  }

  end(): void {
    makeFolder(dirname(this.path));
    writeFileSync(this.path, Buffer.concat(this.pieces));
  }
}

async function unpackZip(archive: string, target: Target): Promise<void> {
  const { openPromise } = await import('yauzl');
  const zip = await openPromise(archive);
  for await (const entry of zip.eachEntry()) {
    const isFile = !entry.fileName.endsWith('/') && !isUnixLink(entry.externalFileAttributes);
    if (!isFile || !target.wants(entry.fileName, entry.uncompressedSize)) continue;
    const file = target.begin(entry.fileName);
    for await (const piece of await zip.openReadStreamPromise(entry)) file.add(piece as Uint8Array);
    file.end();
  }
}

const FILE_TYPE = 0o170000;
const LINK = 0o120000;

/** The upper half of the attributes is the mode of the file, if a Unix system has made the archive. */
function isUnixLink(attributes: number): boolean {
  return ((attributes >>> 16) & FILE_TYPE) === LINK;
}

async function unpackTar(archive: string, target: Target): Promise<void> {
  const { Parser } = await import('tar');
  const parser = new Parser({ strict: true });
  let failure: Error | undefined;
  const attempt = (step: () => void): void => {
    try {
      if (failure === undefined) step();
    } catch (error) {
      failure = error as Error;
    }
  };
  parser.on('error', (error: Error) => (failure ??= error));
  parser.on('entry', (entry: ReadEntry) => attempt(() => unpackEntry(entry, target, attempt)));
  const ended = new Promise((resolve) => parser.on('end', resolve).on('error', resolve));
  for await (const piece of createReadStream(archive)) {
    parser.write(piece as Buffer);
    if (failure !== undefined) throw failure;
  }
  parser.end();
  await ended;
  if (failure !== undefined) throw failure;
}

/**
 * @param attempt runs a callback and records any error that it throws, because the tar parser does not propagate errors
 *   from event handlers
 */
function unpackEntry(entry: ReadEntry, target: Target, attempt: (step: () => void) => void): void {
  const path = entry.path.replace(/^(?:\.?\/)+/, '');
  if (!['File', 'OldFile', 'ContiguousFile'].includes(entry.type) || !target.wants(path, entry.size))
    return void entry.resume();
  const file = target.begin(path);
  entry.on('data', (piece: Buffer) => attempt(() => file.add(piece)));
  entry.on('end', () => attempt(() => file.end()));
}
