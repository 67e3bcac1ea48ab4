/** Converts the replay files of earlier releases when they are opened. Folders of grades contain such files. */
import type { StoredVariation } from '#grader/catalogue/part-exports';
import { convertVariation } from '#grader/catalogue/suites';

/** The `variation` of a replay file in today's format. Its fields are not validated yet. */
export function currentVariation(test: unknown, stored: StoredVariation): StoredVariation {
  const variation = withCurrentFields(stored);
  return typeof test === 'string' ? convertVariation(test, variation) : variation;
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
