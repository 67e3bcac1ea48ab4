import { securityOf } from '#server/directory/network-record';
import { findLocalToken } from '#server/directory/local-token';
import { SqlServerError, SqlClient } from '#sql/protocol/sql-client';
import { outcomeUnknown } from '#sql/session/error-for-client';

import type { Findings } from './findings';
import { type Commands, until } from './machines/commands';
import type { Observe } from './pause-check';

const ACCOUNTS = 16;
const FIRST_BALANCE = 100;

type Outcome = 'in flight' | 'committed' | 'conflict' | 'unavailable' | 'unknown';

export interface SqlServerOptions {
  readonly commands: Commands;
  readonly directory: string;
  readonly port: number;
  readonly solution: string;
  /** The port of the run's network. Default: the server connects to the stores directly. */
  readonly networkPort?: number;
  readonly allowOtherUsers?: boolean;
}

/** How a client logs in to a SQL server on loopback. */
export interface SqlLogin {
  readonly port: number;
  /** The cluster's token, if it has one. */
  readonly password?: string | undefined;
}

/** Starts `typekv sql`. Completes when it accepts connections. */
export async function startSqlServer(options: SqlServerOptions): Promise<SqlLogin> {
  const { commands, directory, port, solution, networkPort } = options;
  const words = ['sql', '--directory', directory, '--port', port, '--solution', solution];
  if (options.allowOtherUsers === true) words.push('--allow-other-users');
  const network = networkPort === undefined ? undefined : { client: 'sql', networkPort };
  const server = commands.start('the SQL server', words, { network });
  await until('the SQL server does not start', () => {
    server.requireRunning();
    return server.lines.some((line) => line.includes('serves SQL'));
  });
  return { port, password: securityOf({ localTokenFile: findLocalToken(directory) })?.token };
}

/** The tables, as one transaction has read them. */
export interface SqlTables {
  /** The id and the balance of each account, from the table. */
  readonly accounts: readonly (readonly number[])[];
  /** The same, from the index. */
  readonly indexed: readonly (readonly number[])[];
  /** The id, the source, the target and the amount of each transfer. Missing if they were not read. */
  readonly transfers?: readonly (readonly number[])[];
}

/**
 * SQL clients that transfer money between accounts, and record each transfer in a second table. The sum stays the
 * same, the index agrees with the table, and the balances follow from the recorded transfers.
 */
export class SqlTransfers {
  /** The outcome of each transfer, by its id. */
  readonly outcomes = new Map<number, Outcome>();
  private readonly connections = new Map<number, Promise<SqlClient>>();

  constructor(
    private readonly login: SqlLogin,
    private readonly random: () => number,
    private readonly findings: Findings,
    private readonly observe: Observe,
  ) {}

  /** The ids of the transfers that were acknowledged so far. */
  acknowledged(): number[] {
    return [...this.outcomes].filter(([, outcome]) => outcome === 'committed').map(([id]) => id);
  }

  /** Creates the tables and the accounts. It can be repeated. @returns whether they exist */
  async open(): Promise<boolean> {
    const rows = Array.from({ length: ACCOUNTS }, (_, id) => `(${id}, ${FIRST_BALANCE})`);
    const outcome = await attempt(await this.connection(0), async (sql) => {
      await sql.query(
        'CREATE TABLE IF NOT EXISTS accounts (id INT PRIMARY KEY, balance INT, KEY by_balance (balance))',
      );
      await sql.query('CREATE TABLE IF NOT EXISTS transfers (id INT PRIMARY KEY, source INT, target INT, amount INT)');
      await sql.query(`REPLACE INTO accounts VALUES ${rows.join(', ')}`);
    });
    return outcome === 'committed';
  }

  async transfer(client: number): Promise<void> {
    const source = Math.floor(this.random() * ACCOUNTS);
    const target = (source + 1 + Math.floor(this.random() * (ACCOUNTS - 1))) % ACCOUNTS;
    const amount = 1 + Math.floor(this.random() * 10);
    const id = this.outcomes.size + 1;
    this.outcomes.set(id, 'in flight');
    const outcome = await this.run(client, async (sql) => {
      await sql.query('BEGIN');
      await sql.query(`UPDATE accounts SET balance = balance - ${amount} WHERE id = ${source}`);
      await sql.query(`UPDATE accounts SET balance = balance + ${amount} WHERE id = ${target}`);
      await sql.query(`INSERT INTO transfers VALUES (${id}, ${source}, ${target}, ${amount})`);
      await sql.query('COMMIT');
    });
    this.outcomes.set(id, outcome);
  }

