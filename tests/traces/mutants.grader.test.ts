/**
 * Goal: the failure of each written mutant of labs 1 to 6 is a run that could have happened. Method: apply the oracle
 * of traces to the test and the seed that are recorded as killing it.
 */
import { findMutants } from '#grader/mutants/mutants';
import { checkTraces } from '#tools/mutation-testing/check-traces';

/** A mutant takes a few seconds on average, and some parts have several hundred. */
const TIMEOUT_PER_MUTANT_MS = 20_000;

const mutants = findMutants().filter(({ part }) => /^lab[1-6]/.test(part));

test.each([...Map.groupBy(mutants, ({ part }) => part)])('the failures of %s are possible runs', async (_, ofPart) => {
  jest.setTimeout(TIMEOUT_PER_MUTANT_MS * ofPart.length);
  const { impossible, withoutTrace } = await checkTraces(ofPart);
  expect(impossible).toEqual([]);
  expect(withoutTrace.length).toBeLessThan(ofPart.length / 5);
});
