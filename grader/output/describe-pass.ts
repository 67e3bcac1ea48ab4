import { compareFigures, printFigure } from '#grader/costs/compare-figures';
import { whyWithheld } from '#grader/run/gates';
import type { TestResult } from '#grader/run/results';

/** The lines below a test that passed: why it has earned nothing, or else its figures. Most tests have none. */
export function describePass(test: Pick<TestResult, 'id' | 'withheldBy' | 'figures'>): readonly string[] {
  if (test.withheldBy !== undefined) return [`Passed, but ${whyWithheld(test.withheldBy)}.`];
  return compareFigures([test]).map(
    ({ name, value, reference }) => `${name}: ${printFigure(value)} (reference: ${printFigure(reference)})`,
  );
}
