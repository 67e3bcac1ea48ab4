import { setTimeout as sleep } from 'node:timers/promises';

import { checkTableFile, currentManifest, MissingFile } from './database-files';
import { Damage } from './file-reader';

/** Most tables have 2 MB, so this costs about 3 ms of processor time per second. */
const PAUSE_MS = 1_000;

/**
 * Checks the tables of an open database again and again, one per second. LevelDB does not notice that a table has
 * changed on the disk, and returns the changed bytes.
 *
 * @param found called with the first damage. Then the patrol ends
 */
export async function patrolTables(
  directory: string,
  signal: AbortSignal,
  found: (damage: Damage) => void,
): Promise<void> {
  // Without `ref`, the patrol alone does not keep the process running.
  const pause = (): Promise<void> => sleep(PAUSE_MS, undefined, { ref: false, signal });
  try {
    for (;;) {
      await pause();
      for (const [number, length] of (await currentManifest(directory).catch(unlessDamage))?.tables ?? []) {
        await checkTableFile(directory, number, length).catch(unlessDamage);
        await pause();
      }
    }
  } catch (error) {
    // Otherwise it was stopped.
    if (error instanceof Damage) found(error);
  }
}

/**
 * LevelDB deletes a table after it has merged it into others, and a process can have too many open files for a moment.
 */
function unlessDamage(error: unknown): undefined {
  if (error instanceof Damage && !(error instanceof MissingFile)) throw error;
}
