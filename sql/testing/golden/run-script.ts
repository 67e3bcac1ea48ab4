import { isUtf8 } from 'node:buffer';

import { SqlServerError, type ColumnDefinition, type RawSqlResponse, SqlClient } from '#sql/protocol/sql-client';

import { MARIADB } from './real-servers';
import type { Block, Statement, Tag } from './script';

/** The database in which each script begins. It is empty then. */
const DATABASE = 'golden';

/** The names of the column types of the protocol, by their numbers. */
const TYPE_NAMES: ReadonlyMap<number, string> = new Map([
  ...'DECIMAL TINY SHORT LONG FLOAT DOUBLE NULL TIMESTAMP LONGLONG INT24 DATE TIME DATETIME YEAR NEWDATE VARCHAR BIT'
    .split(' ')
    .entries(),
  ...'JSON NEWDECIMAL ENUM SET TINY_BLOB MEDIUM_BLOB LONG_BLOB BLOB VAR_STRING STRING'
    .split(' ')
    .map((name, i) => [245 + i, name] as const),
]);

const UNSIGNED_FLAG = 0x20;
const BINARY_CHARACTER_SET = 63;
/** The types from this number on are strings. */
const FIRST_STRING_TYPE = 247;

/** Runs a script on a server of this machine. @returns the output of each statement, by block */
export async function runScript(
  port: number,
  blocks: readonly Block[],
  collation = MARIADB.collation,
): Promise<string[][]> {
  const clients = new Map<string, SqlClient>();
  const clientOf = async ({ connection }: Statement): Promise<SqlClient> => {
    if (!clients.has(connection)) clients.set(connection, await connect(port, DATABASE, collation));
    return clients.get(connection)!;
  };
  const first = await connect(port, '', collation);
  try {
    await first.query(`DROP DATABASE IF EXISTS ${DATABASE}`);
    await first.query(`CREATE DATABASE ${DATABASE} COLLATE ${collation}`);
    const outputs: string[][] = [];
    for (const { statements } of blocks) {
      outputs.push([]);
      for (const statement of statements) outputs.at(-1)!.push(await outputOf(await clientOf(statement), statement));
    }
    return outputs;
  } finally {
    for (const client of [first, ...clients.values()]) client.close();
  }
}

async function connect(port: number, database: string, collation: string): Promise<SqlClient> {
  const client = await SqlClient.connect(port, { database });
  await client.query(`SET NAMES utf8mb4 COLLATE ${collation}`);
  return client;
}

/** Sends a statement, and prints its answer as the tags say. */
export async function outputOf(client: SqlClient, { sql, tags }: Pick<Statement, 'sql' | 'tags'>): Promise<string> {
  try {
    return printAnswer(await client.queryRaw(sql), tags);
  } catch (error) {
    if (!(error instanceof SqlServerError)) throw error;
    const hasMessage = tags.has('message') || tags.has('typekv');
    return `error ${error.code} (${error.sqlState})${hasMessage ? `: ${escaped(error.message)}` : ''}`;
  }
}

function printAnswer({ columns, rows, affectedRows, insertId }: RawSqlResponse, tags: ReadonlySet<Tag>): string {
  if (columns.length === 0) return `ok ${affectedRows}${tags.has('id') ? `, id ${insertId}` : ''}`;
  const lines = rows.map((row) => row.map(printValue).join(' | '));
  if (tags.has('sorted')) lines.sort();
  if (lines.length === 0) lines.push('(no rows)');
  return [...(tags.has('types') ? [columns.map(printColumn).join(' | ')] : []), ...lines].join('\n');
}

function printColumn({ name, type, flags, characterSet }: ColumnDefinition): string {
  const isString = type >= FIRST_STRING_TYPE;
  const isNumber = /^(TINY|SHORT|INT24|LONG|LONGLONG)$/.test(TYPE_NAMES.get(type)!);
  const isBinary = isString && characterSet === BINARY_CHARACTER_SET;
  const isUnsigned = isNumber && (flags & UNSIGNED_FLAG) !== 0;
  return `${escaped(name)}: ${TYPE_NAMES.get(type)}${isBinary ? ' binary' : ''}${isUnsigned ? ' unsigned' : ''}`;
}

/** Text is quoted where it could be mistaken for something else. Bytes that are no text are printed in hex. */
function printValue(value: Buffer | null): string {
  if (value === null) return 'NULL';
  const text = value.toString();
  if (!isUtf8(value) || /[^\P{Cc}\n\t]/u.test(text)) return `«${value.toString('hex')}»`;
  return /^$|^NULL$|^\s|\s$/.test(text) ? `'${escaped(text)}'` : escaped(text);
}

function escaped(text: string): string {
  return text.replaceAll('\n', '\\n').replaceAll('\t', '\\t');
}
