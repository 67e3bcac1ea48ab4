/** The tables of the SQL workload. Each has its own statements, and its own invariants. */
import type { Draws } from '#grader/parts/scenarios/draws';
import { equalValues } from '#harness/checkers/difference';
import type { Operation } from '#harness/checkers/linearizability/history';
import {
  type KeyValueInput,
  type KeyValueOutput,
  keyValueModel,
} from '#harness/checkers/linearizability/models/key-value';
import { check } from '#harness/scenario/check';
import { checkLinearizable } from '#harness/scenario/check-linearizable';
import type { ScenarioContext } from '#harness/scenario/context';
import type { TextRows } from '#harness/scenario/sql/sql-server';
import { alwaysUnsafe } from '#harness/verdict/cause';
import type { ClientOperation } from '#harness/verdict/verdict';
import { bytesOf } from '#kit/bytes';
import { quantity } from '#kit/quantity';

import type { SimulatedSqlClient } from './sql-client';

export interface SqlTable {
  /** The statements that create and fill the table. */
  readonly setup: readonly string[];
  /** Runs one random transaction. @param unique differs for each call */
  step(client: SimulatedSqlClient, draws: Draws, unique: string): Promise<unknown>;
  /** Reads the whole table and checks it. @returns whether the server has answered */
  audit(client: SimulatedSqlClient, draws: Draws): Promise<boolean>;
}

const DUPLICATE_ENTRY = 1062;

const NOTE_IDS = [1, 2, 3];

type NoteOperation = Operation<KeyValueInput, KeyValueOutput>;
type NoteAccess = Pick<NoteOperation, 'input' | 'output'>;

/**
 * Autocommit statements on single rows, which must be linearizable. Most writes append to a text, so a read shows every
 * update that was lost or applied twice.
 */
export class NoteRows implements SqlTable {
  readonly setup = ['CREATE TABLE notes (id INT PRIMARY KEY, body TEXT NOT NULL)'];
  private readonly history = new Map<NoteOperation, ClientOperation>();
  private positions = 0;

  step(client: SimulatedSqlClient, draws: Draws, unique: string): Promise<unknown> {
    const id = draws.oneOf(NOTE_IDS);
    const [key, text] = [bytesOf(`notes ${id}`), `${unique};`];
    const value = bytesOf(text);
    const appended = `body = CONCAT(body, '${text}')`;
    const write = (statement: string, input: KeyValueInput): Promise<boolean> =>
      // If the statement affected no row, record it as a read that found the row missing.
      this.record(client, draws, statement, input, (rows) => [
        rows[0]![0] === '0' ? read(id, []) : { input, output: {} },
      ]);
    const append = (): Promise<boolean> =>
      write(`UPDATE notes SET ${appended} WHERE id = ${id}`, { kind: 'append', key, value });
    const get = (): Promise<boolean> =>
      this.record(client, draws, `SELECT id, body FROM notes WHERE id = ${id}`, undefined, (rows) => [read(id, rows)]);
    return draws.oneOf([
      append,
      append,
      () =>
        write(`INSERT INTO notes VALUES (${id}, '${text}') ON DUPLICATE KEY UPDATE ${appended}`, {
          kind: 'append',
          key,
          value,
        }),
      () => write(`REPLACE INTO notes VALUES (${id}, '${text}')`, { kind: 'put', key, value }),
      () => write(`DELETE FROM notes WHERE id = ${id}`, { kind: 'delete', key }),
      get,
      get,
      get,
      () => this.audit(client, draws),
    ])();
  }

  audit(client: SimulatedSqlClient, draws: Draws): Promise<boolean> {
    const query = `SELECT id, body FROM notes WHERE id > 0 ORDER BY id ${draws.oneOf(['ASC', 'DESC'])}`;
    return this.record(client, draws, query, undefined, (rows) => NOTE_IDS.map((id) => read(id, rows)));
  }

