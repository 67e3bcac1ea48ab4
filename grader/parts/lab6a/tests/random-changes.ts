/**
 * Goal: all rules hold together, for all kinds of tables.
 * Method: make random changes to a few rows with few distinct values, so that many changes conflict.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import { Draws } from '#grader/parts/scenarios/draws';
import { NO_PADDING } from '#grader/parts/scenarios/sql/padded-table';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, padding, paddingUpTo } from '#harness/scenario/padding';
import { purpose } from '#harness/simulation/choices/choices';
import { encodeUint64 } from '#kit/codec/uint64';
import { Decimal } from '#kit/sql/decimal';
import type { RowChange, StoredRow } from '#kit/sql/row-change';
import type { Table } from '#kit/sql/table';
import type { Value } from '#kit/sql/value';

import { CheckedTable, describeChange } from './checked-table';
import { type TableWithValues, drawTable } from './drawn-table';
import { sampleTable } from './sample-table';
import { changeAmongColumns, changeAmongIndexes, changeLargeRows, changeSimilarTables } from './several-tables';

const CHANGES = purpose('sql: random changes');
const FAILURES = purpose('sql: reads that fail');
const REFERENCES = 'Shute et al., F1: A Distributed SQL Database That Scales (2013), section 3.3';
const PADDING = paddingUpTo(MANY);
const CHANGES_PER_TABLE = 40;
const CHANGES_PER_DRAWN_TABLE = 25;

const VALUES: readonly (readonly Value[])[] = [
  ['a', 'ab', 'b'],
  [-1n, 0n, 1n],
  [null, new Decimal(-50n, 2), new Decimal(125n, 2)],
  [null, '2024-02-29', '0000-00-00'],
  [null, new Uint8Array(0), Uint8Array.of(7, 0)],
];
const COLUMNS = {
  name: { name: 'varchar', length: 9 },
  place: { name: 'int' },
  price: { name: 'decimal', precision: 9, scale: 2 },
  day: { name: 'date' },
  mark: { name: 'varbinary', length: 2 },
} as const;

const TABLES: readonly Table[] = [
  sampleTable({
    name: 'one_column',
    columns: COLUMNS,
    indexes: { unique_price: ['price'], by_day: ['day', 'place'], by_mark: ['mark'] },
  }),
  sampleTable({
    name: 'two_columns',
    columns: COLUMNS,
    primaryKey: ['place', 'name'],
    indexes: { unique_pair: ['day', 'price'], by_name: ['name'] },
  }),
  // A table without a primary key, whose rows the server numbers.
  sampleTable({
    name: 'no_key',
    columns: COLUMNS,
    primaryKey: [],
    indexes: { by_price: ['price', 'mark'], unique_all: ['name', 'place', 'price'] },
  }),
];

/** Draws random changes of the existing rows. */
class RandomChanges {
  private numbers = 0;

  constructor(
    private readonly draws: Draws,
    private readonly checked: CheckedTable,
    private readonly values = VALUES,
  ) {}

  next(): RowChange {
    const { rows } = this.checked.plainModel;
    if (rows.length === 0 || this.draws.oneIn(3)) return { next: this.row() };
    const old = this.draws.oneOf(rows);
    return this.draws.oneIn(3) ? { old } : { old, next: this.changed(old) };
  }

  private row(values = this.values.map((some) => this.draws.oneOf(some)), old?: StoredRow): StoredRow {
    const { table } = this.checked;
    if (table.primaryKey.length > 0) return this.checked.row(...values);
    return { row: values, handle: old?.handle ?? encodeUint64(BigInt(++this.numbers)) };
  }

  /** Returns a modified row, usually with one column changed. */
  private changed(old: StoredRow): StoredRow {
    const column = this.draws.below(this.values.length);
    return this.row(
      old.row.map((value, id) => (id === column || this.draws.oneIn(6) ? this.draws.oneOf(this.values[id]!) : value)),
      old,
    );
  }
}

