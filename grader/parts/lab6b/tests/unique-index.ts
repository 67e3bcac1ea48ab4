import { gradedTest } from '#grader/catalogue/define-test';
import { f1 } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { SqlError } from '#kit/sql/errors';

import { type SqlRun, startSql } from './scenarios/sql-run';
import { indexSecondTable } from './second-table';

export const uniqueIndex = gradedTest('lab6b', 'unique-index', {
  title:
    'A unique index for rows with equal values is not added: ' +
    'the client gets the error, and the index and its entries disappear',
  points: 6,
  seeds: 2,
  references: f1('section 3'),
  docsAnchor: 'unique-indexes',
  async run(context) {
    const run = await startSql(context, { refreshMs: 5 }, { refreshMs: 60 });
    const [owner] = run.cluster.nodes;
    await run.fill(owner!, [1, 2, 3, 2]);
    const failed = errorOf(run);
    await updateDuring(failed, context, run);
    const code = await failed;
    check(
      code === '1062',
      'unique indexes',
      () => `Rows 1 and 3 have v = 2. Expected CREATE UNIQUE INDEX to fail with the error 1062, found ${code}.`,
      () => ({ unsafe: code === 'no error' }),
    );
    const { tables, jobs } = await owner!.service!.host.readSchema();
    const state = tables[0]!.indexes[0]?.state;
    check(
      state === undefined,
      'unique indexes',
      () => `The index could not be added. Expected it to be dropped, found it in the state ${state}.`,
    );
    check(
      jobs.length === 0,
      'unique indexes',
      () => `The index could not be added. Expected no job in the schema, found ${JSON.stringify(jobs)}.`,
    );
    await run.check();
    // Remove the duplicate value. The unique index can then be added.
    await run.put(owner!, 3, 4);
    await run.cluster.addIndex(owner!, { isUnique: true });
    await run.check();
    await indexSecondTable(context, run);
  },
});

/** Updates rows during the change, so that the index has entries before the duplicate is found. */
async function updateDuring(change: Promise<unknown>, context: ScenarioContext, run: SqlRun): Promise<void> {
  let isOver = false;
  void change.then(() => (isOver = true));
  for (let v = 10; !isOver; v++) {
    await run.put(run.cluster.nodes[1]!, 0, v);
    await context.simulation.sleep(5);
  }
}

async function errorOf({ cluster }: SqlRun): Promise<string> {
  try {
    await cluster.addIndex(cluster.nodes[0]!, { isUnique: true });
    return 'no error';
  } catch (error) {
    if (error instanceof SqlError) return String(error.code);
    throw error;
  }
}
