/** Reads the folders that `class` has written, and finds the assignment of each. */
import { statSync } from 'node:fs';
import { join, resolve } from 'node:path';

import { UsageError } from '#grader/usage-error';
import { visibleText } from '#kit/visible-text';
import { listNames } from '#server/system/list-files';
import { readTimes } from '#teach/class/class-folder';
import { fromStored } from '#teach/class/jobs/class-options';
import { hasClassResults } from '#teach/class/read-results';
import { RepositoryLog } from '#teach/class/regrade/repository-log';
import type { SavedRow } from '#teach/class/regrade/saved-class';
import type { ClassResults, ClassTimes } from '#teach/class/results';
import type { Assignment } from '#teach/course/course';
import { contradictions, describeSetting } from '#teach/course/course-options';
import { courseToCompare } from '#teach/own-tests/own-tests';
import { hasSameOwnTests } from '#teach/own-tests/same-tests';
import { readSavedClass } from '#teach/stored/read-saved-class';

export interface GradedFolder {
  readonly path: string;
  readonly assignment: Assignment;
  readonly results: ClassResults;
  /** By the key of a row: when its hand-in was read, and the hash and the version of the TypeKV that graded it. */
  readonly history: ReadonlyMap<string, { readonly readAt?: number; readonly typekv?: string; version?: string }>;
  /** When `class` last read work into it; `Infinity` if that is not known. */
  readonly readAt: number;
  /** What its repositories have contained in the runs into this folder and into the others. */
  readonly repositories: RepositoryLog;
  /** Why its tests are not those of the assignment as it is now. */
  readonly outdated?: string;
  /** Whether it is unknown if the instructor's own tests have changed since. */
  readonly hasUnknownTests: boolean;
}

/**
 * @param paths folders of `class`, or folders that contain such folders
 * @param course the path of the course file
 * @throws UsageError
 */
export function readFolders(paths: readonly string[], course: string, all: readonly Assignment[]): GradedFolder[] {
  const byPlace = new Map(paths.flatMap(classFoldersIn).map((path) => [resolve(path), path]));
  const saved = [...byPlace.values()].map((path) => ({ path, ...readSavedClass(path) }));
  const snapshots = saved.flatMap(({ repositories }) => repositories);
  return saved.map(({ path, results, rows, ownTests, repositories: own }) => {
    const repositories = new RepositoryLog(own, snapshots);
    const assignment = assignmentOf(path, results, all);
    const now = courseToCompare({ course, assignment: assignment.name });
    const hasOtherHash = !hasSameOwnTests(ownTests, now);
    const hasUnknownTests = hasOtherHash && ownTests.mayHaveOtherStubs === true && (now.files?.labs ?? []).length > 0;
    const outdated = whyOutdated(assignment, results, hasOtherHash && !hasUnknownTests);
    const times = readTimes(path);
    const [history, readAt] = [historyOf(times, rows), lastReading(times)];
    return { path, assignment, results, history, readAt, repositories, outdated, hasUnknownTests };
  });
}

function lastReading(times: ClassTimes | undefined): number {
  const readings = Object.values(times?.submissions ?? {}).flatMap(({ readAt }) => (readAt ? Date.parse(readAt) : []));
  return readings.length === 0 ? Infinity : Math.max(...readings);
}

function historyOf(times: ClassTimes | undefined, rows: readonly SavedRow[]): GradedFolder['history'] {
  return new Map(
    rows.map(({ result: { key }, typekv, version }) => {
      const readAt = Date.parse(times?.submissions[key]?.readAt ?? '');
      return [key, { readAt: Number.isNaN(readAt) ? undefined : readAt, typekv, version }];
    }),
  );
}

function classFoldersIn(path: string): string[] {
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true)
    throw new UsageError(`${path}: there is no such folder. Name the folders that you gave to --out of class.`);
  if (hasClassResults(path)) return [path];
  const inside = listNames(path).map((name) => join(path, name));
  if (inside.some(hasClassResults)) return inside.filter(hasClassResults).sort();
  throw new UsageError(`${path}: it has no class.json. Name the folders that you gave to --out of class.`);
}

function partsOf({ parts }: Assignment): string[] {
  return parts.flatMap((each) => each.parts).sort();
}

/** A folder that was graded without the course file, or under another name, is recognized by its parts. */
function assignmentOf(path: string, results: ClassResults, all: readonly Assignment[]): Assignment {
  const named = all.find(({ name, parts }) => name === results.assignment?.name && parts.length > 0);
  const graded = [...results.options.parts].sort().join(', ');
  const [only, other] = named === undefined ? all.filter((each) => partsOf(each).join(', ') === graded) : [named];
  if (only !== undefined && other === undefined) return only;
  const count = only === undefined ? 'no assignment of the course file has' : 'several assignments have';
  throw new UsageError(
    visibleText(`${path}: ${count} its parts, ${graded}. Leave it out, or grade it with --course and --assignment.`),
  );
}

function whyOutdated(assignment: Assignment, results: ClassResults, hasOtherTests: boolean): string | undefined {
  const lacking = partsOf(assignment).filter((part) => !results.options.parts.includes(part));
  if (lacking.length > 0) return `It has no results for ${lacking.join(', ')}.`;
  if (results.options.test !== undefined) return 'It has only the tests that --test selected.';
  const [option] = contradictions(assignment, fromStored(results.options));
  if (option !== undefined) return `It was not graded with ${describeSetting(assignment, option)}.`;
  return hasOtherTests ? 'Your own tests have changed.' : undefined;
}
