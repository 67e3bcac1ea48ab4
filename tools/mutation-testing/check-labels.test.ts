import { type JudgedMutant, agreesWithLabels } from './check-labels';

const mutants = (
  count: number,
  label: JudgedMutant['label'],
  isCalledUnsafe: boolean,
  failedTests = 1,
): JudgedMutant[] =>
  Array.from({ length: count }, (_, i) => ({ id: `lab1/${label}-${i}`, label, isCalledUnsafe, failedTests }));

test('one harmless mutant that is called unsafe fails the check', () => {
  expect(agreesWithLabels([...mutants(50, 'harmful', true), ...mutants(1, 'harmless', false)])).toBe(true);
  expect(agreesWithLabels([...mutants(50, 'harmful', true), ...mutants(1, 'harmless', true)])).toBe(false);
});

test('four of five harmful mutants must be called unsafe', () => {
  expect(agreesWithLabels([...mutants(12, 'harmful', true), ...mutants(3, 'harmful', false)])).toBe(true);
  expect(agreesWithLabels([...mutants(11, 'harmful', true), ...mutants(3, 'harmful', false)])).toBe(false);
});

test('a detail may fail two tests, and is never unsafe', () => {
  expect(agreesWithLabels([...mutants(1, 'detail', false, 2), ...mutants(1, 'harmless', false, 3)])).toBe(true);
  expect(agreesWithLabels(mutants(1, 'detail', false, 3))).toBe(false);
  expect(agreesWithLabels(mutants(1, 'detail', true))).toBe(false);
});

test('unclear mutants do not count', () => {
  expect(agreesWithLabels([...mutants(3, 'unclear', true), ...mutants(3, 'unclear', false)])).toBe(true);
});
