import type { Cell } from '#harness/report/story/story';
import { OrderedMap } from '#kit/design/ordered-map';
import { indexPrefix, rowPrefix } from '#kit/sql/keys';
import type { StoredRow } from '#kit/sql/row-change';
import type { Table } from '#kit/sql/table';
import type { SqlTransaction } from '#kit/sql/transaction';
import type { Row, Value } from '#kit/sql/value';
import { rangeOfPrefix } from '#kit/store/key-range';

import type { Client, Stage } from '../stage';

export interface IndexedTableOptions {
  /** Its primary key is the first column, and it has one index, on one column. */
  readonly table: Table;
  readonly printRow: (row: Row) => string;
  readonly printEntry: (value: Value, id: Value) => string;
}

/** The keys of a table, in the reference's formats of lab6a. One box shows its rows, and one its index. */
export class IndexedTable {
  private keys = OrderedMap.empty<Uint8Array>();

  constructor(
    private readonly stage: Stage,
    private readonly options: IndexedTableOptions,
  ) {
    const cellOfRow = (row: Row): Cell => ({ text: options.printRow(row), note: `row ${String(row[0])}` });
    stage.machine('Table', () => ({ rows: { rows: this.rows().map(cellOfRow) } }));
    stage.machine('Index', () => ({
      rows: { entries: this.entries().map(({ value, id }) => ({ text: options.printEntry(value, id) })) },
    }));
  }

  stored(row: Row): StoredRow {
    const { encodeColumns } = this.stage.code.load('#labs/lab6a/key-codec');
    return { row, handle: encodeColumns(this.options.table, [0], row) };
  }

  /** Runs a transaction, and notes a message to each box whose keys it changes. */
  async write({ name }: Client, label: string, change: (transaction: SqlTransaction) => unknown): Promise<void> {
    const print = (): string[] => [this.rows(), this.entries().map(Object.values)].map(String);
    const before = print();
    const unused = (): never => {
      throw new Error('A change of a row neither scans nor locks.');
    };
    await change({
      get: (key) => Promise.resolve(this.keys.get(key)),
      put: (key, value) => void (this.keys = this.keys.set(key, value)),
      delete: (key) => void (this.keys = this.keys.delete(key)),
      scan: unused,
      lock: unused,
    });
    const after = print();
    for (const [i, box] of ['Table', 'Index'].entries())
      if (before[i] !== after[i]) this.stage.message(name, box, label);
  }

  /** Looks a value up in the index. @param isRight how the answer is drawn. @returns the answer: `row 1`, `no row` */
  find({ name }: Client, wanted: string | bigint, isRight = true): string {
    const ids = this.entries().flatMap(({ value, id }) => (value === wanted ? [String(id)] : []));
    const answer = ids.length === 0 ? 'no row' : ids.map((id) => `row ${id}`).join(', ');
    const { columns, indexes } = this.options.table;
    this.stage.message(name, 'Index', `${columns[indexes[0]!.columns[0]!]!.name} = ${wanted}?`);
    this.stage.message('Index', name, answer, isRight ? 'ok' : 'refused');
    return answer;
  }

  entries(): { readonly value: Value; readonly id: Value }[] {
    const { decodeKeyValue } = this.stage.code.load('#labs/lab6a/key-codec');
    const { table } = this.options;
    const index = table.indexes[0]!;
    const prefix = indexPrefix(table, index);
    return [...this.keys.entries(rangeOfPrefix(prefix))].map(([key, handle]) => ({
      value: decodeKeyValue(key.subarray(prefix.length), table.columns[index.columns[0]!]!.type).value,
      id: decodeKeyValue(handle, table.columns[0]!.type).value,
    }));
  }

  private rows(): Row[] {
    const { decodeRow } = this.stage.code.load('#labs/lab6a/row-codec');
    return [...this.keys.entries(rangeOfPrefix(rowPrefix(this.options.table)))].map(([, row]) => decodeRow(row) as Row);
  }
}
