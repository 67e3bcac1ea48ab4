/** One run: the random statements of a seed in an empty database, and the answers in a form that can be compared. */
import type { SqlClient } from '#sql/protocol/sql-client';
import { outputOf } from '#sql/testing/golden/run-script';
import type { Tag } from '#sql/testing/golden/script';

import { Random } from './random';
import { createTable, randomDefinition } from './random-definition';
import { randomQuery } from './random-query';
import { RandomSchema, type RandomStatement, hasForeignKey } from './random-schema';
import { fill, randomTransactionStatement, randomWrite } from './random-write';

const STATEMENTS_PER_SEED = 100;
const TABLES = 3;

/** A statement of the generator, or a query that reads a whole table after such a statement. */
export interface Step extends RandomStatement {
  readonly isProbe?: boolean;
}

/** The caller passes the answer to each step to `next`, because later statements depend on which ones have failed. */
export function* stepsOf(seed: number): Generator<Step, void, string> {
  const schema = new RandomSchema(new Random(seed));
  const filled = new Set<object>();
  for (let i = 0; i < STATEMENTS_PER_SEED; i++) {
    const empty = schema.tables.find((table) => !filled.has(table));
    if (empty !== undefined) filled.add(empty);
    const statement = empty === undefined ? nextStatement(schema) : fill(schema, empty);
    if (!isError(yield statement)) statement.apply?.();
    for (const name of changedBy(statement, schema))
      yield { sql: `SELECT * FROM ${name} ORDER BY id`, kind: 'query', isOrdered: true, isProbe: true };
  }
}

function nextStatement(schema: RandomSchema): RandomStatement {
  if (schema.tables.length < TABLES) return createTable(schema);
  const share = schema.random.below(100);
  if (share < 40) return randomQuery(schema);
  if (share < 78) return randomWrite(schema);
  return share < 90 ? randomTransactionStatement(schema) : randomDefinition(schema);
}

/** The tables that a statement can have changed, even if it has failed. */
function changedBy({ sql, table, joined = [] }: RandomStatement, { tables }: RandomSchema): string[] {
  const changed = tables.filter(
    (other) =>
      other === table ||
      joined.includes(other) ||
      sql.startsWith('ROLLBACK') ||
      (table !== undefined && hasForeignKey(other)),
  );
  return changed.map(({ name }) => name);
}

export function isError(answer: string): boolean {
  return answer.startsWith('error ');
}

/** Gives the connection an empty database. */
export async function reset(client: SqlClient, database: string, collation: string): Promise<void> {
  await client.query('ROLLBACK');
  await client.query(`SET NAMES utf8mb4 COLLATE ${collation}`);
  await client.query(`DROP DATABASE IF EXISTS ${database}`);
  await client.query(`CREATE DATABASE ${database} COLLATE ${collation}`);
  await client.query(`USE ${database}`);
}

/** The error's code, or the affected rows, or the names and types of the columns and the rows. */
export async function answerTo(client: SqlClient, { sql, kind, isOrdered }: RandomStatement): Promise<string> {
  const tags = new Set<Tag>(isOrdered ? ['types'] : ['types', 'sorted', 'id']);
  const answer = await outputOf(client, { sql: Buffer.from(sql), tags });
  // The affected rows of a definition depend on MariaDB's algorithm.
  if (kind === 'definition' && !isError(answer)) return 'ok';
  // If ALTER TABLE finds a duplicate in the parent of a foreign key, MariaDB reports that it cannot delete the row.
  if (answer === 'error 1834 (HY000)') return 'error 1062 (23000)';
  // One row can violate a check or be no date, and another one NOT NULL. SQL leaves open which error is reported.
  if (isError(answer) && /(MODIFY|CHANGE) .* NOT NULL/.test(sql))
    return answer.replace(/4025 \(23000\)|1292 \(22007\)/, '1265 (01000)');
  // A changed id can be a duplicate, and also violate a foreign key. SQL leaves open which error is reported.
  if (isError(answer)) return /(SET|UPDATE) id = /.test(sql) ? answer.replace(/1451|1761/, '1062') : answer;
  if (canUpsertNull(sql)) return answer.replace(/^ok \d+/, 'ok');
  return answer.replace(/^.*/, (types) => withoutStatedDifferences(types, sql));
}

/** MariaDB counts an upsert of NULL over NULL as one affected row if the column has a default, and else as none. */
function canUpsertNull(sql: string): boolean {
  return /KEY UPDATE \w+ = NULL$|, NULL\b.* KEY UPDATE \w+ = VALUES\(/.test(sql);
}

/**
 * JSON has MySQL's type, and MariaDB sends it as a text. A computed string has a fixed length, and MariaDB chooses
 * between VARCHAR and the TEXT types by a derived one. The numbers of some operations have
 * another width than in MariaDB.
 */
function withoutStatedDifferences(types: string, sql: string): string {
  const widened = /SIGNED\)| DIV |CEIL|FLOOR|\(-/.test(sql)
    ? types.replace(/\b(o\d): (LONG|NEWDECIMAL)\b/g, '$1: LONGLONG')
    : types;
  return widened.replaceAll(': JSON', ': BLOB').replace(/\b(o\d): \w*(STRING|BLOB)/g, '$1: string');
}
