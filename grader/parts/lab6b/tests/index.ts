import type { GradedTest } from '#grader/catalogue/graded-test';
import { padded } from '#grader/parts/scenarios/padded-tests';
import { PADDING } from '#harness/scenario/padding';

import { backfilledRows, rowsThatChange } from './backfill';
import { deadOwner, returningOwner } from './dead-owner';
import { droppedIndex } from './dropped-index';
import { entryChanges } from './entry-changes';
import { everything } from './everything';
import { jobSteps } from './job-steps';
import { orderOfStates } from './order-of-states';
import { simulatedChanges } from './simulated-changes';
import { slowNode } from './slow-node';
import { slowTransactions } from './slow-transactions';
import { uniqueIndex } from './unique-index';
import { waitingForNodes } from './waiting-for-nodes';

export const tests: readonly GradedTest[] = [
  orderOfStates,
  padded(entryChanges),
  waitingForNodes,
  backfilledRows,
  rowsThatChange,
  padded(jobSteps, [PADDING]),
  slowNode,
  slowTransactions,
  uniqueIndex,
  droppedIndex,
  padded(deadOwner),
  returningOwner,
  simulatedChanges,
  everything,
];
