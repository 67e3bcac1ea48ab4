import { readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';

import { findPackage } from '#harness/typescript/installation';

interface Manifest {
  readonly dependencies?: object;
  readonly optionalDependencies?: object;
}

/**
 * Finds the installed dependencies of a package, and theirs. npm puts them beside the package or inside of it. pnpm
 * makes links, so the folder in which Node finds a package may not be its real one.
 *
 * @returns the real folder of each package, by the folder in which Node finds it
 */
export function packageFolders(root: string): ReadonlyMap<string, string> {
  const folders = new Map<string, string>();
  // The loop also visits the packages that it adds to the set.
  const packages = new Set([root]);
  for (const folder of packages) {
    const manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Manifest;
    for (const name of Object.keys({ ...manifest.dependencies, ...manifest.optionalDependencies })) {
      const found = findPackage(folder, name);
      if (found === undefined) continue;
      const real = realpathSync(found);
      folders.set(found, real);
      packages.add(real);
    }
  }
  return folders;
}
