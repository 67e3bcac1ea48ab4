import { type SortKey, rowComparator, sortKeyOf } from '#sql/values/compare';
import { rowBytes } from '#sql/values/memory-size';
import { TEXT } from '#sql/values/sql-type';
import type { Row, Value } from '#kit/sql/value';

import type { Interruption } from './interruption';
import { BATCH_ROWS, type Execution, type PlanLine, type PlanNode, inBatches } from './plan-node';

/** How many rows are sorted without a pause. */
const RUN_ROWS = 256;
/** With a limit: the rows beyond it are dropped as soon as they have this size. */
const SURPLUS_BYTES_MAX = 16 * 1024 * 1024;
/** An entry, and its places in the arrays of the merge sort. */
const ENTRY_BYTES = 64;

/** A row with the values by which it is sorted. A text is replaced by its sort key, to compute that only once. */
interface Entry {
  readonly row: Row;
  readonly keys: Row;
  readonly bytes: number;
}

/** Sorts all rows. With a limit, it keeps only the first ones in memory. Equal rows keep their order. */
export class Sort implements PlanNode {
  readonly inputs: readonly PlanNode[];
  readonly line: PlanLine;
  private readonly compare: (left: Entry, right: Entry) => number;
  private readonly values: readonly ((row: Row) => Value)[];
  private readonly isComputed: readonly boolean[];

  /** @param maxRows the maximum number of rows that the caller needs */
  constructor(
    private readonly input: PlanNode,
    keys: readonly SortKey[],
    private readonly maxRows: number,
  ) {
    this.inputs = [input];
    this.line = { step: `sort${Number.isFinite(maxRows) ? `, first ${maxRows}` : ''}` };
    this.isComputed = keys.map(({ type }) => sortKeyOf(type) !== undefined);
    this.values = keys.map(({ slot, type }) => {
      const sortKey = sortKeyOf(type);
      if (sortKey === undefined) return (row) => row[slot]!;
      return (row) => (typeof row[slot] === 'string' ? sortKey(row[slot]) : null);
    });
    const order = rowComparator(
      keys.map((key, slot) => ({ ...key, slot, type: this.isComputed[slot] ? TEXT : key.type })),
    );
    this.compare = (left, right) => order(left.keys, right.keys);
  }

  async *rows(execution: Execution): AsyncGenerator<readonly Row[]> {
    const { interruption, memory } = execution;
    let found: Entry[] = [];
    const enough = this.maxRows * 2 + BATCH_ROWS;
    let [keptBytes, surplusBytes] = [0, 0];
    const keep = (bytes: number): void => {
      memory.takeBytes(bytes - keptBytes);
      keptBytes = bytes;
    };
    for await (const batch of this.input.rows(execution)) {
      for (const row of batch) {
        if (interruption.isDue) await interruption.pause();
        const entry = this.entry(row);
        if (found.push(entry) <= this.maxRows) keep(keptBytes + entry.bytes);
        else surplusBytes += entry.bytes;
        if (found.length <= enough && surplusBytes <= SURPLUS_BYTES_MAX) continue;
        found = await this.sorted(found, interruption);
        keep(found.reduce((sum, { bytes }) => sum + bytes, 0));
        surplusBytes = 0;
      }
    }
    yield* inBatches(rowsOf(await this.sorted(found, interruption)), execution);
  }

  private entry(row: Row): Entry {
    const keys = this.values.map((valueOf) => valueOf(row));
    // The other keys are values of the row, and take no more space.
    const computed = keys.map((key, i) => (this.isComputed[i] ? key : null));
    return { row, keys, bytes: ENTRY_BYTES + rowBytes(row) + rowBytes(computed) };
  }

  /** A merge sort, because the built-in sort cannot pause. It returns the first `maxRows` rows. */
  private async sorted(rows: readonly Entry[], interruption: Interruption): Promise<Entry[]> {
    if (interruption.isDue) await interruption.pause();
    if (rows.length <= RUN_ROWS) return rows.toSorted(this.compare).slice(0, this.maxRows);
    const middle = rows.length >>> 1;
    const left = await this.sorted(rows.slice(0, middle), interruption);
    const right = await this.sorted(rows.slice(middle), interruption);
    const count = Math.min(left.length + right.length, this.maxRows);
    const merged: Entry[] = [];
    for (let i = 0, j = 0; i + j < count;) {
      if ((i + j) % RUN_ROWS === 0 && interruption.isDue) await interruption.pause();
      const isLeft = j === right.length || (i < left.length && this.compare(left[i]!, right[j]!) <= 0);
      merged.push(isLeft ? left[i++]! : right[j++]!);
    }
    return merged;
  }
}

function* rowsOf(entries: readonly Entry[]): Generator<Row> {
  for (const { row } of entries) yield row;
}
