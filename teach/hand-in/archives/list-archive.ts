import { Readable } from 'node:stream';

import { Unreadable } from '#teach/hand-in/unreadable';

import type { ArchiveEntry } from './entry';
import { formatOf, whyNotUnpacked } from './formats';
import { readTar } from './read-tar';
import { readZip } from './read-zip';

/** The maximum size of a student's archive. */
export const ARCHIVE_BYTES_MAX = 500_000_000;
/** The maximum size of a tar file after decompression, with its `node_modules/`. */
const TAR_BYTES_MAX = 1_000_000_000;
const ENTRIES_MAX = 200_000;

/**
 * Lists a student's archive in memory.
 *
 * @throws Unreadable
 */
export async function listArchive(bytes: Uint8Array): Promise<readonly ArchiveEntry[]> {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const format = formatOf(bytes);
  if (format === 'zip') return readZip(buffer);
  if (format !== 'gzip' && format !== 'tar') throw new Unreadable(whyNotUnpacked(bytes));
  const entries: ArchiveEntry[] = [];
  const byPath = new Map<string, ArchiveEntry>();
  await readTar(Readable.from([buffer]), {
    isCompressed: format === 'gzip',
    bytesMax: TAR_BYTES_MAX,
    wants: (names, size) => !names.includes('node_modules') && size <= ARCHIVE_BYTES_MAX,
    take(entry, original) {
      if (entries.length === ENTRIES_MAX) throw new Unreadable(`It has more than ${ENTRIES_MAX} files.`);
      const content = original === undefined ? entry : byPath.get(original.join('/'));
      entries.push(content === undefined ? { ...entry, kind: 'link' } : { ...content, names: entry.names });
      if (original === undefined) byPath.set(entry.names.join('/'), entry);
    },
  });
  return entries;
}
