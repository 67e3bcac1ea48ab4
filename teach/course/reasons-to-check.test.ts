import type { SubmissionResult } from '#teach/class/results';

import { reasonsToCheck } from './reasons-to-check';

test.each([
  [['not implemented', 'not implemented'], true],
  [['not implemented', 'exception'], false],
])('a hand-in without points whose tests fail with %j is pointed to --assume: %s', (rules, isPointed) => {
  const tests = rules.map((rule, i) => ({ id: `sessions/${i}`, verdict: 'crash', earned: 0, failure: { rule } }));
  expect(reasonsToCheck({ earned: 0, tests } as unknown as SubmissionResult)!.includes('--assume')).toBe(isPointed);
});
