import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { referenceFiles } from '#grader/mutants/inject-mutant';
import { type GradePool, makePool } from '#grader/run/make-pool';
import { foldersFor } from '#grader/run/plan/solution';
import { writeFiles } from '#server/system/files';

import { type Measured, measureOnly } from './advice-of';

/** A file of the reference, and pairs of a text in it and its replacement. `$&` in a replacement is that text. */
export type Change = readonly [file: string, ...texts: string[]];

export interface ChangedSolutions {
  pool: GradePool;
  /** A temporary folder. */
  home: string;
  /** Writes a copy of the reference with the change, and returns its folder. */
  readonly writeSolution: (change: Change) => string;
  /** Runs only the measurements of a part on such a copy. */
  readonly measure: (part: string, change: Change) => Promise<Measured>;
}

/** Gives the tests of a file a pool and a folder, and removes both afterwards. */
export function changedSolutions(): ChangedSolutions {
  const writeSolution = (change: Change): string => writeChanged(solutions.home, change);
  const measure = (part: string, change: Change): Promise<Measured> => {
    const folders = foldersFor({ name: 'changed', folder: writeSolution(change) }, EDITION.parts, new Set());
    return measureOnly(solutions.pool, folders, [part]);
  };
  const solutions = { writeSolution, measure } as ChangedSolutions;
  beforeAll(() => {
    solutions.pool = makePool(1);
    solutions.home = mkdtempSync(join(tmpdir(), 'typekv-costs-'));
  });
  afterAll(() => {
    solutions.pool.close();
    rmSync(solutions.home, { recursive: true });
  });
  return solutions;
}

function writeChanged(home: string, [file, ...texts]: Change): string {
  const files = new Map(referenceFiles());
  const path = `reference/${file}.ts`;
  for (let i = 0; i < texts.length; i += 2) {
    expect(files.get(path)).toContain(texts[i]);
    files.set(path, files.get(path)!.replace(texts[i]!, texts[i + 1]!));
  }
  const folder = mkdtempSync(join(home, 'solution-'));
  writeFiles(folder, files);
  return join(folder, 'reference');
}
