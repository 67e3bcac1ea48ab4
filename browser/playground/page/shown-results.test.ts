import type { TestResult } from '#grader/run/results';

import type { FailureDetails, GradeOutcome } from '../program/interface';
import { nextTest, withNewResults } from './shown-results';

function outcomeOf(earned: Readonly<Record<string, number>>): GradeOutcome {
  const tests = Object.entries(earned).map(
    ([id, points]) => ({ id, earned: points, verdict: points > 0 ? 'pass' : 'crash' }) as TestResult,
  );
  const failed = tests.filter(({ verdict }) => verdict !== 'pass').map(({ id }) => [id, {} as FailureDetails]);
  return {
    result: {
      part: 'lab1',
      earned: tests.reduce((sum, test) => sum + test.earned, 0),
      possible: 9,
      assumed: false,
      tests,
    },
    failures: Object.fromEntries(failed),
    order: ['put', 'delete', 'scan'],
    elsewhere: [],
    seconds: 1,
  };
}

test('a test that ran alone changes its own result and the sum, and the others stay', () => {
  const all = outcomeOf({ scan: 0, delete: 0, put: 3 });
  const again = withNewResults(all, outcomeOf({ delete: 2 }));
  expect(again.result).toMatchObject({ earned: 5, possible: 9 });
  expect(Object.keys(again.failures)).toEqual(['scan']);
  expect([all, again].map(nextTest)).toEqual(['delete', 'scan']);
});
