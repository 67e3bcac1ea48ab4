import { indented } from '#grader/parts/scenarios/describe';
import { Draws } from '#grader/parts/scenarios/draws';
import { neighbouringTables } from '#grader/parts/scenarios/sql/neighbouring-tables';
import { check, checkBytes } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { CrashPoint } from '#harness/scenario/transactions/crashing-client';
import type { TransactionCluster } from '#harness/scenario/transactions/transaction-cluster';
import { TransactionSession } from '#harness/scenario/transactions/transaction-session';
import { purpose } from '#harness/simulation/choices/choices';
import { MICROSECONDS_PER_MILLISECOND } from '#harness/simulation/simulation';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { equalBytes } from '#kit/bytes';
import { handleOf, rowKey, rowPrefix, tablePrefix } from '#kit/sql/keys';
import type { RowChange, StoredRow } from '#kit/sql/row-change';
import type { SqlTransaction } from '#kit/sql/transaction';
import type { Row, Value } from '#kit/sql/value';
import { rangeOfPrefix } from '#kit/store/key-range';

import { applyChange, compareKeys, describeChange } from './checked-table';
import { copyOfValue } from './copy-values';
import { printKey, printRow } from './print-values';
import { type RowCode, storedRow } from './row-code';
import { sampleTable } from './sample-table';
import { TableModel } from './table-model';

/** A table with few rows and few values, so that two clients often compete for the same unique code. */
export const ITEMS = sampleTable({
  name: 'items',
  columns: { id: { name: 'bigint' }, code: { name: 'varbinary', length: 9 }, tag: { name: 'varchar', length: 9 } },
  indexes: { unique_code: ['code'], by_tag: ['tag'] },
});

/** Row ids. Some collide when converted to `number`, and some have keys that collide when decoded as text. */
const IDS = [-(2n ** 63n), -1n, 0n, 128n, 129n, 256n, 2n ** 63n - 2n, 2n ** 63n - 1n];
const CODES: readonly Value[] = [
  null,
  ...[[], [0], [0x80], [0x81], [0xff, 0xff]].map((bytes) => Uint8Array.from(bytes)),
];
const TAGS: readonly Value[] = ['', 'é\0', null];

const STATEMENTS = purpose('sql: statements of a client');

export interface TableClientsOptions {
  readonly clients: number;
  /** Virtual time after which clients begin no transaction. */
  readonly untilMs: number;
  /** The client crashes in a transaction with probability 1 / `crashOneOf`, between any two steps. Default: never. */
  readonly crashOneOf?: number;
}

/** What a statement does with the row that has the id. */
interface Statement {
  readonly kind: 'insert' | 'update' | 'delete';
  readonly id: bigint;
  /** The new values; an update can change the primary key. */
  readonly row: Row;
}

/** Clients that change the rows of a table with the solution, in transactions of several statements. */
export class TableClients {
  private readonly sessions: readonly TransactionSession[];

  constructor(
    private readonly context: ScenarioContext,
    cluster: TransactionCluster,
    private readonly code: RowCode,
    private readonly options: TableClientsOptions,
  ) {
    this.sessions = Array.from({ length: options.clients }, () => new TransactionSession(context, cluster));
  }

  /** Writes the keys of the neighbouring tables. Call it before faults begin. */
  async writeNeighbours(): Promise<void> {
    const write = (): Promise<string> =>
      this.sessions[0]!.run({ what: 'write other tables', number: 0 }, async ({ transaction }) => {
        for (const { key, value } of neighbouringTables(ITEMS)) transaction.put(key, value);
      });
    while ((await write()) !== 'committed') continue;
  }

  async run(): Promise<void> {
    await Promise.all(this.sessions.map((session) => this.runClient(session)));
  }

  private async runClient(session: TransactionSession): Promise<void> {
    const { context, options } = this;
    const draws = new Draws(context, STATEMENTS, session.id);
    for (let number = 1; context.simulation.now < options.untilMs * MICROSECONDS_PER_MILLISECOND; number++) {
      const statements = Array.from({ length: draws.between(1, 3) }, () => drawStatement(draws));
      const crash = this.drawCrash(draws);
      const pauseMs = draws.below(20);
      if (!context.mayRun(session.id, number)) return;
      if (context.shouldRun(session.id, number)) {
        await context.untilDue(session.id, number);
        await this.transact(session, number, statements, crash);
      }
      await context.simulation.sleep(pauseMs);
    }
  }

