/** If a run has padding, `MvccRegion` and `ScriptedTransaction` pad each of its cases. */
import type { GradedTest } from '#grader/catalogue/graded-test';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, PADDING, paddingUpTo } from '#harness/scenario/padding';
import type { Setting } from '#harness/scenario/settings';

export function padsEachCase(context: ScenarioContext): boolean {
  return context.setting(PADDING) > 0;
}

/**
 * Gives each test the setting `PADDING` and enough seeds. A test lists it itself if it needs another size than `MANY`.
 * @param unpadded the tests that stay as they are
 */
export function withPadding(tests: readonly GradedTest[], unpadded: readonly GradedTest[] = []): GradedTest[] {
  return tests.map((test) => {
    if (test.kind === 'real' || unpadded.some(({ id }) => id === test.id)) return test;
    const { settings = [], seeds } = test;
    const listed = settings.find(({ name }) => name === PADDING.name) ?? paddingUpTo(MANY);
    const setting = seeds > 3 ? inOneSeed(listed, seeds) : listed;
    return { ...test, settings: [...settings.filter((each) => each !== listed), setting], seeds: Math.max(2, seeds) };
  });
}

/** With many seeds, each of the others would get only a dozen items, which cost time and find nothing. */
function inOneSeed(setting: Setting, seeds: number): Setting {
  // Two of three seeds draw settings.
  const values = Array.from({ length: Math.floor((2 * seeds) / 3) }, (_, i) => (i === 1 ? setting.values[0]! : 0));
  return { ...setting, values, isLogarithmic: false, isCyclic: true };
}
