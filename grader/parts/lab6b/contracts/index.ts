import type { CheckedFunctions } from '#grader/catalogue/part-exports';

export const checkedFunctions: CheckedFunctions = {
  byTest: {
    'lab6b/order-of-states': [['stateAfter'], ['stateBefore']],
    'lab6b/job-steps': [['runIndexJob']],
  },
  otherwise: [['runIndexJob', 'backfillIndex', 'adoptJob', 'entryChange', 'nodesBehind']],
};
