/**
 * The API of a cluster is served only once its stores have started. Until then, a file with the id of the supervisor's
 * process tells other commands that the cluster is starting, and not stopped.
 */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { PRIVATE_FILE_MODE } from '#server/system/private-files';

const fileIn = (directory: string): string => join(directory, 'starting.pid');

export async function whileStarting<Result>(directory: string, start: () => Promise<Result>): Promise<Result> {
  try {
    writeFileSync(fileIn(directory), String(process.pid), { mode: PRIVATE_FILE_MODE });
  } catch {
    // The stores will meet the same problem with the disk, and explain it.
    return start();
  }
  return start().finally(() => rmSync(fileIn(directory), { force: true }));
}

export function isClusterStarting(directory: string): boolean {
  try {
    const pid = Number(readFileSync(fileIn(directory), 'utf8'));
    // A supervisor that was killed has left its file behind. Signal 0 only checks that the process exists.
    return pid > 0 && process.kill(pid, 0);
  } catch {
    return false;
  }
}
