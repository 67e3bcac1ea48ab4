import { existsSync } from 'node:fs';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import type { CoursePart } from '#grader/catalogue/course-part';
import type { StoreProgram } from '#server/supervisor/supervised-store';
import { PROJECT_ROOT, TYPESCRIPT_HOOK } from '#grader/root';
import { assumedParts } from '#grader/run/plan/plan';
import { findSolution, foldersFor } from '#grader/run/plan/solution';
import { hasStubs } from '#grader/next/find-stub';
import { UsageError } from '#grader/usage-error';
import type { PartFolders } from '#grader/worker/task';
import type { EngineCode } from '#operations/engine/engine-code';
import { sqlParts } from '#operations/sql/sql-code';
import { warnAboutEncodings } from '#cli/warn-about-encodings';
import { findFile } from '#harness/workers/loader/find-file';

/** The folders of the parts that every cluster needs. */
const FIRST_PARTS = ['lab1', 'lab2a', 'lab2b'];

/** The parts that a cluster with more than one region needs, in addition to the earlier parts. */
const REGION_PARTS = ['lab3a', 'lab3b', 'lab3c'];

/** Node's default takes about 100 MB more, and makes a store no faster. */
const YOUNG_HEAP = '--max-semi-space-size=16';

/**
 * By default, glibc's `malloc` gives each thread its own arena, and each arena keeps the large buffers that were freed
 * in it. With large values, that costs about 100 MB. Other C libraries ignore this variable.
 */
const MALLOC_ARENA_MAX = '2';

export interface StoreProgramOptions {
  /** The value of `--assume`. Default: no part. */
  readonly assume?: string | undefined;
  /** Default: LevelDB. */
  readonly engine?: EngineCode;
  /** More options for Node, for example those of a profiler. */
  readonly execArgv?: readonly string[] | undefined;
}

/**
 * How to run a store with the code of a solution. The features depend on the implemented parts. Without lab2c, logs
 * are never compacted; without lab3, the cluster has one region and no scheduler; without lab4, it has no transactions;
 * without lab5a, elections have no pre-vote; without lab5b, reads go through the log; without lab5c, regions change one
 * peer at a time.
 *
 * @param solution the value of `--solution`
 */
export function storeProgram(
  solution: string,
  { assume, engine = { name: 'level' }, execArgv = [] }: StoreProgramOptions = {},
): StoreProgram {
  const found = findSolution(solution, EDITION);
  const assumed = assumedParts(assume, EDITION);
  const parts = EDITION.parts.filter(
    ({ name, folder }) => assumed.has(name) || findFile(found.folder, join(found.folder, folder)) !== undefined,
  );
  // A grade needs all parts before the last one. A store treats a missing part like one that still has its stubs.
  const folders = Object.fromEntries(
    Object.entries(foldersFor(found, parts, assumed)).filter(([, folder]) => existsSync(folder)),
  );
  warnAboutEncodings(folders);
  const has = (part: string): boolean => folders[part] !== undefined && !hasStubs(folders[part]);
  // Every cluster runs the first parts, even while they have stubs.
  const isOwn = ({ folder, reference }: CoursePart): boolean =>
    folders[folder] !== undefined && folders[folder] !== reference && (has(folder) || FIRST_PARTS.includes(folder));
  return {
    solution: parts.some(isOwn) ? solution : undefined,
    compacts: has('lab2c'),
    changesRegions: REGION_PARTS.every(has),
    preVote: has('lab5a'),
    readsWithoutLog: has('lab5b'),
    jointConsensus: has('lab5c'),
    script: join(PROJECT_ROOT, 'operations', 'store-process.ts'),
    words: [folders, sqlFolders(solution), engine].map((value) => JSON.stringify(value)),
    execArgv: [YOUNG_HEAP, '-r', TYPESCRIPT_HOOK, ...execArgv],
    env: { MALLOC_ARENA_MAX, ...process.env },
  };
}

/**
 * The SQL parts that the stores need for pushed-down computation. `null` if they are missing; the SQL server then
 * computes everything itself.
 */
function sqlFolders(solution: string): PartFolders | null {
  try {
    return sqlParts(solution).folders;
  } catch (error) {
    if (error instanceof UsageError) return null;
    throw error;
  }
}
