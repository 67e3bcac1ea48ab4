import type { GradedTest } from '#grader/catalogue/graded-test';

import { figureTests } from './figures';
export { freeRun } from './free-run';
import { simulations } from './simulations';

export const tests: readonly GradedTest[] = [...simulations, ...figureTests];