  /** Checks the sum and the index. */
  async audit(client: number): Promise<void> {
    await this.run(client, async (sql) => this.compare('SQL', await readTables(sql, false), []));
  }

  /**
   * Checks both tables completely.
   * @param expected the transfers that the tables must have
   * @returns whether they could be read
   */
  async checkAll(
    name = 'SQL',
    login = this.login,
    expected: readonly number[] = this.acknowledged(),
  ): Promise<boolean> {
    const connection = await connectTo(login);
    const outcome = await attempt(connection, async (sql) => this.compare(name, await readTables(sql, true), expected));
    connection.close();
    return outcome === 'committed';
  }

  compare(name: string, { accounts, indexed, transfers }: SqlTables, expected: readonly number[]): void {
    const found = (problem: string): void => this.findings.add(`${name}: ${problem}`);
    const sum = accounts.reduce((total, [, balance]) => total + balance!, 0);
    if (sum !== ACCOUNTS * FIRST_BALANCE) found(`the accounts have the sum ${sum}, not ${ACCOUNTS * FIRST_BALANCE}`);
    if (formatBalances(accounts) !== formatBalances(indexed))
      found(`the table has the accounts ${formatBalances(accounts)}, and its index has ${formatBalances(indexed)}`);
    if (transfers === undefined) return;
    const balances = Array.from({ length: ACCOUNTS }, (_, id): [number, number] => [id, FIRST_BALANCE]);
    for (const [id, source, target, amount] of transfers) {
      balances[source!]![1] -= amount!;
      balances[target!]![1] += amount!;
      const outcome = this.outcomes.get(id!);
      if (outcome === 'conflict' || outcome === 'unavailable') found(`transfer ${id} was refused, and was applied`);
    }
    const ids = new Set(transfers.map(([id]) => id));
    for (const id of expected) if (!ids.has(id)) found(`transfer ${id} was acknowledged, and is lost`);
    if (formatBalances(balances) !== formatBalances(accounts))
      found(`the accounts are ${formatBalances(accounts)}, and the transfers lead to ${formatBalances(balances)}`);
  }

  private async run(client: number, body: (sql: SqlClient) => Promise<void>): Promise<Outcome> {
    const connection = await this.connection(client);
    return this.observe(
      () => attempt(connection, body),
      (outcome) => (outcome === 'unavailable' || outcome === 'unknown' ? `SQL transaction: ${outcome}` : undefined),
    );
  }

  private connection(client: number): Promise<SqlClient> {
    if (!this.connections.has(client)) this.connections.set(client, connectTo(this.login));
    return this.connections.get(client)!;
  }
}

function connectTo({ port, password }: SqlLogin): Promise<SqlClient> {
  return SqlClient.connect(port, { database: 'test', password });
}

async function attempt(sql: SqlClient, body: (sql: SqlClient) => Promise<void>): Promise<Outcome> {
  try {
    await body(sql);
    return 'committed';
  } catch (error) {
    const outcome = error instanceof SqlServerError ? outcomeOf(error) : undefined;
    if (outcome === undefined) throw error;
    await sql.query('ROLLBACK');
    return outcome;
  }
}

/** Classifies the errors that a client must expect. Any other error is a finding. */
function outcomeOf({ code, message }: SqlServerError): Outcome | undefined {
  if (code === 1213) return 'conflict';
  if (code === 1205) return 'unavailable';
  // The code of an unknown outcome is also that of internal errors.
  return message === outcomeUnknown().message ? 'unknown' : undefined;
}

async function readTables(sql: SqlClient, readsTransfers: boolean): Promise<SqlTables> {
  const numbers = async (query: string): Promise<number[][]> =>
    (await sql.query(query)).rows.map((row) => row.map(Number));
  await sql.query('BEGIN');
  const tables = {
    accounts: await numbers('SELECT id, balance FROM accounts WHERE id >= 0'),
    // The condition makes the planner read the index.
    indexed: await numbers('SELECT id, balance FROM accounts WHERE balance > -2000000000'),
    ...(readsTransfers && { transfers: await numbers('SELECT id, source, target, amount FROM transfers') }),
  };
  await sql.query('COMMIT');
  return tables;
}

function formatBalances(accounts: SqlTables['accounts']): string {
  const sorted = [...accounts].sort(([left], [right]) => left! - right!);
  return sorted.map(([id, balance]) => `${id}=${balance}`).join(' ');
}
