import { retention } from '#grader/costs/retention/retention';
import { type Workload, type WorkloadDefinition, defineWorkloads, times } from '#grader/costs/workload';
import { BackfilledTable } from '#grader/parts/lab6b/tests/backfilled-table';
import { MeteredStore } from '#grader/parts/scenarios/meters/metered-store';
import { handleOfId, numbersTable, valueIndex } from '#harness/scenario/sql/numbers-table';
import { rowKey } from '#kit/sql/keys';
import type { IndexJob, Schema } from '#kit/sql/schema';
import type { SchemaHost } from '#kit/sql/schema-host';
import { contains } from '#kit/store/key-range';

const ROWS = 2_000;

/** A client writes the first row of each batch, until this many batches have had a conflict. */
function backfilling(conflicts: number, work: string): WorkloadDefinition {
  return {
    function: 'backfillIndex',
    work,
    docs: 'docs/lab6b.md#backfill',
    async run(context) {
      const table = await BackfilledTable.start(context);
      table.insertOld(times(ROWS, (id) => id));
      let transactions = 0;
      table.meanwhile = ([first]) => {
        if (++transactions <= conflicts && first !== undefined) table.touch(first);
      };
      await table.backfill();
      return { transactions };
    },
  };
}

/** A node whose schema has only this job, on a table of one row. */
function hostWith(job: IndexJob): SchemaHost {
  const table = numbersTable(1, [valueIndex('delete-only', { id: job.indexId })]);
  const row = { key: rowKey(table, handleOfId(1)), value: new Uint8Array(0) };
  let schema: Schema = { version: 1, databases: ['test'], tables: [table], nextTableId: 2, jobs: [job] };
  return {
    id: job.owner,
    readSchema: async () => schema,
    changeSchema: async (edit) => void (schema = { ...edit(schema), version: schema.version + 1 }),
    beginBatch: async () => ({
      scan: async (range) => (contains(range, row.key) ? [row] : []),
      addEntries: async () => undefined,
      commit: async () => true,
    }),
    deleteEntries: async () => undefined,
    liveNodes: async () => [job.owner],
  };
}

export const workloads: readonly Workload[] = defineWorkloads('lab6b', {
  'one-conflict': {
    ...backfilling(1, 'a table of 2,000 rows, with one conflict'),
    gain: { unit: 'transactions', what: 'transactions to backfill 2,000 rows' },
  },
  'busy-row': backfilling(8, 'a table of 2,000 rows, whose first 8 batches have conflicts'),
  kept: retention(
    { function: 'runIndexJob', round: 'an index that is added, and one that is dropped' },
    async (context) => {
      const { code } = await MeteredStore.start(context, []);
      return {
        code: [code],
        async round(number) {
          for (const kind of ['addIndex', 'dropIndex'] as const) {
            const job = { kind, owner: 'a', tableId: 1, indexId: 1 + number };
            await code.load('#labs/lab6b/index-jobs').runIndexJob(hostWith(job), job);
          }
        },
      };
    },
  ),
});
