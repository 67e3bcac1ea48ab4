import { gradedTest } from '#grader/catalogue/define-test';
import { f1 } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { quantity } from '#kit/quantity';

import { type SqlRun, startSql } from './scenarios/sql-run';
import { writeByTurns } from './slow-node';

/**
 * How long a transaction stays open. It is below the maximum time for which a transaction may delay a schema change.
 */
const OPEN_MS = 300;

export const droppedIndex = gradedTest('lab6b', 'dropped-index', {
  title: 'While an index is dropped, a node that still reads it finds all rows; afterwards, the index has no entries',
  points: 7,
  seeds: 1,
  references: f1('section 3'),
  docsAnchor: 'dropping-an-index',
  async run(context) {
    const run = await startSql(context, { refreshMs: 10 }, { refreshMs: 250 });
    const [fast] = run.cluster.nodes;
    await run.fill(fast!, [1, 1, 1, 1]);
    await run.cluster.addIndex(fast!);
    const dropped = run.cluster.dropIndex(fast!);
    const inserted = insertSlowly(context, run, dropped);
    await run.during(dropped, () => writeByTurns(run));
    await inserted;
    await run.check();
    const { tables, jobs } = await fast!.service!.host.readSchema();
    check(
      tables[0]!.indexes.length === 0 && jobs.length === 0,
      'dropped indexes',
      () =>
        `After DROP INDEX, the schema has ${quantity(tables[0]!.indexes.length, 'index', 'indexes')} ` +
        `and ${quantity(jobs.length, 'job')}. Expected none.`,
    );
    await dropTable(run);
  },
});

/**
 * Keeps some inserting transactions open at all times. Those that began while the index was write-only write entries,
 * however late they commit.
 */
async function insertSlowly(context: ScenarioContext, run: SqlRun, dropped: Promise<void>): Promise<void> {
  let isOver = false;
  void dropped.then(() => (isOver = true));
  const open: Promise<unknown>[] = [];
  for (let id = 1_000; !isOver; id++) {
    const next = { id, v: 1, written: run.cluster.nextWrite() };
    open.push(
      run.write(run.cluster.nodes[1]!, (transaction) =>
        transaction.put(next).then(() => context.simulation.sleep(OPEN_MS)),
      ),
    );
    await context.simulation.sleep(OPEN_MS / 5);
  }
  await Promise.all(open);
}

/** Drops the table while an index is being added. */
async function dropTable(run: SqlRun): Promise<void> {
  const [fast, slow] = run.cluster.nodes;
  const added = run.cluster.addIndex(fast!);
  await run.untilState(fast!, 'write-only');
  await slow!.service!.host.changeSchema((schema) => ({ ...schema, tables: [] }));
  await added;
  const { jobs } = await fast!.service!.host.readSchema();
  check(
    jobs.length === 0,
    'dropped indexes',
    () => `A table was dropped while an index was added. Expected no job in the schema, found ${JSON.stringify(jobs)}.`,
  );
}
