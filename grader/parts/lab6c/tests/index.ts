import { checkDetailsOnlyIn } from '#grader/catalogue/define-test';
import type { GradedTest } from '#grader/catalogue/graded-test';
import { padded } from '#grader/parts/scenarios/padded-tests';

import { copiedOnce, copies } from './copying';
import { errors } from './errors';
import { oneOrder, ranges } from './merged-changes';
import { fewReads, firstChanges, laterChanges } from './region-changes';
import { meanwhile, oldestLock } from './resolved-timestamps';
import { changedRegions, earlyCommits, everything, twoPhases } from './whole-feeds';

const paddedCopies = padded(copies);
const wholeFeeds = [twoPhases, earlyCommits, changedRegions, everything];

// Only `oldest-lock` fails for a small lag. The other listed tests fail if the resolved timestamp stands still.
export const tests: readonly GradedTest[] = checkDetailsOnlyIn(
  { 'early resolved timestamps': [oldestLock, paddedCopies, ...wholeFeeds] },
  [
    firstChanges,
    laterChanges,
    fewReads,
    oldestLock,
    padded(meanwhile),
    padded(errors),
    oneOrder,
    padded(ranges),
    copiedOnce,
    paddedCopies,
    ...wholeFeeds,
  ],
);
