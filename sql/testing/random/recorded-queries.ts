import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { decodeText } from '#kit/decode-text';
import { AnswerError, SqlClient } from '#sql/protocol/sql-client';

import { Random } from './random';
import { randomQuery } from './random-query';
import { type RandomTable, randomTable } from './random-tables';

/** The answers of MariaDB to random queries, so that a test needs no MariaDB. */
const FILE = join(__dirname, 'recorded-queries.json');

export interface RecordedSeed {
  readonly seed: number;
  readonly queries: readonly RecordedQuery[];
}

export interface RecordedQuery {
  readonly sql: string;
  readonly rows?: readonly (readonly (string | null)[])[];
  /** MariaDB's error code, if the query failed. */
  readonly error?: number;
}

/**
 * Generates the random tables for a seed. Also returns the random generator, from which the caller then draws the
 * queries.
 */
export function randomTables(seed: number): { readonly random: Random; readonly tables: readonly RandomTable[] } {
  const random = new Random(seed);
  return { random, tables: ['ra', 'rb', 'rc'].map((name) => randomTable(random, name)) };
}

export function readRecorded(): readonly RecordedSeed[] {
  return JSON.parse(decodeText(readFileSync(FILE))) as readonly RecordedSeed[];
}

const SEEDS = 8;
const QUERIES_PER_SEED = 50;

/**
 * Runs the random queries on MariaDB, and writes its answers to `recorded-queries.json`. See `compare-with-mariadb.ts`
 * for how to start MariaDB.
 */
export async function record(port: number): Promise<void> {
  const client = await SqlClient.connect(port, { database: 'test' });
  await client.query('SET NAMES utf8mb4 COLLATE utf8mb4_nopad_bin');
  const recorded: RecordedSeed[] = [];
  for (let seed = 1; seed <= SEEDS; seed++) {
    const { random, tables } = randomTables(seed);
    for (const sql of tables.flatMap(({ statements }) => statements)) await client.query(sql);
    const queries: RecordedQuery[] = [];
    while (queries.length < QUERIES_PER_SEED) queries.push(await answerTo(client, randomQuery(random, tables)));
    recorded.push({ seed, queries: queries.filter(({ rows = [] }) => rows.length <= 30) });
  }
  client.close();
  const seeds = recorded.map(({ seed, queries }) => {
    const lines = queries.map((query) => JSON.stringify(query));
    return `{"seed":${seed},"queries":[\n${lines.join(',\n')}\n]}`;
  });
  writeFileSync(FILE, `[\n${seeds.join(',\n')}\n]\n`);
}

async function answerTo(client: SqlClient, sql: string): Promise<RecordedQuery> {
  try {
    return { sql, rows: (await client.query(sql)).rows };
  } catch (error) {
    if (error instanceof AnswerError) return { sql, error: error.code };
    throw error;
  }
}

if (require.main === module) void record(Number(process.argv[2]));
