import type { ScenarioContext } from '#harness/scenario/context';
import { checkIndex } from '#harness/scenario/sql/check-index';
import { SimulatedSqlCluster, type SqlNode } from '#harness/scenario/sql/sql-cluster';
import type { TableTransaction } from '#harness/scenario/sql/table-transaction';
import { UnreplicatedStore } from '#harness/scenario/store/unreplicated-store';
import { SqlError } from '#kit/sql/errors';
import type { SchemaTimes } from '#sql/catalogue/schema-times';

/**
 * Starts SQL nodes on one store.
 * @param times overrides of `SHORT_TIMES`, one per node
 */
export async function startSql(context: ScenarioContext, ...times: readonly Partial<SchemaTimes>[]): Promise<SqlRun> {
  const { scheduler } = await UnreplicatedStore.start(context);
  return new SqlRun(context, await SimulatedSqlCluster.start(context, { scheduler, times }));
}

/** Helpers with which a test writes rows and checks the index on the SQL nodes of a cluster. */
export class SqlRun {
  constructor(
    private readonly context: ScenarioContext,
    readonly cluster: SimulatedSqlCluster,
  ) {}

  /**
   * Runs a transaction on a node.
   * @returns whether it committed. It aborts if the table's schema changes between its start and its first write
   */
  async write(node: SqlNode, body: (transaction: TableTransaction) => Promise<void>): Promise<boolean> {
    try {
      return (await this.cluster.write(node, body)) === true;
    } catch (error) {
      if (error instanceof SqlError) return false;
      throw error;
    }
  }

  /** Inserts or updates a row, in a transaction of its own. */
  put(node: SqlNode, id: number, v: number): Promise<boolean> {
    return this.write(node, (transaction) => transaction.put({ id, v, written: this.cluster.nextWrite() }));
  }

  delete(node: SqlNode, id: number): Promise<boolean> {
    return this.write(node, (transaction) => transaction.delete(id));
  }

  /** Inserts rows with the ids from 0 on, in one transaction. */
  async fill(node: SqlNode, values: readonly number[]): Promise<void> {
    const { cluster } = this;
    await cluster.write(node, async (transaction) => {
      for (const [id, v] of values.entries()) await transaction.put({ id, v, written: cluster.nextWrite() });
    });
  }

  /** Repeats `round` until `change` is done, and checks the index after each round. */
  async during(change: Promise<void>, round: () => Promise<void>): Promise<void> {
    let isOver = false;
    const over = change.finally(() => (isOver = true));
    // Avoid an unhandled rejection. The promise is awaited below.
    over.catch(() => undefined);
    while (!isOver) {
      await round();
      await this.check();
    }
    await over;
    await this.check();
  }

  /** Compares the rows with the index that was added last, on each node. */
  async check(): Promise<void> {
    for (const { service, isPaused } of this.cluster.nodes)
      if (service !== undefined && !isPaused) await checkIndex(service, this.cluster.log, this.cluster.lastIndexId);
  }

  /** Waits until the node sees the index in the given state. */
  async untilState(node: SqlNode, state: string): Promise<void> {
    while (this.cluster.stateOn(node) !== state) await this.context.simulation.sleep(1);
  }
}
