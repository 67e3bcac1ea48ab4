import type { GradedTest } from '#grader/catalogue/graded-test';
import { listPadding } from '#grader/parts/scenarios/list-padding';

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
  listPadding(meanwhile),
  listPadding(errors),
  oneOrder,
  listPadding(ranges),
  copiedOnce,
  listPadding(copies),
  twoPhases,
  earlyCommits,
  changedRegions,
  everything,
];
