/** Converts the replay files of earlier releases when they are opened. Folders of grades contain such files. */
import { EDITION } from '#grader/catalogue/course';
import { settingsOf } from '#grader/catalogue/graded-test';
import type { StoredVariation } from '#grader/catalogue/part-exports';
import { convertVariation, findTest } from '#grader/catalogue/suites';
import { PADDING } from '#harness/scenario/padding';

/** The `variation` of a replay file in today's format. Its fields are not validated yet. */
export function currentVariation(test: unknown, stored: StoredVariation): StoredVariation {
  const variation = withCurrentFields(stored);
  return typeof test === 'string' ? convertVariation(test, withPadding(test, variation)) : variation;
}

/**
 * Files of the first release have `tame` for `minimalLatency`, and list the operations without their earliest start
 * times. Files up to version 0.4.0 have no settings, and mean the default ones.
 */
function withCurrentFields({ tame, ...variation }: StoredVariation): StoredVariation {
  const { operations } = variation;
  const isList = Array.isArray(operations) && operations.every((name) => typeof name === 'string');
  return {
    settings: {},
    ...variation,
    ...(tame === undefined ? {} : { minimalLatency: tame }),
    ...(isList ? { operations: Object.fromEntries(operations.map((name) => [name, 0])) } : {}),
  };
}

/**
 * Up to version 0.11.0, the settings `manyItems` and `knownRegions` added a large case to a test. Padded cases have
 * replaced it, at other positions. So such a file now runs all cases of its test, with the largest
 * padding.
 */
function withPadding(id: string, variation: StoredVariation): StoredVariation {
  const { manyItems, knownRegions, ...settings } = (variation.settings ?? {}) as StoredVariation;
  if (typeof manyItems !== 'boolean' && typeof knownRegions !== 'number') return variation;
  const test = findTest(id, EDITION);
  const largest = test && settingsOf(test).find(({ name }) => name === PADDING.name)?.values[0];
  if (!(manyItems ?? knownRegions) || largest === undefined) return { ...variation, settings };
  const { part: _, sizes: __, ...others } = variation;
  return { ...others, settings: { ...settings, [PADDING.name]: largest } };
}
