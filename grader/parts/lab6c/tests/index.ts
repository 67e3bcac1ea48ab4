import type { GradedTest } from '#grader/catalogue/graded-test';
import { padded } from '#grader/parts/scenarios/padded-tests';

import { copiedOnce, copies } from './copying';
import { errors } from './errors';
import { oneOrder, ranges } from './merged-changes';
import { fewReads, firstChanges, laterChanges } from './region-changes';
import { meanwhile, oldestLock } from './resolved-timestamps';
import { changedRegions, earlyCommits, everything, twoPhases } from './whole-feeds';

export const tests: readonly GradedTest[] = [
  firstChanges,
  laterChanges,
  fewReads,
  oldestLock,
  padded(meanwhile),
  padded(errors),
  oneOrder,
  padded(ranges),
  copiedOnce,
  padded(copies),
  twoPhases,
  earlyCommits,
  changedRegions,
  everything,
];
