/** Measures statements that read a whole table, on three stores and a SQL server. Each result is checked. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { freePorts } from '#server/supervisor/free-ports';
import { SqlClient } from '#sql/protocol/sql-client';
import { ROUNDS } from '#tools/bench/comparison';

import { SQL_CLUSTER_PORTS, SqlCluster } from './sql-cluster';

const LOADERS = 4;
const ROWS_PER_INSERT = 500;
const TEXT = 'v'.repeat(100);

/** The value of the column `k`. Its order differs from that of the ids. */
const kOf = (id: number): number => (id * 7_919) % 1_000_003;

export interface BulkWork {
  readonly title: string;
  readonly defaultRows: number;
  /** Runs the statement once, and returns its seconds. @throws Error if its result is wrong */
  measure(client: SqlClient, rows: number): Promise<number>;
}

export const COUNT_AND_SUM: BulkWork = {
  title: 'COUNT and SUM of',
  defaultRows: 1_000_000,
  measure: (client, rows) => checkTotals(client, 'SELECT COUNT(*), SUM(k) FROM t', rows),
};

export const CREATE_INDEX: BulkWork = {
  title: 'CREATE INDEX on',
  defaultRows: 100_000,
  async measure(client, rows) {
    const { seconds } = await timed(() => client.query('CREATE INDEX by_k ON t (k)'));
    await checkTotals(client, 'SELECT COUNT(*), SUM(k) FROM t WHERE k >= 0', rows);
    await client.query('DROP INDEX by_k ON t');
    return seconds;
  },
};

export interface BulkFigures {
  readonly loadSeconds: number;
  /** The time of the statement in each round. */
  readonly seconds: readonly number[];
}

/** One run. Its data is in a temporary directory, which `cleanUp` removes. */
export class BulkBench {
  private readonly directory = mkdtempSync(join(tmpdir(), 'typekv-bench-'));
  private readonly cluster = new SqlCluster(this.directory);

  async run(work: BulkWork, rows: number): Promise<BulkFigures> {
    const port = await this.cluster.start(await freePorts(SQL_CLUSTER_PORTS));
    const client = await SqlClient.connect(port);
    try {
      await client.query('CREATE TABLE t (id INT PRIMARY KEY, k INT NOT NULL, c VARCHAR(100) NOT NULL)');
      const loading = await timed(() => load(port, rows));
      const seconds: number[] = [];
      for (let round = 0; round < ROUNDS; round++) seconds.push(await work.measure(client, rows));
      return { loadSeconds: loading.seconds, seconds };
    } finally {
      client.close();
    }
  }

  /** Stops all processes and removes the data. It also aborts an unfinished run. */
  async cleanUp(): Promise<void> {
    await this.cluster.stop();
    rmSync(this.directory, { recursive: true, force: true });
  }
}

async function load(port: number, rows: number): Promise<void> {
  let next = 0;
  const insert = async (): Promise<void> => {
    const client = await SqlClient.connect(port);
    try {
      while (next < rows) {
        const ids = Array.from({ length: Math.min(ROWS_PER_INSERT, rows - next) }, () => next++);
        await client.query(`INSERT INTO t VALUES ${ids.map((id) => `(${id}, ${kOf(id)}, '${TEXT}')`).join(', ')}`);
      }
    } finally {
      client.close();
    }
  };
  await Promise.all(Array.from({ length: LOADERS }, insert));
}

/** Runs a query for the number of rows and the sum of `k`, and returns its seconds. */
async function checkTotals(client: SqlClient, sql: string, rows: number): Promise<number> {
  const { result, seconds } = await timed(() => client.query(sql));
  let sum = 0;
  for (let id = 0; id < rows; id++) sum += kOf(id);
  const [found, expected] = [result.rows[0]?.join(', '), `${rows}, ${sum}`];
  if (found !== expected) throw new Error(`${sql} returned ${found} instead of ${expected}`);
  return seconds;
}

async function timed<Result>(work: () => Promise<Result>): Promise<{ result: Result; seconds: number }> {
  const begun = performance.now();
  const result = await work();
  return { result, seconds: (performance.now() - begun) / 1_000 };
}
