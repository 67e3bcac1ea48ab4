/**
 * Goal: nodes that see adjacent states of an index can write the same rows. Method: one node learns each schema version
 * immediately, the other much later. Meanwhile each changes rows that the other has written.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import { f1 } from '#grader/parts/scenarios/references';

import { type SqlRun, startSql } from './scenarios/sql-run';

export const slowNode = gradedTest('lab6b', 'slow-node', {
  title: 'While an index is added, a node that learns of each state later than the others can write the same rows',
  points: 9,
  seeds: 2,
  references: f1('section 3'),
  docsAnchor: 'the-two-invariants',
  async run(context) {
    const run = await startSql(context, { refreshMs: 10 }, { refreshMs: 250 });
    const [fast] = run.cluster.nodes;
    await run.fill(fast!, [1, 1, 1, 1]);
    await run.during(run.cluster.addIndex(fast!), () => writeByTurns(run));
  },
});

/** Each row is written by one node, and then by the other one. */
export async function writeByTurns(run: SqlRun): Promise<void> {
  const [fast, slow] = run.cluster.nodes;
  for (const [i, [first, second]] of [[fast!, slow!] as const, [slow!, fast!] as const].entries()) {
    const [updated, deleted] = [10 + i, 20 + i];
    await run.put(first, deleted, 1);
    await run.delete(second, deleted);
    await run.put(first, updated, 2);
    await run.put(second, updated, 3);
  }
}
