/** Lists the settings of padding in the tests whose driver pads each case. */
import type { GradedTest } from '#grader/catalogue/graded-test';
import { MANY, paddingUpTo } from '#harness/scenario/padding';
import type { Setting } from '#harness/scenario/settings';

/** Adds each of `amounts` unless the test lists a setting of that name, and gives the test a seed that draws them. */
export function padded(test: GradedTest, amounts: readonly Setting[] = [paddingUpTo(MANY)]): GradedTest {
  if (test.kind === 'real') return test;
  const { settings = [], seeds } = test;
  const missing = amounts.filter((amount) => !settings.some(({ name }) => name === amount.name));
  return { ...test, settings: [...settings, ...missing], seeds: Math.max(2, seeds) };
}

export function allPadded(tests: readonly GradedTest[], except: readonly GradedTest[] = []): GradedTest[] {
  return tests.map((test) => (except.some(({ id }) => id === test.id) ? test : padded(test)));
}
