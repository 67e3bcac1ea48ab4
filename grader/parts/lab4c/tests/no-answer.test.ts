/**
 * Goal: students get the tests and the contracts of lab4b and lab4c, so none of their functions may return an answer.
 * Method: call each exported function with a region and a request, in several forms, and look at the result.
 */
import { globSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { inspect } from 'node:util';

import { EACH_LOCK, OLD_KEY } from '#grader/parts/scenarios/mvcc/each-lock';
import { recordsOf } from '#grader/parts/scenarios/mvcc/region-model';
import { commitOf, getAt, prewriteOf, remove } from '#grader/parts/scenarios/transactions/requests';
import { MemTree } from '#kit/engines/mem-tree';

const FOLDERS = '{lab4b/tests,lab4b/contracts,lab4c/tests,lab4c/contracts,scenarios/mvcc,scenarios/transactions}';

/** "k" has an old value, and a lock of transaction 20. */
const { model } = EACH_LOCK[0]!;
const REGIONS = [model, MemTree.empty().apply(recordsOf(model)), () => model];
const REQUESTS = [
  ['kvGet', getAt(19n, OLD_KEY)],
  ['kvPrewrite', prewriteOf(30n, [remove('free')], { ttlMs: 4321 })],
  ['kvPrewrite', prewriteOf(30n, [remove(OLD_KEY)])],
  ['kvCommit', commitOf(20n, 77n, OLD_KEY)],
] as const;
const CALLS: readonly (readonly unknown[])[] = REGIONS.flatMap((region) => [
  ...REQUESTS.flatMap(([name, request]) => [
    [region, request],
    [region, name, request],
    [region, { name, request }],
  ]),
  [region, OLD_KEY, 19n],
  [region, OLD_KEY, 20n],
]);

/** Matches the response of the get, the new lock, the error of the locked key, the commit, and a rollback of 20. */
const ANSWER = /notFound: false|ttlMs: 4321|lockVersion: 20n|commitTimestamp: (77|20)n/;

async function returnsAnswer(exported: unknown): Promise<boolean> {
  const results = await Promise.allSettled(
    CALLS.map((call) => Promise.try(exported as (...call: unknown[]) => unknown, ...call)),
  );
  return results.some((result) => result.status === 'fulfilled' && ANSWER.test(inspect(result.value, { depth: 4 })));
}

test('no exported function returns the response to a request, or the region after it', async () => {
  const files = globSync(join(__dirname, '../..', FOLDERS, '*.ts')).filter((file) => !file.endsWith('.test.ts'));
  const answers: string[] = [];
  for (const file of files)
    for (const [name, exported] of Object.entries(createRequire(__filename)(file) as object))
      if (await returnsAnswer(exported)) answers.push(name);
  expect(files.length).toBeGreaterThan(80);
  expect(answers).toEqual([]);
});
