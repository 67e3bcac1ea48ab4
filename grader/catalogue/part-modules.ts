/**
 * Loads the modules in `grader/parts/<folder>/`, each when it is first needed. The browser has a generated table in
 * place of this file: see `browser/build/bundle.ts`.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';

import type { PartModules } from './part-exports';

/** @returns `undefined` if the folder has no such module */
export function loadPartModule<Name extends keyof PartModules>(
  folder: string,
  name: Name,
): PartModules[Name] | undefined {
  const file = join(__dirname, '..', 'parts', folder, name);
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  return existsSync(file) ? (require(file) as PartModules[Name]) : undefined;
}