  /**
   * Runs a statement, and records it in the history for the linearizability check.
   * @param write the write that the statement may have made, recorded if its outcome is unknown
   * @param done converts the statement's result into the operations to record
   */
  private async record(
    client: SimulatedSqlClient,
    draws: Draws,
    statement: string,
    write: KeyValueInput | undefined,
    done: (rows: TextRows) => readonly NoteAccess[],
  ): Promise<boolean> {
    const invokedAt = ++this.positions;
    const result = await client.run(draws, [statement]);
    const add = (access: NoteAccess, returnedAt: number): unknown =>
      this.history.set({ ...access, client: client.id, invokedAt, returnedAt }, client.lastOperation);
    if (result.kind === 'unknown' && write !== undefined) add({ input: write, output: undefined }, Infinity);
    if (result.kind !== 'answered') return false;
    const returnedAt = ++this.positions;
    for (const access of done(result.response[0]!)) add(access, returnedAt);
    return true;
  }

  checkLinearizable(): void {
    const { history } = this;
    checkLinearizable(keyValueModel, {
      operations: [...history.keys()],
      nameOf: (operation) => history.get(operation),
    });
  }
}

function read(id: number, rows: TextRows): NoteAccess {
  const body = rows.find((row) => row[0] === String(id))?.[1];
  return {
    input: { kind: 'get', key: bytesOf(`notes ${id}`) },
    output: { value: body === undefined ? null : bytesOf(body) },
  };
}

const ACCOUNT_IDS = [1, 2, 3, 4, 5, 6];
const FIRST_BALANCE = 100;

/**
 * Transfers between accounts. The total is constant, and each account counts its transfers. An index on the balances is
 * created and dropped meanwhile.
 */
export class Accounts implements SqlTable {
  readonly setup = [
    'CREATE TABLE accounts (id INT PRIMARY KEY, balance INT NOT NULL, transfers INT NOT NULL)',
    `INSERT INTO accounts VALUES ${ACCOUNT_IDS.map((id) => `(${id}, ${FIRST_BALANCE}, 0)`).join(', ')}`,
  ];
  /** Whether the last audit has read the index. */
  usedIndex = false;
  private acknowledged = 0;
  /** The transfers that were begun and not refused. */
  private possible = 0;

  constructor(private readonly context: ScenarioContext) {}

  step(client: SimulatedSqlClient, draws: Draws): Promise<unknown> {
    if (draws.oneIn(3)) return draws.oneIn(2) ? this.sum(client, draws) : this.audit(client, draws);
    return this.transfer(client, draws);
  }

  private async transfer(client: SimulatedSqlClient, draws: Draws): Promise<void> {
    const [from, to] = draws.some(ACCOUNT_IDS, 2);
    const amount = draws.between(1, 20);
    const update = (change: string, where: string): string =>
      `UPDATE accounts SET balance = balance + ${change}, transfers = transfers + 1 WHERE ${where}`;
    const both = `IF(id = ${from}, -${amount}, ${amount})`;
    this.possible++;
    const { kind } = await client.run(
      draws,
      draws.oneOf([
        ['BEGIN', update(`-${amount}`, `id = ${from}`), update(`${amount}`, `id = ${to}`), 'COMMIT'],
        [update(both, `id IN (${from}, ${to})`)],
        // `id + 0` prevents a lookup by primary key, so this statement scans the table.
        [update(both, `id + 0 IN (${from}, ${to})`)],
      ]),
    );
    if (kind === 'answered') this.acknowledged++;
    if (kind === 'refused') this.possible--;
  }

  /** Checks the totals with an aggregate query, which the SQL server pushes down unless its range is short. */
  private async sum(client: SimulatedSqlClient, draws: Draws): Promise<void> {
    const before = this.acknowledged;
    const where = draws.oneOf(['', ` WHERE id BETWEEN ${ACCOUNT_IDS[0]} AND ${ACCOUNT_IDS.at(-1)}`]);
    const result = await client.run(draws, [`SELECT COUNT(*), SUM(balance), SUM(transfers) FROM accounts${where}`]);
    if (result.kind === 'answered') this.checkSums(result.response[0]![0]!.map(Number), before);
  }

