/**
 * Writing statements that read other rows, for the tables `t (id, code, v)` and `u (id, v)`, and the view `w` of `t`.
 */
import * as fc from 'fast-check';

export const TABLES = [
  'CREATE TABLE t (id INT PRIMARY KEY, code INT UNIQUE, v INT)',
  'CREATE TABLE u (id INT PRIMARY KEY, v INT, KEY (v))',
  'CREATE VIEW w AS SELECT id, v FROM t',
];

export const FIRST_ROWS = [
  'DELETE FROM t',
  'DELETE FROM u',
  'INSERT INTO t VALUES (1, 10, 0), (2, 20, 1)',
  'INSERT INTO u VALUES (1, 1), (2, 0)',
];

const table = fc.constantFrom('t', 'u');
const source = fc.oneof(
  table,
  fc.constantFrom('w', '(SELECT id, v FROM u LIMIT 9)', '(SELECT id, v FROM t UNION ALL SELECT id, v FROM u)'),
);
/** Keys and ranges, with and without rows. */
const condition = fc.constantFrom('TRUE', 'id = 1', 'id = 3', 'id > 2', 'v = 0', 'v = 2', 'v >= 1');
const aggregate = fc.constantFrom('COUNT(*)', 'COALESCE(MAX(v), 0) + 1', 'COALESCE(MAX(id), 0)');
const found = fc.tuple(source, condition).map(([from, where]) => `FROM ${from} AS s WHERE ${where}`);
const query = fc.tuple(aggregate, found).map(([value, from]) => `SELECT ${value} AS n ${from}`);
const test = fc.oneof(
  found.map((from) => `NOT EXISTS (SELECT 1 ${from})`),
  found.map((from) => `v IN (SELECT v ${from})`),
  source.map((from) => `EXISTS (SELECT 1 FROM ${from} AS s WHERE s.id = {table}.id AND s.v <> {table}.v)`),
);

const form = fc.oneof(
  query.map((sql) => `INSERT IGNORE INTO {table} (id, v) SELECT {id}, n FROM (${sql}) AS d`),
  query.map((sql) => `REPLACE INTO {table} (id, v) WITH c AS (${sql}) SELECT {id}, n FROM c`),
  found.map((from) => `REPLACE INTO {table} (id, v) SELECT {id}, 2 FROM DUAL WHERE NOT EXISTS (SELECT 1 ${from})`),
  query.map((sql) => `REPLACE INTO {table} (id, v) VALUES ({id}, (${sql}))`),
  query.map((sql) => `INSERT IGNORE INTO {table} SET id = {id}, v = (${sql})`),
  query.map((sql) => `INSERT INTO {table} (id, v) VALUES ({id}, 2) ON DUPLICATE KEY UPDATE v = (${sql})`),
  query.map((sql) => `UPDATE {table} SET v = (${sql}) WHERE id = {id}`),
  test.map((where) => `UPDATE {table} SET v = v + 1 WHERE id = {id} AND ${where}`),
  test.map((where) => `DELETE FROM {table} WHERE ${where}`),
  table.map((from) => `UPDATE {table} AS x JOIN ${from} AS s ON s.id = 3 - x.id SET x.v = s.v + 2 WHERE x.id = {id}`),
  table.map((from) => `DELETE x FROM {table} AS x LEFT JOIN ${from} AS s ON s.v = x.v + 1 WHERE s.id IS NULL`),
);

export const readingWrite = fc
  .tuple(form, table, fc.integer({ min: 1, max: 4 }))
  .map(([sql, name, id]) => sql.replaceAll('{table}', name).replaceAll('{id}', String(id)));
