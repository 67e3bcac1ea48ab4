import { shrinkBudgets } from './shrink-budgets';

const budgetsOf = (reasons: readonly (readonly string[])[]): Record<string, number> =>
  Object.fromEntries(shrinkBudgets(reasons));

test('of one reason, the first failure has half of the budget, and the others share the rest', () => {
  expect(budgetsOf([['a', 'b', 'c']])).toEqual({ a: 150_000, b: 75_000, c: 75_000 });
});

test('each reason has an equal share, however many tests failed for it', () => {
  expect(budgetsOf([['a'], ['b', 'c']])).toEqual({ a: 150_000, b: 75_000, c: 75_000 });
});

test('the sum grows with the failing tests, which did not run all their seeds; one failure has a limit', () => {
  const many = Array.from({ length: 50 }, (_, i) => `${i}`);
  const budgets = budgetsOf([many]);
  expect(budgets['0']).toBe(400_000);
  expect(Object.values(budgets).reduce((sum, budget) => sum + budget, 0)).toBeLessThanOrEqual(50 * 40_000);
});
