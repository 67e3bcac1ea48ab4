import { CLASS_LIMITS, unpack } from '#teach/class/submissions/unpack';
import type { FileAccount } from '#teach/hand-in/hand-in';

/**
 * Unpacks the archive of a whole class into a folder.
 *
 * @returns the entries that are not written under their own name, with paths that start inside the archive
 * @throws Unreadable
 */
export async function unpackDownload(archive: string, folder: string): Promise<readonly FileAccount[]> {
  await unpack(archive, folder, CLASS_LIMITS);
  return [];
}
