import { setTimeout as sleep } from 'node:timers/promises';

import type { MaybePromise } from '#kit/engines/engine-backend';

import { checkTableFile, currentManifest, MissingFile } from './database-files';
import { Damage } from './file-reader';

type Tables = Iterable<readonly [number: number, length: number]>;

/** The pause between two tables. Most tables have 2 MB, so the checks cost about 3 ms of processor time per second. */
const PAUSE_MS = 1_000;

/**
 * A background scrubber: continuously verifies the tables of an open database, one per second. LevelDB itself does not
 * notice that a table has changed on disk, and returns the changed bytes.
 *
 * @param found called with the first damage, after which the checks stop
 * @param list returns the number and size of each table. The default reads the manifest, which grows with every
 *   compaction until the next start
 */
export async function patrolTables(
  directory: string,
  signal: AbortSignal,
  found: (damage: Damage) => void,
  list: () => MaybePromise<Tables> = () => tablesInManifest(directory),
): Promise<void> {
  // The timer is unreferenced, so that these background checks do not keep the process running.
  const pause = (): Promise<void> => sleep(PAUSE_MS, undefined, { ref: false, signal });
  try {
    for (;;) {
      await pause();
      for (const [number, length] of await list()) {
        await checkTableFile(directory, number, length).catch(unlessDamage);
        await pause();
      }
    }
  } catch (error) {
    // Any other error means that the patrol was stopped.
    if (error instanceof Damage) found(error);
  }
}

async function tablesInManifest(directory: string): Promise<Tables> {
  return (await currentManifest(directory).catch(unlessDamage))?.tables ?? [];
}

/**
 * Ignores errors other than damage: LevelDB deletes a table after compacting it, and a process can briefly have too
 * many open files.
 */
function unlessDamage(error: unknown): undefined {
  if (error instanceof Damage && !(error instanceof MissingFile)) throw error;
}
