/** Converts replay files from releases in which the tests of lab2a recorded their random steps as operations. */
import type { StoredVariation } from '#grader/catalogue/part-exports';

const TESTS_WITH_STEPS_AS_OPERATIONS: readonly string[] = [
  'lab2aa/election-rules',
  'lab2ab/replication-rules',
  'lab2ac/changes-between-ready-and-advance',
];

export function convertVariation(id: string, stored: StoredVariation): StoredVariation {
  return TESTS_WITH_STEPS_AS_OPERATIONS.includes(id) ? withSteps(stored) : stored;
}

/**
 * Converts operations to steps. The operation `2.7` is the seventh step of the sequence `inputs 2`. The position of a
 * step's choices is 0, because these tests compute it from the number of the step.
 *
 * A current file always has `steps`. In an old file, an empty table of operations means that no step runs, and a
 * missing table means that all steps run.
 */
function withSteps(variation: StoredVariation): StoredVariation {
  const { operations } = variation;
  if ('steps' in variation || typeof operations !== 'object' || operations === null) return variation;
  const steps: Record<string, Record<number, number>> = { 'inputs 1': {}, 'inputs 2': {}, 'inputs 3': {} };
  for (const [sequence, step] of Object.keys(operations).map((name) => name.split('.').map(Number)))
    (steps[`inputs ${sequence}`] ??= {})[step! - 1] = 0;
  return { ...variation, operations: {}, steps };
}