  /**
   * Checks the number of accounts, their total balance and their count of transfers.
   * @param before the number of transfers that were acknowledged before the query began
   */
  private checkSums([count, total, counted]: readonly number[], before: number): void {
    const expected = ACCOUNT_IDS.length * FIRST_BALANCE;
    check(
      count === ACCOUNT_IDS.length && total === expected,
      'total balance',
      () =>
        `Expected ${ACCOUNT_IDS.length} rows in accounts with a total of ${expected}, found ${count} with ${total}.`,
      alwaysUnsafe,
    );
    const transfers = counted! / 2;
    check(
      Number.isInteger(transfers) && transfers >= before && transfers <= this.possible,
      'lost updates',
      () =>
        `The table accounts has counted ${quantity(transfers, 'transfer')}. ` +
        `Expected at least the ${before} that were acknowledged ` +
        `before the query, and at most the ${this.possible} that were not refused.`,
      alwaysUnsafe,
    );
  }

  async audit(client: SimulatedSqlClient, draws: Draws): Promise<boolean> {
    const before = this.acknowledged;
    const byIndex = 'SELECT id, balance FROM accounts WHERE balance BETWEEN -1000000 AND 1000000';
    const result = await client.run(draws, [
      'BEGIN',
      'SELECT * FROM accounts',
      byIndex,
      `EXPLAIN ${byIndex}`,
      'COMMIT',
    ]);
    if (result.kind !== 'answered') return false;
    const [, rows = [], entries = [], plan = []] = result.response;
    const sumOf = (column: number): number => rows.reduce((sum, row) => sum + Number(row[column]), 0);
    this.checkSums([rows.length, sumOf(1), sumOf(2)], before);
    checkIndex('accounts', rows, entries);
    this.usedIndex = plan.join().includes('by_balance');
    if (this.usedIndex) this.context.cover('a new index was compared with its table');
    return true;
  }
}

const USER_IDS = [1, 2, 3, 4];
const NAMES = ['ann', 'bob', 'eve'];

/**
 * A table with a unique index on `name`. There are more row ids than names, so writes often compete for the same index
 * entry.
 */
export class Users implements SqlTable {
  readonly setup = [
    'CREATE TABLE users (id INT PRIMARY KEY, name VARCHAR(8) NOT NULL, writer TEXT, UNIQUE KEY by_name (name))',
  ];

  step(client: SimulatedSqlClient, draws: Draws, unique: string): Promise<unknown> {
    if (draws.oneIn(4)) return this.audit(client, draws);
    const [id, name] = [draws.oneOf(USER_IDS), draws.oneOf(NAMES)];
    const write = draws.oneOf([
      `INSERT INTO users VALUES (${id}, '${name}', '${unique}')`,
      `REPLACE INTO users VALUES (${id}, '${name}', '${unique}')`,
      `UPDATE users SET name = '${name}', writer = '${unique}' WHERE id = ${id}`,
      `DELETE FROM users WHERE name = '${name}'`,
    ]);
    return client.run(draws, draws.oneIn(3) ? ['BEGIN', write, 'COMMIT'] : [write], { refusals: [DUPLICATE_ENTRY] });
  }

  async audit(client: SimulatedSqlClient, draws: Draws): Promise<boolean> {
    const byIndex = "SELECT id, name FROM users WHERE name BETWEEN 'a' AND 'z'";
    const result = await client.run(draws, ['BEGIN', 'SELECT * FROM users', byIndex, 'COMMIT']);
    if (result.kind !== 'answered') return false;
    const [, rows = [], entries = []] = result.response;
    check(
      new Set(rows.map(([, name]) => name)).size === rows.length,
      'unique indexes',
      () => `Expected a different name in each row of users, found ${printRows(rows)}.`,
      alwaysUnsafe,
    );
    checkIndex('users', rows, entries);
    return true;
  }
}

/** @param entries the first two columns of the rows, read from an index in the same transaction */
function checkIndex(table: string, rows: TextRows, entries: TextRows): void {
  const expected = rows.map((row) => row.slice(0, 2));
  const sorted = (all: TextRows): string[] => all.map((row) => JSON.stringify(row)).sort();
  check(
    equalValues(sorted(entries), sorted(expected)),
    entries.length > rows.length ? 'entries without rows' : 'rows without entries',
    () => `Expected the rows of ${table} in its index: ${printRows(expected)}. Found ${printRows(entries)}.`,
    alwaysUnsafe,
  );
}

function printRows(rows: TextRows): string {
  const texts = rows.map((row) => `(${row.join(', ')})`);
  return texts.sort().join(' ') || 'no rows';
}
