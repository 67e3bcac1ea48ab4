/** Converts the replay files of earlier releases when they are opened. Folders of grades contain such files. */

type Fields = Readonly<Record<string, unknown>>;

/** The tests whose random steps old files record as operations. */
const TESTS_WITH_STEPS_AS_OPERATIONS: readonly unknown[] = [
  'lab2aa/election-rules',
  'lab2ab/replication-rules',
  'lab2ac/changes-between-ready-and-advance',
];

/** The `variation` of a replay file in today's format. Its fields are not validated yet. */
export function currentVariation(test: unknown, stored: Fields): Fields {
  const variation = withCurrentFields(stored);
  return TESTS_WITH_STEPS_AS_OPERATIONS.includes(test) ? withSteps(variation) : variation;
}

/**
 * Files of the first release have `tame` for `minimalLatency`, and list the operations without their earliest start
 * times. Files up to version 0.4.0 have no settings, and mean the default ones.
 */
function withCurrentFields({ tame, ...variation }: Fields): Fields {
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
 * Converts operations to steps. The operation `2.7` is the seventh step of the sequence `inputs 2`. The position of a
 * step's choices is 0, because these tests compute it from the number of the step.
 *
 * A current file always has `steps`. In an old file, an empty table of operations means that no step runs, and a
 * missing table means that all steps run.
 */
function withSteps(variation: Fields): Fields {
  const { operations } = variation;
  if ('steps' in variation || typeof operations !== 'object' || operations === null) return variation;
  const steps: Record<string, Record<number, number>> = { 'inputs 1': {}, 'inputs 2': {}, 'inputs 3': {} };
  for (const [sequence, step] of Object.keys(operations).map((name) => name.split('.').map(Number)))
    (steps[`inputs ${sequence}`] ??= {})[step! - 1] = 0;
  return { ...variation, operations: {}, steps };
}
