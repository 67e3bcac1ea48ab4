/**
 * Reuses a folder that was built from the checkout. This is safe because such a build depends only on the checkout's
 * files, the installed packages and the version of Node. All files count as inputs, so no list can miss one.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { sourceFiles } from '#cli/docs/site-stamp';
import { BuildInputs } from '#harness/typescript/build-inputs';
import { removeFolder, writeFiles } from '#server/system/files';
import { treeFiles } from '#server/system/list-files';

/** The path of each file, and its bytes in Base64. */
type SavedFiles = readonly (readonly [string, string])[];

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
  const sources = sourceFiles(root);
  const inputs = new BuildInputs<SavedFiles>(root, name, sources);
  const saved = inputs.load();
  if (saved !== undefined)
    return writeFiles(output, new Map(saved.map(([path, bytes]) => [path, Buffer.from(bytes, 'base64')])));
  // Add them before the build, so that an edit during the build is noticed the next time.
  for (const file of sources) inputs.add(file);
  await build();
  const built = treeFiles(output, '.', { isSkipped: () => false });
  inputs.save(built.map((path) => [path, readFileSync(join(output, path), 'base64')]));
}
