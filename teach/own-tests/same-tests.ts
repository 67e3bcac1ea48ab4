/**
 * Whether a folder of results was graded with the instructor's tests as they are now. The tests run with the stubs of
 * the own labs, so a changed stub counts. But another version of TypeKV can make other stubs of the same solution, and
 * that is no change of the instructor's.
 */
import { createHash } from 'node:crypto';

import { sourcesIn } from '#cli/debug/solution-files';
import type { Course } from '#grader/catalogue/course';
import type { OwnLab, OwnLabSource } from '#grader/catalogue/own-labs';

/** What a folder of results remembers of the instructor's tests. Both hashes are missing if there were none. */
export interface StoredOwnTests {
  readonly ownTestsHash?: string | undefined;
  readonly ownSourcesHash?: string | undefined;
  /** Whether other stubs could be the only reason for another `ownTestsHash`, and no `ownSourcesHash` tells. */
  readonly mayHaveOtherStubs?: boolean;
}

export function hasSameOwnTests(stored: StoredOwnTests, course: Course): boolean {
  if (stored.ownTestsHash === ownTestsHash(course)) return true;
  return stored.ownSourcesHash !== undefined && stored.ownSourcesHash === ownSourcesHash(course);
}

/** Identifies the tests and the stubs; `undefined` if there are none. */
export function ownTestsHash(course: Course): string | undefined {
  return hashOf(decidingFiles(course, ({ stubs }) => stubs));
}

/** Identifies the tests, and the solutions from which the stubs are made. It does not depend on TypeKV. */
export function ownSourcesHash(course: Course): string | undefined {
  return hashOf(decidingFiles(course, (lab) => sourcesIn(sourceOf(lab, course).solution)));
}

/**
 * The instructor's tests without the pages of the labs, because the correction of a page changes no points. Folders of
 * results have hashes of this value, so its fields and their order never change.
 */
function decidingFiles({ files }: Course, stubsOf: (lab: OwnLab) => object): object | undefined {
  if (files === undefined) return undefined;
  const labs = files.labs?.map((lab) => ({ name: lab.name, stubs: stubsOf(lab), needs: lab.needs }));
  return { public: files.public, hidden: files.hidden, sources: files.sources, labs };
}

function sourceOf({ name }: OwnLab, { sources }: Course): OwnLabSource {
  return sources!.find((source) => source.name === name)!;
}

function hashOf(files: object | undefined): string | undefined {
  return files && createHash('sha256').update(JSON.stringify(files)).digest('hex');
}
