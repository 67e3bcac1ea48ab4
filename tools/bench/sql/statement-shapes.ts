/**
 * Finds statements whose time grows faster than their size. Parsing and planning delay all connections of a server, so
 * they must be linear. Each shape runs with the sizes n and 10 n on a new node in this process.
 */
import { TransactionClient } from '#cluster/client/transactions/transaction-client';
import type { ModuleScope } from '#harness/simulation/code-source';
import { EMPTY_BYTES } from '#kit/bytes';
import { ProcessRuntime } from '#server/system/process-runtime';
import { memoryOptions } from '#sql/memory/memory-options';

import { referenceCode } from '../reference-code';

/** The statements of one size. Only the last one is timed. */
type Shape = (n: number) => readonly string[];

export interface ShapeGrowth {
  readonly name: string;
  /** The processor time for the sizes `SHAPE_SIZE` and ten times as much. */
  readonly smallMs: number;
  readonly largeMs: number;
  /** The error for the larger size, if it was refused. */
  readonly refusal: string | undefined;
}

export const SHAPE_SIZE = 400;

/** Repeats a text, with its number in the place of each `#`. */
function list(n: number, text: string, separator = ', '): string {
  return Array.from({ length: n }, (_, i) => text.replaceAll('#', String(i))).join(separator);
}

const wide = (n: number): string => `CREATE TABLE w (${list(n, 'c# INT')})`;
const aliases = (n: number): string => `SELECT ${list(n, 'a + # x#')} FROM t`;
const FULL_GROUP_BY = "SET sql_mode = 'ONLY_FULL_GROUP_BY'";

const SHAPES: Readonly<Record<string, Shape>> = {
  'aliases in ORDER BY': (n) => [`${aliases(n)} ORDER BY ${list(n, 'x#')}`],
  'aliases in GROUP BY': (n) => [FULL_GROUP_BY, `${aliases(n)} GROUP BY ${list(n, 'x#')}`],
  'aliases in HAVING': (n) => [`${aliases(n)} HAVING ${list(n, 'x#', ' OR ')}`],
  'columns in HAVING': (n) => [wide(n), `SELECT 1 FROM w GROUP BY ${list(n, 'c#')} HAVING ${list(n, 'c#', ' OR ')}`],
  'a chain of equalities': (n) => {
    const chain = Array.from({ length: n - 1 }, (_, i) => `c${i} = c${i + 1}`).join(' AND ');
    return [wide(n), FULL_GROUP_BY, `SELECT c0 FROM w WHERE ${chain} GROUP BY c${n - 1}`];
  },
  aggregates: (n) => [`SELECT ${list(n, 'SUM(a + #)')} FROM t`],
  windows: (n) => [`SELECT ${list(n / 8, 'RANK() OVER (ORDER BY a + #)')} FROM t`],
  subqueries: (n) => [`SELECT ${list(n, '(SELECT a + #)')} FROM t`],
  'columns of a derived table': (n) => [
    `SELECT ${list(n, 'x#')} FROM (${aliases(n)}) d WHERE ${list(n, 'x#', ' AND ')}`,
  ],
  USING: (n) => [wide(n), `SELECT * FROM w JOIN w v USING (${list(n, 'c#')})`],
  'conditions of a join': (n) => [`SELECT 1 FROM t JOIN t u ON ${list(n, 't.a + # = u.a + #', ' AND ')}`],
  'operands of UNION': (n) => [list(n, 'SELECT #', ' UNION ')],
  'ORDER BY of UNION': (n) => [`${aliases(n)} UNION ${aliases(n)} ORDER BY ${list(n, 'x#')}`],
  'nested aggregates': (n) => [`SELECT ${'(SELECT (SELECT SUM('.repeat(n / 200)}1${')))'.repeat(n / 200)}`],
  'uses of a large alias': (n) => [`SELECT CONCAT(${list(n, 's')}) x FROM t HAVING ${list(n, "x = ''", ' OR ')}`],
  'tables of DROP TABLE': (n) => [`DROP TABLE IF EXISTS ${list(n, 't#')}`],
  'assignments of an upsert': (n) => [
    wide(n),
    `INSERT INTO w () VALUES () ON DUPLICATE KEY UPDATE ${list(n, 'c# = c#')}`,
  ],
  'uses of a renamed column': (n) => [
    `ALTER TABLE t ADD CHECK (a IN (1, ${list(n / 4, 'a')}))`,
    'ALTER TABLE t RENAME COLUMN a TO b',
  ],
  'values of a large ENUM': (n) => [
    `CREATE TABLE w (a ENUM(${list(n, "'m#'")}))`,
    `INSERT INTO w VALUES ${list(n, "('m#')")}`,
  ],
  'properties in REGEXP': (n) => [`SELECT 'a' REGEXP '${list(n / 8, '[\\\\pL#]?', '')}b'`],
  'alternatives in REGEXP': (n) => [`SELECT 'a' REGEXP '${list(n / 2, '#', '|')}'`],
  CASE: (n) => [`SELECT CASE a ${list(n, "WHEN # THEN 'x#'", ' ')} END FROM t`],
  IN: (n) => [`SELECT * FROM t WHERE id IN (${list(n, '#')}) AND s IN (${list(n, "'#'")})`],
  'IN with long rows': (n) => [`SELECT * FROM t WHERE (${list(n, 'a')}) IN ((${list(n, '#')}), (${list(n, '1')}))`],
  AND: (n) => [`SELECT * FROM t WHERE ${list(n, 'id > -# AND a IN (1, #)', ' AND ')}`],
  OR: (n) => [`SELECT * FROM t WHERE ${list(n, 'id = #', ' OR ')}`],
  CONCAT: (n) => [`SELECT CONCAT(${list(n, 's')}) FROM t`],
  'user variables': (n) => [`SET ${list(n, '@v# = # + 1')}`],
  'assignments to variables': (n) => [`SELECT ${list(n / 20, '@v# := COALESCE(@v#, 0) + a')} FROM t`],
  'columns of INSERT': (n) => [wide(n), `INSERT INTO w (${list(n, 'c#')}) VALUES (${list(n, '#')})`],
  'assignments of UPDATE': (n) => [wide(n), 'INSERT INTO w () VALUES ()', `UPDATE w SET ${list(n, 'c# = #')}`],
  'columns of CREATE TABLE': (n) => [wide(n)],
  'indexes of CREATE TABLE': (n) => [`CREATE TABLE w (a INT, ${list(n / 2, 'KEY (a)')})`],
  'checks of CREATE TABLE': (n) => [`CREATE TABLE w (a INT, ${list(n / 2, 'CHECK (a > #)')})`],
  'foreign keys of CREATE TABLE': (n) => [
    `CREATE TABLE w (a INT, ${list(n / 2, 'FOREIGN KEY (a) REFERENCES t (id)')})`,
  ],
  'members of ENUM': (n) => [`CREATE TABLE w (a ENUM(${list(n, "'m#'")}))`],
  'changes of ALTER TABLE': (n) => [`ALTER TABLE t ${list(n / 2, 'ADD c# INT')}`],
  'columns of a view': (n) => [`CREATE VIEW v AS ${aliases(n)}`],
  'repetitions in REGEXP': (n) => [`SELECT 'a' REGEXP REPEAT('a{1000}', ${n / 4})`],
  'classes in REGEXP': (n) => [`SELECT 'a' REGEXP REPEAT('[\\\\pL\\\\pN]', ${n / 4})`],
  'ranges in REGEXP': (n) => [`SELECT 'a' REGEXP REPEAT('[b-\u{1e900}]', ${n / 4})`],
  'named groups in REGEXP': (n) => [`SELECT 'a' REGEXP '${list(n, '(?<g#>a)\\\\k<g#>', '')}'`],
  'wildcards in LIKE': (n) => [`SELECT s LIKE REPEAT('%a_', ${5 * n}) FROM t`],
  'spaces in a date': (n) => [`SELECT CAST(CONCAT('2020-01-01', SPACE(${10 * n}), 'x') AS DATE)`],
  'spaces in JSON paths': (n) => [`SELECT JSON_EXTRACT('1', CONCAT('$[', SPACE(${n / 5}), 'x'))`],
  'zeros in a JSON number': (n) => [`SELECT JSON_EXTRACT(CONCAT('1', REPEAT('0', ${10 * n})), '$') = 1 + a FROM t`],
};

