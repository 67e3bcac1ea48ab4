import { Readable } from 'node:stream';

import type { HandInAllowances } from '#teach/hand-in/allowance';
import { Unreadable } from '#teach/hand-in/unreadable';

import type { ArchiveEntry } from './entry';
import { SIGNATURE_BYTES, formatOf, whyNotUnpacked } from './formats';
import { readTar } from './read-tar';
import { readZip } from './read-zip';
import { type Spool, type StoredBytes, piecesOf } from './spool';

/** The maximum size of a student's archive. */
export const ARCHIVE_BYTES_MAX = 500_000_000;

/**
 * Lists a student's archive. A folder `node_modules/` is listed as empty.
 *
 * @throws Unreadable, AllowanceExceeded
 */
export async function listArchive(
  archive: StoredBytes,
  spool: Spool,
  allowances: HandInAllowances,
): Promise<readonly ArchiveEntry[]> {
  const start = archive.slice(0, SIGNATURE_BYTES);
  const format = formatOf(start);
  let previous: readonly string[] | undefined;
  const count = (names: readonly string[]): void => {
    allowances.countEntry(names, previous);
    previous = names;
  };
  const skip = (): void => allowances.packageEntries.spend(1);
  if (format === 'zip') return readZip(archive, { count, skip, bytes: allowances.bytes });
  if (format !== 'gzip' && format !== 'tar') throw new Unreadable(whyNotUnpacked(start));
  const entries: ArchiveEntry[] = [];
  const byPath = new Map<string, ArchiveEntry>();
  await readTar(Readable.from(piecesOf(archive)), {
    isCompressed: format === 'gzip',
    unpacked: allowances.tarBytes,
    fileBytesMax: ARCHIVE_BYTES_MAX,
    skip,
    store(piece) {
      allowances.bytes.spend(piece.length);
      return spool.store(piece);
    },
    take(entry, original) {
      count(entry.names);
      const content = original === undefined ? entry : byPath.get(original.join('/'));
      entries.push(content === undefined ? { ...entry, kind: 'link' } : { ...content, names: entry.names });
      if (original === undefined) byPath.set(entry.names.join('/'), entry);
    },
  });
  return entries;
}
