/** In the seed that has the largest padding, `MvccRegion` and `ScriptedTransaction` pad each case of a test. */
import type { GradedTest } from '#grader/catalogue/graded-test';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, PADDING, paddingUpTo } from '#harness/scenario/padding';

const PADDED_RUNS = new WeakSet<ScenarioContext>();

/** The seeds with less padding would only repeat the same layouts, so they pad just the cases that ask for it. */
export function padsEachCase(context: ScenarioContext): boolean {
  return PADDED_RUNS.has(context);
}

/**
 * Gives each test the setting `PADDING` and enough seeds. A test lists it itself if it needs another size than `MANY`.
 * @param unpadded the tests that stay as they are
 */
export function withPadding(tests: readonly GradedTest[], unpadded: readonly GradedTest[] = []): GradedTest[] {
  return tests.map((test) => {
    if (test.kind === 'real' || unpadded.some(({ id }) => id === test.id)) return test;
    const { settings = [], seeds } = test;
    const listed = settings.find(({ name }) => name === PADDING.name);
    const setting = listed ?? paddingUpTo(MANY);
    const run: typeof test.run = (context) => {
      if (context.setting(PADDING) === setting.values[0]) PADDED_RUNS.add(context);
      return test.run(context);
    };
    return { ...test, settings: listed ? settings : [...settings, setting], seeds: Math.max(2, seeds), run };
  });
}
