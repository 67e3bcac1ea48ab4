/** Looks for the work on a part whose graded files are untouched, so that the part gets no 0 without a word. */
import { posix } from 'node:path';

import type { CoursePart } from '#grader/catalogue/course-part';

import type { HandInFindings } from './findings';
import type { HandInSearch } from './search-hand-in';
import { unlessUnreadable } from './unreadable';
import { isOf } from './used-files';

/** @returns a sentence that names the first place with such work */
export async function findWorkElsewhere(
  search: HandInSearch,
  untouched: readonly CoursePart[],
): Promise<string | undefined> {
  if (untouched.length === 0) return undefined;
  return (
    describeCandidate(search.findings, untouched) ??
    search.searchSkipped(async (found) => describeCandidate(found, untouched) ?? describeBranch(found, untouched))
  );
}

function describeCandidate({ candidates }: HandInFindings, untouched: readonly CoursePart[]): string | undefined {
  for (const part of untouched) {
    const found = candidates.find(({ part: folder, files }) =>
      files.some(({ name, isWork }) => isWork && isOf(part, posix.join(folder, name))),
    );
    if (found !== undefined) return `The graded files have no work on ${part.name}, but ${found.path} has.`;
  }
  return undefined;
}

async function describeBranch(
  { commits }: HandInFindings,
  untouched: readonly CoursePart[],
): Promise<string | undefined> {
  for (const commit of commits.values())
    for (const part of untouched) {
      const branch = await unlessUnreadable(commit.branchWithWork(part));
      if (branch !== undefined)
        return (
          `The graded files have no work on ${part.name}, but ${commit.root} has, on the branch ${branch.name}, ` +
          "which 'revision' can name."
        );
    }
  return undefined;
}
