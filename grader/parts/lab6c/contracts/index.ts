import type { CheckedFunctions } from '#grader/catalogue/part-exports';

export const checkedFunctions: CheckedFunctions = {
  otherwise: [['RegionFeed.next', 'ChangeMerger.add', 'ChangeMerger.take', 'ChangeMerger.resolvedIn', 'copyChanges']],
};
