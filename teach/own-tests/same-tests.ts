/**
 * Whether a folder of results was graded with the instructor's tests as they are now. The tests run with the stubs of
 * the own labs, so a changed stub counts. But another version of TypeKV can make other stubs of the same solution, and
 * that is no change of the instructor's.
 */
import { createHash } from 'node:crypto';

import { sourcesIn } from '#cli/debug/solution-files';
import type { Course } from '#grader/catalogue/course';
import type { OwnLab, OwnLabSource } from '#grader/catalogue/own-labs';
import type * as ReleasedStubsFile from '#teach/labs/released-stubs';

/** What a folder of results remembers of the instructor's tests. Both are missing if there were none. */
export interface StoredOwnTests {
  readonly ownTestsHash?: string | undefined;
  /** Versions up to 0.5.0 did not record it. */
  readonly ownSourcesHash?: string | undefined;
}

export function hasSameOwnTests(stored: StoredOwnTests, course: Course): boolean {
  if (stored.ownTestsHash === ownTestsHash(course)) return true;
  if (stored.ownSourcesHash !== undefined) return stored.ownSourcesHash === ownSourcesHash(course);
  return releasedTestFiles(course).some((files) => hashOf(files) === stored.ownTestsHash);
}

/** Identifies the tests and the stubs; `undefined` if there are none. */
export function ownTestsHash(course: Course): string | undefined {
  return hashOf(decidingFiles(course, ({ stubs }) => stubs));
}

/** Identifies the tests, and the solutions from which the stubs are made. It does not depend on TypeKV. */
export function ownSourcesHash(course: Course): string | undefined {
  return hashOf(decidingFiles(course, (lab) => sourcesIn(sourceOf(lab, course).solution)));
}

/** The tests with the stubs of version 0.5.0, and with those of version 0.4.0. */
export function releasedTestFiles(course: Course): (object | undefined)[] {
  const earlierStubs = (lab: OwnLab): object => {
    // Loaded only here, because the generator of stubs is large.
    // eslint-disable-next-line @typescript-eslint/no-require-imports
    const { releasedStubs } = require('#teach/labs/released-stubs') as typeof ReleasedStubsFile;
    return releasedStubs(lab, sourceOf(lab, course), course.files!.sources);
  };
  return [decidingFiles(course, ({ stubs }) => stubs), decidingFiles(course, earlierStubs)];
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
