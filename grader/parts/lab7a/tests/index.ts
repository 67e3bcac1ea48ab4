import type { GradedTest } from '#grader/catalogue/graded-test';

import { conformance, simpleCrashes } from './conformance';
import { deletedData, largeData, memory } from './costs';
import { equalBatches, everyCall, powerFailures, releasedFiles } from './crashes';
import { failingCalls, flippedBit, fullDisk } from './disk-faults';
import { everyExit, everyFailure } from './each-call';
import { everyBlock } from './each-block';
import { leaks } from './leaks';
import { lengths } from './lengths';
import { mixedCalls, rareCrashes, rareFailures } from './long-runs';
import { snapshots } from './snapshots';

export const tests: readonly GradedTest[] = [
  conformance,
  snapshots,
  mixedCalls,
  lengths,
  simpleCrashes,
  powerFailures,
  everyCall,
  everyExit,
  rareCrashes,
  releasedFiles,
  equalBatches,
  failingCalls,
  everyFailure,
  rareFailures,
  fullDisk,
  flippedBit,
  everyBlock,
  memory,
  largeData,
  deletedData,
  leaks,
];
