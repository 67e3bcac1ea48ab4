/** Keeps the solutions of own labs out of the sources of tests, which travel to students. */
import { existsSync } from 'node:fs';
import { join, relative } from 'node:path';

import type { OwnLab, OwnLabSource } from '#grader/catalogue/own-labs';
import { UsageError } from '#grader/usage-error';
import { realPath } from '#server/system/files';
import { isBelow, withSlashes } from '#server/system/paths';

import type * as ReadLabFile from './read-lab';

/** The folder in a lab that has wrong solutions. They are as secret as the right one. */
export const MUTANTS_FOLDER = 'mutants';

/** Collects the files that tests import from solutions. All paths start at the folder of the course file. */
export class SolutionImports {
  private readonly imported: ReadonlyMap<OwnLabSource, Set<string>>;

  /** @param used the labs whose tests are read */
  constructor(
    private readonly folder: string,
    private readonly all: readonly OwnLabSource[],
    used: readonly OwnLabSource[],
  ) {
    this.imported = new Map(used.map((lab) => [lab, new Set()]));
  }

  /** Whether an imported file belongs to a solution. Then the lab gets a stub of it. */
  take(importer: string, path: string): boolean {
    const file = join(this.folder, path);
    const lab = this.all.find(({ solution }) => isBelow(solution, file));
    if (lab === undefined) return false;
    const imported = this.imported.get(lab);
    if (lab.mistake !== undefined)
      throw new UsageError(`${importer} imports the solution of ${lab.name}. ${lab.mistake}`);
    if (imported === undefined)
      throw new UsageError(
        `${importer} imports the solution of ${lab.name}, which is not a part of the assignment. List it under needs.`,
      );
    imported.add(withSlashes(relative(lab.solution, file)));
    return true;
  }

  /** Compares real paths, because a link or another spelling of a name can lead to the same file. */
  refuseAsTest(path: string): void {
    const file = realPath(join(this.folder, path));
    const secretsOf = (lab: OwnLabSource): string[] =>
      [lab.solution, join(lab.folder, MUTANTS_FOLDER)].filter(existsSync).map(realPath);
    const lab = this.all.find((each) => secretsOf(each).some((secret) => isBelow(secret, file)));
    if (lab !== undefined)
      throw new UsageError(`${path} belongs to the tests, but it is a file of a solution of ${lab.name}. Move it.`);
  }

  readLab(lab: OwnLabSource): OwnLab {
    // Loaded only here, because the generator of stubs is large.
    // eslint-disable-next-line @typescript-eslint/no-require-imports
    const { readLab } = require('./read-lab') as typeof ReadLabFile;
    const data = readLab(lab, withSlashes(relative(this.folder, lab.folder)), [...this.imported.get(lab)!]);
    return lab.needs === undefined ? data : { ...data, needs: lab.needs };
  }
}
