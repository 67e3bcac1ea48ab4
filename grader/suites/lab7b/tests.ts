import type { GradedTest } from '#grader/catalogue/graded-test';

export const tests: readonly GradedTest[] = [];
