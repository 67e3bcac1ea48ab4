/**
 * Reuses what was built from the checkout. This is safe because such a build depends only on the checkout's files, the
 * installed packages and the version of Node. All files count as inputs, so no list can miss one.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { sourceFiles } from '#cli/docs/site-stamp';
import { BuildInputs } from '#harness/typescript/build-inputs';
import { isLocked } from '#server/leveldb/level-error';
import { type ProcessLock, takeLock } from '#server/leveldb/process-lock';
import { removeFolder, writeFiles } from '#server/system/files';
import { treeFiles } from '#server/system/list-files';

export interface FolderBuild {
  /** The name of the entry in the cache. */
  readonly name: string;
  /** The checkout. */
  readonly root: string;
  /** The folder to fill. Its files are replaced. */
  readonly output: string;
}

/** Calls `build`, unless the cache has its files for the checkout as it is now. */
export async function cachedBuild({ name, root, output }: FolderBuild, build: () => Promise<void>): Promise<void> {
  removeFolder(output);
  const files = await cachedResult(root, name, async () => {
    await build();
    const built = treeFiles(output, '.', { isSkipped: () => false });
    return built.map((path) => [path, readFileSync(join(output, path), 'base64')] as const);
  });
  if (!existsSync(output))
    writeFiles(output, new Map(files.map(([path, bytes]) => [path, Buffer.from(bytes, 'base64')])));
}

/** Like `cachedBuild`, for a result that is valid JSON. If another process is computing it, this one waits for it. */
export async function cachedResult<Result>(
  root: string,
  name: string,
  compute: () => Result | Promise<Result>,
): Promise<Result> {
  const lock = await waitForLock(join(root, '.cache', 'builds', `${name}.lock`));
  try {
    const sources = sourceFiles(root);
    const inputs = new BuildInputs<Result>(root, name, sources);
    const saved = inputs.load();
    if (saved !== undefined) return saved;
    // Add them first, so that an edit during the build is noticed the next time.
    for (const file of sources) inputs.add(file);
    const result = await compute();
    inputs.save(result);
    return result;
  } finally {
    await lock?.release();
  }
}

/**
 * The lock only saves work, because an entry is replaced atomically. So a caller continues without it after two
 * minutes, or if the folder cannot be locked.
 */
async function waitForLock(folder: string): Promise<ProcessLock | undefined> {
  for (let tries = 0; tries < 600; tries++, await sleep(200)) {
    try {
      return await takeLock(folder);
    } catch (error) {
      if (!isLocked(error)) break;
    }
  }
  return undefined;
}
