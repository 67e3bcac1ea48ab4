import { Draws } from '#grader/parts/scenarios/draws';
import { checkBytes } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { checkIndex } from '#harness/scenario/sql/check-index';
import type { SimulatedSqlCluster, SqlNode } from '#harness/scenario/sql/sql-cluster';
import { TableTransaction } from '#harness/scenario/sql/table-transaction';
import { purpose } from '#harness/simulation/choices/choices';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { toHex } from '#kit/bytes';
import { SqlError } from '#kit/sql/errors';
import { Unavailable } from '#kit/unavailable';
import { neighbouringTables } from '#grader/parts/scenarios/sql/neighbouring-tables';

const WRITES = purpose('sql: writes of a client');

/**
 * The first client id of this workload. Shrinking identifies a transaction by client id and number in order to remove
 * it, so no other client may use these ids.
 */
const FIRST_CLIENT = 2_000;

/** An upper bound for the transactions of one client in a run. */
const TRANSACTIONS_MAX = 100_000;

/**
 * Row ids in ascending order. Their encoded handles contain the smallest and greatest bytes, and some are equal when
 * decoded as text.
 */
export const ROW_IDS = [0, 1, 0x80, 0x81, 0xff, 0x100, 0xff00, 0xfffe, 0xffff];

/**
 * The values of the indexed column. The index keys of 128 and 129 can be equal if a solution wrongly decodes them as
 * text.
 */
const VALUES = [null, 0, 128, 129];

export interface RowWorkloadOptions {
  /** The longest pause within a transaction and between two, in milliseconds. */
  readonly pauseMs: number;
  /** The maximum length of the longer pause that one in ten transactions makes. */
  readonly longPauseMs: number;
}

/** Clients of SQL nodes that insert, update and delete random rows. */
export class RowWorkload {
  private isOver = false;

  constructor(
    private readonly context: ScenarioContext,
    private readonly cluster: SimulatedSqlCluster,
    private readonly options: RowWorkloadOptions,
  ) {}

  stop(): void {
    this.isOver = true;
  }

  /** Inserts the first rows, and the keys of the tables before and after this one. */
  async fill(node: SqlNode): Promise<void> {
    await this.cluster.write(node, async (transaction) => {
      for (const [i, id] of ROW_IDS.entries())
        await transaction.put({ id, v: VALUES[i % VALUES.length]!, written: this.cluster.nextWrite() });
      for (const { key, value } of neighbouringTables(transaction.table)) transaction.transaction.put(key, value);
    });
  }

  /** Checks that no index change has modified the neighbouring tables. */
  async checkNeighbours(node: SqlNode): Promise<void> {
    const reader = await TableTransaction.begin(node.service!);
    for (const { key, value } of neighbouringTables(reader.table))
      checkBytes(
        await reader.transaction.get(key),
        value,
        'steps of a job',
        `The key 0x${toHex(key)} of another table`,
        alwaysUnsafe,
      );
    reader.rollback();
  }

  /** One client: it uses its node until `stop`. If the node crashes, the client waits until it is up again. */
  async run(node: SqlNode, client: number): Promise<void> {
    const { context } = this;
    for (let number = 1; !this.isOver; number++) {
      const draws = new Draws(context, WRITES, client * TRANSACTIONS_MAX + number);
      if (node.service !== undefined && context.shouldRun(FIRST_CLIENT + client, number))
        await this.untilCrash(node, draws);
      await context.simulation.sleep(1 + draws.below(this.options.pauseMs));
    }
  }

  /** Runs one transaction until it ends or its node crashes. After a crash, its rows are recorded as uncertain. */
  private async untilCrash(node: SqlNode, draws: Draws): Promise<void> {
    const { service } = node;
    let isDone = false;
    const ids: number[] = [];
    const done = this.once(node, draws, ids).finally(() => (isDone = true));
    while (!isDone && node.service === service)
      await Promise.race([done, this.context.simulation.sleep(this.options.longPauseMs)]);
    if (!isDone) this.cluster.log.addUncertain(ids);
  }

  /** @param ids receives the ids of the rows that the transaction changes */
  private async once(node: SqlNode, draws: Draws, ids: number[]): Promise<void> {
    try {
      if (draws.oneIn(8)) await checkIndex(node.service!, this.cluster.log, this.cluster.lastIndexId);
      else if ((await this.cluster.write(node, (transaction) => this.writeSome(transaction, draws, ids))) === false)
        this.context.cover('a transaction was aborted');
    } catch (error) {
      if (!(error instanceof SqlError || error instanceof Unavailable)) throw error;
    }
  }

  private async writeSome(transaction: TableTransaction, draws: Draws, ids: number[]): Promise<void> {
    const { pauseMs, longPauseMs } = this.options;
    for (let left = 1 + draws.below(2); left > 0; left--) {
      const id = draws.oneOf(ROW_IDS);
      ids.push(id);
      if (draws.oneIn(3)) await transaction.delete(id);
      else await transaction.put({ id, v: draws.oneOf(VALUES), written: this.cluster.nextWrite() });
      await this.context.simulation.sleep(draws.below(draws.oneIn(10) ? longPauseMs : pauseMs));
    }
  }
}
