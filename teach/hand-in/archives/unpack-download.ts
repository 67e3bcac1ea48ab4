import {
  closeSync,
  createReadStream,
  existsSync,
  fstatSync,
  openSync,
  readFileSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';

import { makeFolder } from '#server/system/make-folder';
import { Allowance, AllowanceExceeded } from '#teach/hand-in/allowance';
import type { FileAccount } from '#teach/hand-in/hand-in';
import { Unreadable, reasonOf } from '#teach/hand-in/unreadable';

import type { ArchiveEntry } from './entry';
import { SIGNATURE_BYTES, formatOf, whyNotUnpacked } from './formats';
import { readTar } from './read-tar';
import { readZip } from './read-zip';
import { type StoredBytes, inFile, inMemory } from './spool';

const FILE_BYTES_MAX = 2_000_000_000;

/** What may be unpacked of one download, including the downloads inside it. */
export class DownloadAllowances {
  readonly bytes = new Allowance(20e9, 'The download unpacks to more than 20 GB.');
  readonly entries = new Allowance(1e6, 'The download has more than 1,000,000 files and folders.');
  readonly pathCharacters = new Allowance(300e6, 'The paths in the download have more than 300,000,000 characters.');

  /** Returns a function that gives back everything that is spent from now on. */
  checkpoint(): () => void {
    const states = [this.bytes, this.entries, this.pathCharacters].map((each) => [each, each.spent] as const);
    return () => states.forEach(([allowance, spent]) => (allowance.spent = spent));
  }
}

/**
 * Unpacks the archive of a whole class into a folder. It writes every regular file, but leaves `node_modules/` empty.
 * An entry that cannot be read or written does not stop the others.
 *
 * @returns the entries that are not written, with paths that start inside the archive
 * @throws Unreadable
 */
export async function unpackDownload(
  archive: string,
  folder: string,
  allowances: DownloadAllowances,
): Promise<readonly FileAccount[]> {
  const descriptor = openSync(archive, 'r');
  const target = new UnpackedDownload(folder, allowances);
  try {
    const source = inFile(descriptor, { offset: 0, size: fstatSync(descriptor).size });
    const start = source.slice(0, SIGNATURE_BYTES);
    const format = formatOf(start);
    if (format === 'zip') await unpackZip(source, target);
    else if (format === 'gzip' || format === 'tar') await unpackTar(archive, format === 'gzip', target);
    else throw new Unreadable(whyNotUnpacked(start));
    return target.account;
  } catch (error) {
    throw new Unreadable(
      `${basename(archive)}: ${error instanceof AllowanceExceeded ? error.message : reasonOf(error)}`,
    );
  } finally {
    closeSync(descriptor);
  }
}

async function unpackZip(source: StoredBytes, target: UnpackedDownload): Promise<void> {
  const { bytes } = target.allowances;
  const entries = await readZip(source, { bytes, count: (names) => target.count(names), skip: () => undefined });
  bytes.check(entries.reduce((sum, { size }) => sum + (size > FILE_BYTES_MAX ? 0 : size), 0));
  for (const entry of entries) await target.add(entry);
}

async function unpackTar(archive: string, isCompressed: boolean, target: UnpackedDownload): Promise<void> {
  let written = Promise.resolve();
  await readTar(createReadStream(archive), {
    isCompressed,
    unpacked: target.allowances.bytes,
    fileBytesMax: FILE_BYTES_MAX,
    store: (piece) => inMemory(Buffer.from(piece)),
    skip: () => undefined,
    take(entry, original) {
      target.count(entry.names);
      const read = (): Promise<Uint8Array> => (original === undefined ? entry.read() : target.read(original));
      written = written.then(() => target.add({ ...entry, read }));
      // The error is thrown below, when the archive has been read.
      written.catch(() => undefined);
    },
  });
  await written;
}

class UnpackedDownload {
  readonly account: FileAccount[] = [];
  private readonly folders = new Set<string>();

  constructor(
    private readonly folder: string,
    readonly allowances: DownloadAllowances,
  ) {}

  /** Reads the original of a hard link. Its copy takes space, too. */
  read(names: readonly string[]): Promise<Uint8Array> {
    const bytes = readFileSync(join(this.folder, names.join('/')));
    this.allowances.bytes.spend(bytes.length);
    return Promise.resolve(bytes);
  }

  count(names: readonly string[]): void {
    this.allowances.entries.spend(1);
    this.allowances.pathCharacters.spend(names.join('/').length);
  }

  async add(entry: ArchiveEntry): Promise<void> {
    const path = entry.names.join('/');
    try {
      const parent = dirname(join(this.folder, path));
      // A file that cannot be unpacked gets a placeholder, so its folders count in any case.
      if (entry.kind === 'file' && !parent.includes('\0')) this.make(parent);
      if (path.includes('\0')) throw new Unreadable('Its name is not valid.');
      if (entry.kind === 'folder') this.make(join(this.folder, path));
      else if (entry.kind === 'file') await this.write(entry, join(this.folder, path));
      else this.account.push({ path, use: 'ignored', reason: 'It is a link.' });
    } catch (error) {
      this.account.push({ path, use: 'ambiguous', reason: reasonOf(error) });
    }
  }

  private make(folder: string): void {
    if (this.folders.has(folder)) return;
    // A path that is too long for the system throws here.
    if (statSync(folder, { throwIfNoEntry: false }) === undefined) {
      this.make(dirname(folder));
      this.allowances.entries.spend(1);
    }
    makeFolder(folder);
    this.folders.add(folder);
  }

  private async write(entry: ArchiveEntry, file: string): Promise<void> {
    if (entry.size > FILE_BYTES_MAX) throw new Unreadable(`It has more than ${FILE_BYTES_MAX / 1e6} MB.`);
    const bytes = await entry.read();
    if (!existsSync(file)) writeFileSync(file, bytes);
    else if (!readFileSync(file).equals(bytes))
      throw new Unreadable('The archive has another file with this name. Only the first one was unpacked.');
  }
}
