import type { ClientTransaction } from '#cluster/client/transactions/client-transaction';
import type { Row } from '#kit/sql/value';

import type { MemoryBudget } from './memory-budget';

/** How a query reads and locks rows. */
export type RowReader = Pick<
  ClientTransaction,
  'batchGet' | 'scanPage' | 'scanPageBack' | 'lock' | 'compute' | 'byRegion' | 'hasWritten'
>;

/** What the steps of a plan need while they run. */
export interface Execution {
  readonly transaction: RowReader;
  readonly memory: MemoryBudget;
}

/** One line of `EXPLAIN`. */
export interface PlanLine {
  /** What the step does. */
  readonly step: string;
  readonly table?: string;
  /** How it finds the rows: by which index, and which part of it. */
  readonly access?: string;
  /** Whether the stores do it. Default: the SQL server does. */
  readonly isAtStores?: boolean;
}

/** One step of a plan. It takes the rows of its inputs, and gives rows in batches. */
export interface PlanNode {
  readonly line: PlanLine;
  /** What the step does before that. Each one takes the rows of the next one. */
  readonly stages?: readonly PlanLine[];
  readonly inputs: readonly PlanNode[];
  /** The maximum number of keys that the step itself reads or locks. Default: none. */
  readonly maxKeys?: number;
  rows(execution: Execution): AsyncGenerator<readonly Row[]>;
}

/** The maximum number of keys that a plan reads or locks, without those of subqueries in expressions. */
export function maxKeysOf({ inputs, maxKeys = 0 }: PlanNode): number {
  return inputs.reduce((sum, input) => sum + maxKeysOf(input), maxKeys);
}

/** All rows of a step, in memory. */
export async function collectRows(node: PlanNode, execution: Execution, maxRows = Infinity): Promise<Row[]> {
  const found: Row[] = [];
  for await (const batch of node.rows(execution)) {
    execution.memory.take(batch);
    for (const row of batch) found.push(row);
    if (found.length >= maxRows) break;
  }
  return found;
}