export const randomChanges = gradedTest('lab6a', 'random-changes', {
  title:
    'After any changes, a table has exactly one entry per row and index, and no two rows with the same unique values',
  points: 10,
  seeds: 40,
  settings: [PADDING],
  recordsName: true,
  references: REFERENCES,
  docsAnchor: 'rows-and-entries',
  async run(context) {
    await context.part(async (part) => {
      const draws = new Draws(part, CHANGES);
      const checked = await CheckedTable.start(part, draws.oneOf(TABLES));
      const changes = new RandomChanges(draws, checked);
      for (const _ of draws.steps('changes', CHANGES_PER_TABLE)) await checked.change(changes.next());
    });
    await context.part(changeDrawnTables);
    // These parts have no random choices, so only some seeds run them.
    if (new Draws(context, CHANGES, 2).oneIn(12))
      for (const part of [changeSimilarTables, changeLargeRows]) await context.part(part);
    if (context.setting(PADDING) > 0)
      for (const part of [changeAmongIndexes, changeAmongColumns, changeForLong]) await context.part(part);
  },
});

/** One transaction makes many changes, so each kind of change also occurs after many earlier calls. */
async function changeForLong(context: ScenarioContext): Promise<void> {
  const checked = await CheckedTable.start(context, TABLES[0]!, NO_PADDING);
  const changes = new RandomChanges(new Draws(context, CHANGES, 3), checked);
  for (let left = 2 * padding(context, 'pairs of changes'); left > 0; left--) await checked.change(changes.next());
}

/** Tests several successive definitions of the same table. */
async function changeDrawnTables(context: ScenarioContext): Promise<void> {
  const draws = new Draws(context, CHANGES, 1);
  let checked: CheckedTable | undefined;
  for (const definition of draws.steps('tables', 4)) {
    const { table, values } = drawTable(draws, definition + 1);
    checked = checked?.redefined(table) ?? (await CheckedTable.start(context, table));
    const changes = new RandomChanges(draws, checked, values);
    for (const _ of draws.steps(`changes of table ${definition}`, CHANGES_PER_DRAWN_TABLE))
      await checked.change(changes.next());
  }
}

export const failedReads = gradedTest('lab6a', 'failed-reads', {
  title: 'If a read fails in the middle of a change, the change fails with the same error, and has written nothing',
  points: 6,
  seeds: 10,
  recordsName: true,
  coveragePoints: ['a read failed'],
  references: REFERENCES,
  docsAnchor: 'refused-changes',
  async run(context) {
    for (const [i, table] of TABLES.entries())
      await context.part((part) => failSome(part, new Draws(part, FAILURES, i), { table, values: VALUES }));
    await context.part((part) => {
      const draws = new Draws(part, FAILURES, TABLES.length);
      return failSome(part, draws, drawTable(draws));
    });
  },
});

async function failSome(context: ScenarioContext, draws: Draws, { table, values }: TableWithValues): Promise<void> {
  const checked = await CheckedTable.start(context, table);
  const changes = new RandomChanges(draws, checked, values);
  const { transaction } = checked;
  for (const step of draws.steps('changes', CHANGES_PER_TABLE)) {
    const change = changes.next();
    // The reads of the other indexes come first. In every second step, one of the reads after them fails.
    const read = draws.below(5);
    transaction.failAt(read > 0 && step % 2 === 0 ? read + checked.padded.uniqueOthers : read);
    transaction.forget();
    const isRefused = checked.plainModel.conflictsOf(change).length > 0;
    const error = await checked.change(change).then(
      () => undefined,
      (thrown: unknown) => thrown as Error,
    );
    const { hasFailed } = transaction;
    // Let any work that the solution has not awaited run now.
    await context.simulation.sleep(1);
    transaction.failAt(0);
    if (!hasFailed) {
      if (error !== undefined) throw error;
      continue;
    }
    context.cover('a read failed');
    const what = `${describeChange(change)} was called, and a read failed with Unavailable`;
    // A solution that reads several keys at once can find the first conflict without the read that has failed.
    check(
      error === transaction.failure || (error === undefined && isRefused),
      'refused changes',
      () =>
        `${what}. Expected that the function rejects with this error, found ` +
        `${error === undefined ? 'no error' : `another one: ${String(error)}`}.`,
    );
    checked.expectNothingWritten(what);
  }
}
