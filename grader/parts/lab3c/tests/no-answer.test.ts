/**
 * Goal: students get these tests and the contracts, so none of their functions may return an answer of the part.
 * Method: call each exported function with an input of the balancer and with a list of regions, and look at the result.
 */
import { globSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { inspect } from 'node:util';

import { inputOf, storesOf } from './balance-decisions';

const INPUT = inputOf(storesOf([100, 50, 40, 0]), { id: 7 });

/** Matches the only possible move of the input, and the counters of its first store. */
const ANSWER = /regionId: 7,\s+fromStore: 1,\s+toStore: 4|regionCount: 1,\s+leaderCount: 1/;

async function returnsAnswer(exported: unknown): Promise<boolean> {
  const results = await Promise.allSettled(
    [INPUT, INPUT.regions].map((argument) => Promise.try(exported as (argument: unknown) => unknown, argument)),
  );
  return results.some((result) => result.status === 'fulfilled' && ANSWER.test(inspect(result.value, { depth: 5 })));
}

test('no exported function returns a move or the counters of a store', async () => {
  const files = globSync(join(__dirname, '..', '{tests,contracts}/**/*.ts')).filter(
    (file) => !file.endsWith('.test.ts'),
  );
  const answers: string[] = [];
  for (const file of files)
    for (const [name, exported] of Object.entries(createRequire(__filename)(file) as object))
      if (await returnsAnswer(exported)) answers.push(name);
  expect(files.length).toBeGreaterThan(20);
  expect(answers).toEqual([]);
});
