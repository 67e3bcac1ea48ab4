import type { GradedTest } from '#grader/catalogue/graded-test';
import { MANY, PADDING, paddingUpTo } from '#harness/scenario/padding';

/** For a test whose driver adds padding: lists the setting, unless the test has its own, and a seed that draws it. */
export function listPadding(test: GradedTest): GradedTest {
  if (test.kind === 'real') return test;
  const { settings = [], seeds } = test;
  if (settings.some(({ name }) => name === PADDING.name)) return test;
  return { ...test, settings: [...settings, paddingUpTo(MANY)], seeds: Math.max(2, seeds) };
}