const TABLE = ['CREATE TABLE t (id INT PRIMARY KEY, a INT, s TEXT, KEY (a))', "INSERT INTO t VALUES (1, 1, 'a')"];

export async function* shapeGrowths(): AsyncGenerator<ShapeGrowth> {
  const code = referenceCode().instance({ forbidden: () => undefined, output: () => undefined });
  for (const [name, shape] of Object.entries(SHAPES)) {
    // The first run lets V8 compile the code.
    await timed(code, shape(SHAPE_SIZE));
    const [small, large] = [await timed(code, shape(SHAPE_SIZE)), await timed(code, shape(10 * SHAPE_SIZE))];
    yield { name, smallMs: small.ms, largeMs: large.ms, refusal: large.refusal };
  }
}

async function timed(
  code: ModuleScope,
  statements: readonly string[],
): Promise<{ readonly ms: number; readonly refusal: string | undefined }> {
  const run = await openSession(code);
  for (const sql of [...TABLE, ...statements.slice(0, -1)]) await run(sql);
  const start = process.cpuUsage();
  const refusal = await run(statements.at(-1)!).catch((error: Error) => error.message);
  const { user, system } = process.cpuUsage(start);
  return { ms: (user + system) / 1_000, refusal };
}

/** @returns a function that runs a statement on a new node, and reads its rows */
async function openSession({ load }: ModuleScope): Promise<(sql: string) => Promise<undefined>> {
  const runtime = new ProcessRuntime((error) => {
    throw error;
  });
  const { transactionCalls } = load('#cluster/transactions/transaction-service');
  const { sqlCoprocessor } = load('#sql/coprocessor/coprocessor');
  const { SqlNode } = load('#sql/sql-node');
  const client = new TransactionClient(
    await memoryOptions(transactionCalls, runtime, Date.now, sqlCoprocessor(EMPTY_BYTES)),
  );
  const node = new SqlNode({ client, runtime, now: Date.now, log: () => undefined });
  const session = node.session();
  return async (sql) => {
    const result = await session.execute(node.parse(sql));
    if (result.kind === 'rows') for await (const _ of result.rows);
  };
}
