import { closeSync, createReadStream, existsSync, openSync, readFileSync, readSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

import { makeFolder } from '#kit/engines/make-folder';
import type { FileAccount } from '#teach/hand-in/hand-in';
import { Unreadable, reasonOf } from '#teach/hand-in/unreadable';

import type { ArchiveEntry } from './entry';
import { SIGNATURE_BYTES, formatOf, whyNotUnpacked } from './formats';
import { readTar } from './read-tar';
import { readZip } from './read-zip';

const FILES_MAX = 1_000_000;
const BYTES_MAX = 20_000_000_000;
const FILE_BYTES_MAX = 2_000_000_000;

/**
 * Unpacks the archive of a whole class into a folder. It writes every regular file, but leaves `node_modules/` empty.
 * An entry that cannot be read or written does not stop the others.
 *
 * @returns the entries that are not written, with paths that start inside the archive
 * @throws Unreadable
 */
export async function unpackDownload(archive: string, folder: string): Promise<readonly FileAccount[]> {
  const descriptor = openSync(archive, 'r');
  const slice = (start: number, length: number): Buffer => {
    const bytes = Buffer.allocUnsafe(length);
    return bytes.subarray(0, readSync(descriptor, bytes, 0, length, start));
  };
  const target = new UnpackedDownload(folder);
  try {
    const start = slice(0, SIGNATURE_BYTES);
    const format = formatOf(start);
    if (format === 'zip') for (const entry of await readZip({ descriptor, slice })) await target.add(entry);
    else if (format === 'gzip' || format === 'tar') await unpackTar(archive, format === 'gzip', target);
    else throw new Unreadable(whyNotUnpacked(start));
    return target.account;
  } catch (error) {
    throw new Unreadable(`${basename(archive)}: ${reasonOf(error)}`);
  } finally {
    closeSync(descriptor);
  }
}

async function unpackTar(archive: string, isCompressed: boolean, target: UnpackedDownload): Promise<void> {
  let written = Promise.resolve();
  await readTar(createReadStream(archive), {
    isCompressed,
    bytesMax: BYTES_MAX,
    wants: (names, size) => !names.includes('node_modules') && size <= FILE_BYTES_MAX,
    take(entry, original) {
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
  private files = 0;
  private bytes = 0;

  constructor(private readonly folder: string) {}

  read(names: readonly string[]): Promise<Uint8Array> {
    return Promise.resolve(readFileSync(join(this.folder, ...names)));
  }

  async add(entry: ArchiveEntry): Promise<void> {
    const packages = entry.names.indexOf('node_modules');
    const path = entry.names.join('/');
    if (packages < 0) this.count(entry.size);
    try {
      if (path.includes('\0')) throw new Unreadable('Its name is not valid.');
      if (packages >= 0) this.make(join(this.folder, ...entry.names.slice(0, packages + 1)));
      else if (entry.kind === 'folder') this.make(join(this.folder, path));
      else if (entry.kind === 'file') await this.write(entry, join(this.folder, path));
      else this.account.push({ path, use: 'ignored', reason: 'It is a link.' });
    } catch (error) {
      this.account.push({ path, use: 'ambiguous', reason: reasonOf(error) });
    }
  }

  private count(bytes: number): void {
    if (++this.files > FILES_MAX) throw new Unreadable(`It has more than ${FILES_MAX} files.`);
    if ((this.bytes += bytes) > BYTES_MAX) throw new Unreadable(`It unpacks to more than ${BYTES_MAX / 1e6} MB.`);
  }

  private make(folder: string): void {
    if (!this.folders.has(folder)) makeFolder(folder);
    this.folders.add(folder);
  }

  private async write(entry: ArchiveEntry, file: string): Promise<void> {
    if (entry.size > FILE_BYTES_MAX) throw new Unreadable(`It has more than ${FILE_BYTES_MAX / 1e6} MB.`);
    const bytes = await entry.read();
    this.make(dirname(file));
    if (!existsSync(file)) writeFileSync(file, bytes);
    else if (!readFileSync(file).equals(bytes))
      throw new Unreadable('The archive has another file with this name. Only the first one was unpacked.');
  }
}
