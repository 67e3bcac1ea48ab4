import { EDITION } from '#grader/catalogue/course';
import { testById } from '#grader/catalogue/suites';
import { CpuBudget } from '#harness/workers/pool/cpu-budget';

import { TestRun } from './test-run';

test('a seed whose run has no end counts as a seed that was run', () => {
  const run = new TestRun(testById('lab1/delete', EDITION), 5, new CpuBudget('test', 1));
  run.add(
    { firstSeed: 1, seeds: 1, order: 1 },
    {
      kind: 'seeds',
      runs: [{ seed: 1, events: 3, virtualMs: 1, cost: 1, traceHash: '0'.repeat(16) }],
      failure: undefined,
      covered: [],
      output: run.output,
    },
  );
  run.fail(2, { verdict: 'crash', property: 'spinning', message: 'a loop' });
  expect(run.summary()).toMatchObject({ seedsRun: 2, events: 3 });
});
