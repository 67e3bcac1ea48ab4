import { open } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';

/** The errors of systems and file systems that cannot sync a directory, such as Windows. */
const NOT_SUPPORTED = ['EPERM', 'EISDIR', 'EINVAL', 'ENOTSUP'];

/** Makes the entries of a directory durable, if the file system has a way to do it. */
export async function syncDirectory(directory: string): Promise<void> {
  const handle = await open(directory, 'r');
  try {
    await handle.sync();
  } catch (error) {
    if (!NOT_SUPPORTED.includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
  } finally {
    await handle.close();
  }
}

/** Makes the path to a new directory durable. Any of its parents may be new, too. */
export async function syncParents(directory: string): Promise<void> {
  for (let path = resolve(directory); dirname(path) !== path; path = dirname(path)) {
    await syncDirectory(dirname(path)).catch((error: NodeJS.ErrnoException) => {
      // A parent that we may not read, or that is on a read-only file system, is not one that we have created.
      if (!['EACCES', 'EPERM', 'EROFS'].includes(error.code ?? '')) throw error;
    });
  }
}
