import type { ScenarioContext } from '#harness/scenario/context';
import type { SchedulerClients } from '#harness/scenario/scheduler/scheduler-access';
import type { SimulatedNode } from '#harness/simulation/simulated-node';
import type { IndexJob } from '#kit/sql/schema';
import { withTable } from '#kit/sql/schema';
import type { IndexState } from '#kit/sql/table';
import type { SchemaTimes } from '#sql/catalogue/schema-times';

import { type SqlNodeService, bootSqlNode } from './boot-sql-node';
import { numbersTable, valueIndex } from './numbers-table';
import { TableTransaction } from './table-transaction';
import { WriteLog } from './write-log';

export type SqlNode = SimulatedNode<SqlNodeService>;

/** The timeouts of schema changes, at a tenth of a real server's, so that runs are short. */
export const SHORT_TIMES: SchemaTimes = {
  refreshMs: 50,
  adoptMs: 500,
  leaseMs: 1_500,
  commitMs: 3_000,
  oldUseMs: 500,
  changeMs: 30_000,
};

export interface SqlClusterOptions {
  /** The scheduler of the stores. */
  readonly scheduler: SchedulerClients;
  /** For each node, the values that override `SHORT_TIMES`. */
  readonly times: readonly Partial<SchemaTimes>[];
}

interface IndexOptions {
  readonly isUnique?: boolean;
}

/** SQL nodes on simulated stores, with one table. */
export class SimulatedSqlCluster {
  readonly log = new WriteLog();
  private written = 0;
  private indexes = 0;

  private constructor(readonly nodes: readonly SqlNode[]) {}

  static async start(context: ScenarioContext, { scheduler, times }: SqlClusterOptions): Promise<SimulatedSqlCluster> {
    const nodes = times.map((some) =>
      context.sqlNode((interfaces, code) =>
        bootSqlNode(interfaces, code, { scheduler, times: { ...SHORT_TIMES, ...some } }),
      ),
    );
    await Promise.all(nodes.map((node) => node.start()));
    const cluster = new SimulatedSqlCluster(nodes);
    // The database of lab6 stores no collation, so its texts compare by their code points.
    await nodes[0]!.service!.host.changeSchema(({ collations: _, ...schema }) =>
      withTable(schema, numbersTable(schema.version + 1)),
    );
    return cluster;
  }

  /** The state of the index as the node knows it. */
  stateOn({ service }: SqlNode): IndexState | 'absent' {
    return service?.schema.current.tables[0]?.indexes[0]?.state ?? 'absent';
  }

  /**
   * Runs a transaction on a node, and logs its changes if it commits.
   * @returns whether it has committed; `undefined` if the outcome is unknown
   */
  async write(node: SqlNode, body: (transaction: TableTransaction) => Promise<void>): Promise<boolean | undefined> {
    const transaction = await TableTransaction.begin(node.service!);
    await body(transaction);
    const outcome = await transaction.commit();
    if (outcome.kind === 'aborted') return false;
    if (outcome.kind === 'unknown') return void this.log.addUncertain(transaction.changes.map(({ id }) => id));
    const state = transaction.table.indexes[0]?.state ?? 'absent';
    for (const change of transaction.changes)
      this.log.add({ ...change, node: node.actor, state, commitTimestamp: outcome.commitTimestamp! });
    return true;
  }

  /** The id of the index that was added last. */
  get lastIndexId(): number {
    return this.indexes;
  }

  /** Returns a unique number for the next version of a row. */
  nextWrite(): number {
    return ++this.written;
  }

  /** Adds an index as `CREATE INDEX` does. Resolves when the index is public. */
  async addIndex(node: SqlNode, options?: IndexOptions): Promise<void> {
    const job = await this.beginIndex(node, options);
    await node.service!.upkeep.run(job);
  }

  /** Runs only the first step of `CREATE INDEX`: adds the index and its job to the schema. */
  async beginIndex({ service }: SqlNode, options?: IndexOptions): Promise<IndexJob> {
    const { schema, host, code } = service!;
    const { stateAfter } = code.load('#labs/lab6b/index-states');
    let job: IndexJob;
    await host.changeSchema((old) => {
      const table = old.tables[0]!;
      const index = valueIndex(stateAfter('absent')!, { id: table.nextIndexId, ...options });
      this.indexes = index.id;
      job = { kind: 'addIndex', owner: schema.id, tableId: table.id, indexId: index.id };
      return { ...withTable(old, { ...table, indexes: [index], nextIndexId: index.id + 1 }), jobs: [...old.jobs, job] };
    });
    return job!;
  }

  /** Drops the index as `DROP INDEX` does. */
  async dropIndex({ service }: SqlNode): Promise<void> {
    const { schema, host, upkeep } = service!;
    let job: IndexJob;
    await host.changeSchema((old) => {
      job = { kind: 'dropIndex', owner: schema.id, tableId: 1, indexId: old.tables[0]!.indexes[0]!.id };
      return { ...old, jobs: [...old.jobs, job] };
    });
    await upkeep.run(job!);
  }
}
