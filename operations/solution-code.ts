/** Loads modules of TypeKV into this process, so that their imports of lab code resolve to a chosen solution. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';

import { warnAboutEncodings } from '#cli/warn-about-encodings';
import { EDITION } from '#grader/catalogue/course';
import { hasStubs } from '#grader/next/find-stub';
import { PROJECT_ROOT } from '#grader/root';
import { findSolution, foldersFor } from '#grader/run/plan/solution';
import { UsageError } from '#grader/usage-error';
import type { PartFolders } from '#grader/worker/task';
import type { ModuleScope } from '#harness/simulation/code-source';
import { ModuleLoader } from '#harness/workers/loader/module-loader';
import type { Part } from '#kit/parts';

export interface FoundParts {
  readonly folders: PartFolders;
  /** The parts that the reference provides, because the solution lacks them. */
  readonly fromReference: readonly string[];
}

/**
 * Finds the folders of some parts. Parts that the solution lacks come from the reference.
 * @param solution the value of `--solution`
 * @param what the subject of error messages: `The SQL server`
 * @throws UsageError if there is no such solution, or if it lacks a part and there is no reference
 */
export function findParts(solution: string, names: readonly string[], what: string): FoundParts {
  const parts = EDITION.parts.filter(({ name }) => names.includes(name));
  const found = findSolution(solution, EDITION);
  const fromReference =
    solution === 'reference' ? [] : parts.filter((part) => lacks(found.folder, part)).map(({ name }) => name);
  const missing = parts.find(
    (part) => fromReference.includes(part.name) && lacks(join(PROJECT_ROOT, 'reference'), part),
  );
  if (missing !== undefined)
    throw new UsageError(
      `${what} needs ${missing.name}, and this edition of the course has no reference solution of it. ` +
        'Write the part first.',
    );
  const folders = foldersFor(found, parts, new Set(fromReference));
  warnAboutEncodings(folders);
  return { folders, fromReference };
}

function lacks(home: string, { folder }: Part): boolean {
  const path = join(home, folder);
  return !existsSync(path) || hasStubs(path);
}

/**
 * Creates a module loader that resolves imports of lab code to `folders`, in the same way as the grader's loader.
 * @param ownFolders the folders of TypeKV whose modules this loader loads afresh. All other TypeKV modules are shared
 *   with the rest of the process
 */
export function loadModules(
  folders: PartFolders,
  ownFolders: readonly string[],
  log: (line: string) => void,
): ModuleScope {
  const loader = new ModuleLoader({
    root: PROJECT_ROOT,
    parts: new Map(Object.entries(folders)),
    ownFolders,
    requireShared: require,
    hasPlainExports: true,
  });
  return loader.instance({ forbidden: () => undefined, output: log });
}