  private drawCrash(draws: Draws): CrashPoint | undefined {
    const { crashOneOf } = this.options;
    const point = { atCall: draws.between(1, 12), isSent: draws.oneIn(2) };
    return crashOneOf !== undefined && draws.oneIn(crashOneOf) ? point : undefined;
  }

  private async transact(
    session: TransactionSession,
    number: number,
    statements: readonly Statement[],
    crash: CrashPoint | undefined,
  ): Promise<void> {
    const end = await session.run(
      { what: statements.map(({ kind, id }) => `${kind} item ${id}`).join(', '), number },
      async ({ transaction }) => {
        await this.checkTable(transaction);
        for (const statement of statements) await this.execute(transaction, statement);
      },
      crash,
    );
    if (end === 'aborted') this.context.cover('a transaction was aborted');
    if (end === 'crashed') this.context.cover('a client crashed during a transaction');
  }

  /** As in MySQL, the transaction continues if a statement finds a duplicate. */
  private async execute(transaction: SqlTransaction, { kind, id, row }: Statement): Promise<void> {
    const next = storedRow(this.code, ITEMS, ...row);
    const old = kind === 'insert' ? undefined : await this.find(transaction, id);
    if (kind !== 'insert' && old === undefined) return;
    const change: RowChange = { ...(old && { old }), ...(kind !== 'delete' && { next }) };
    const conflict = (await applyChange(this.code, transaction, ITEMS, change)) ?? undefined;
    if (conflict === undefined) return;
    this.context.cover('a statement found a duplicate');
    const other = await transaction.get(rowKey(ITEMS, conflict.handle));
    check(
      other !== undefined,
      'unique keys',
      () => `${describeChange(change)} found another row in its way. In the same snapshot, this row does not exist.`,
    );
  }

  private async find(transaction: SqlTransaction, id: bigint): Promise<StoredRow | undefined> {
    const { handle } = storedRow(this.code, ITEMS, id);
    const value = await transaction.get(rowKey(ITEMS, handle));
    return value && { handle, row: this.code.decodeRow(value) as Value[] };
  }

  /** Checks that the rows and the index entries agree within one snapshot. */
  private async checkTable(transaction: SqlTransaction): Promise<void> {
    const entries = await transaction.scan({ ...rangeOfPrefix(tablePrefix(ITEMS)), limit: 1_000 });
    const model = new TableModel(ITEMS, this.code);
    const prefix = rowPrefix(ITEMS);
    for (const { key, value } of entries) {
      if (!equalBytes(key.subarray(0, prefix.length), prefix)) continue;
      const next = { handle: handleOf(key), row: this.code.decodeRow(value) as Value[] };
      const [conflict] = model.conflictsOf({ next });
      check(
        conflict === undefined,
        'unique keys',
        () =>
          `Expected that no two rows of ${ITEMS.name} have the same code. Found, in one snapshot:\n` +
          `${describeRows([...model.rows, next])}`,
        alwaysUnsafe,
      );
      model.apply({ next });
    }
    const differences = compareKeys(this.code, model, entries);
    check(
      differences.length === 0,
      'rows and entries',
      () =>
        `A transaction read all keys of the table ${ITEMS.name}. The entries are not those of the rows:\n` +
        `${indented(differences.join('\n'))}\n` +
        `The rows:\n${describeRows(model.rows)}`,
      () => ({ unsafe: model.isDamaged(entries) }),
    );
  }

  /** Checks the table after all faults have ended. The read may have to wait for the locks of crashed clients. */
  async checkAtEnd(): Promise<void> {
    const read = (): Promise<string> =>
      this.sessions[0]!.run({ what: 'read the table', number: 1_000 }, async ({ transaction }) => {
        await this.checkTable(transaction);
        for (const { key, value } of neighbouringTables(ITEMS))
          checkBytes(
            await transaction.get(key),
            value,
            'rows and entries',
            `The key ${printKey(key)} of another table`,
            alwaysUnsafe,
          );
      });
    while ((await read()) !== 'committed') continue;
  }
}

function drawStatement(draws: Draws): Statement {
  const id = draws.oneOf(IDS);
  const kind = draws.oneOf(['insert', 'insert', 'update', 'update', 'delete'] as const);
  const nextId = kind === 'update' && draws.oneIn(4) ? draws.oneOf(IDS) : id;
  return { kind, id, row: [nextId, draws.oneOf(CODES), draws.oneOf(TAGS)].map(copyOfValue) };
}

function describeRows(rows: readonly StoredRow[]): string {
  return indented(rows.map(({ row }) => printRow(row)).join('\n') || 'none');
}
