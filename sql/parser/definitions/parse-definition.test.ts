/**
 * Shows that the parser of definitions drops no token silently. We remove each token of a statement in turn, and
 * replace it with another one. The result must be an error or another tree. The only exceptions are in brackets: ‹a
 * clause of `ignored.ts`›, and «words that only spell out what holds without them». The last test makes sure that the
 * statements have every keyword that the parser accepts.
 */
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';

import { IGNORED } from '../ignored';
import { parse } from '../parse';
import { TokenStream } from '../token-stream';

const STATEMENTS = `
CREATE TABLE IF NOT EXISTS d.t (a INT(5) UNSIGNED AUTO_INCREMENT «PRIMARY» KEY COMMENT 'c')
CREATE TABLE t (a INT NOT NULL, b BOOL «SIGNED» «NULL» «VISIBLE»)
CREATE TABLE t (a SERIAL, b INT SERIAL DEFAULT VALUE, c BOOLEAN UNIQUE «KEY», d DECIMAL(5, 2) DEFAULT -1, e BIT(3))
CREATE TABLE t (a CHAR(3) BINARY CHARACTER SET latin1, b TEXT COLLATE utf8mb4_bin, c ENUM('x', 'y') CHARSET ascii)
CREATE TABLE t (a TIMESTAMP(3) DEFAULT CURRENT_TIMESTAMP(3) ON UPDATE NOW(«3»), b NCHAR(2), c TEXT CHAR SET latin1)
CREATE TABLE t (a INT CONSTRAINT f REFERENCES p (x) «MATCH SIMPLE» ON DELETE SET NULL ON UPDATE NO ACTION)
CREATE TABLE t (a INT CHECK (a > 0) «ENFORCED»)
CREATE TABLE t (a INT, «CONSTRAINT k» PRIMARY KEY ‹USING BTREE› (a ‹DESC›))
CREATE TABLE t (a INT, UNIQUE «KEY» u (a(3)) COMMENT 'c' «VISIBLE», INDEX i (a) ‹INVISIBLE›, KEY (a) ‹IGNORED›)
CREATE TABLE t (a INT, CONSTRAINT f FOREIGN KEY (a) REFERENCES p (x) ON UPDATE CASCADE, CONSTRAINT c CHECK (a))
CREATE TABLE t (a INT) ‹ENGINE = InnoDB› «,» AUTO_INCREMENT «=» 5 «DEFAULT» CHARSET «=» latin1 COMMENT 'c'
CREATE TABLE t LIKE u
CREATE UNIQUE INDEX IF NOT EXISTS i ‹USING HASH› ON t (a, b) ALGORITHM «=» INPLACE LOCK «=» NONE
ALTER TABLE t DROP a, FORCE
CREATE DATABASE IF NOT EXISTS d «DEFAULT» COLLATE latin1_bin «DEFAULT ENCRYPTION = 'N'»
CREATE OR REPLACE ‹ALGORITHM = MERGE› ‹DEFINER = 'u'@'h'› ‹SQL SECURITY INVOKER› VIEW v (a) AS SELECT 1
CREATE ‹DEFINER = CURRENT_USER()› VIEW IF NOT EXISTS v AS SELECT 1
ALTER VIEW v AS SELECT 1
ALTER SCHEMA d CHARACTER SET latin1
ALTER TABLE t ADD «COLUMN» IF NOT EXISTS a INT UNIQUE REFERENCES p (x) CHECK (a) AFTER b, ADD (c INT, KEY (c))
ALTER TABLE t MODIFY «COLUMN» IF EXISTS a INT UNIQUE REFERENCES p (x) CHECK (a) FIRST, CHANGE b c INT KEY AFTER a
ALTER TABLE t ADD PRIMARY KEY (a), ADD INDEX IF NOT EXISTS i (a), ADD CONSTRAINT IF NOT EXISTS c CHECK (a)
ALTER TABLE t ADD FOREIGN KEY IF NOT EXISTS f (a) REFERENCES p (x), DROP FOREIGN KEY IF EXISTS g, DROP PRIMARY KEY
ALTER TABLE t DROP «COLUMN» IF EXISTS a ‹CASCADE›, DROP KEY i, DROP CONSTRAINT IF EXISTS c, DROP CHECK d
ALTER TABLE t ALTER «COLUMN» a SET DEFAULT 5, ALTER b DROP DEFAULT, RENAME COLUMN c TO d, RENAME INDEX i TO j
ALTER TABLE t RENAME «AS» u, CONVERT TO CHARSET latin1, COMMENT 'c' AUTO_INCREMENT 5 «,» COLLATE ascii_bin
ALTER TABLE t ‹DISABLE KEYS›
RENAME TABLE a TO b, c TO d.e
TRUNCATE «TABLE» t
DROP TABLES IF EXISTS a, b ‹RESTRICT›
DROP VIEW IF EXISTS a, b
DROP INDEX IF EXISTS i ON t
DROP DATABASE IF EXISTS d
`
  .trim()
  .split('\n');

function treeOf(sql: string): unknown {
  try {
    return parse(sql).node;
  } catch {
    return undefined;
  }
}

const OTHER_TOKENS: Readonly<Record<string, string>> = { number: '1234', text: "'other'" };

test.each(STATEMENTS)('each token has an effect in: %s', (marked) => {
  const sql = marked.replace(/[‹›«»]/g, ' ');
  const tree = parse(sql).node;
  const dropped: string[] = [];
  for (const tokens = new TokenStream(sql); !tokens.isAtEnd;) {
    const { at, end, kind, text } = tokens.take();
    if (/[‹«][^›»]*$/.test(marked.slice(0, at))) continue;
    for (const other of ['', OTHER_TOKENS[kind] ?? 'other'])
      if (isDeepStrictEqual(treeOf(`${sql.slice(0, at)} ${other} ${sql.slice(end)}`), tree)) dropped.push(text);
  }
  expect(dropped).toEqual([]);
});

test('each ignored clause is in the list', () => {
  const listed: readonly string[] = Object.values(IGNORED).flatMap(({ clauses }) => clauses);
  const clauses = STATEMENTS.join().match(/(?<=‹)[^›]*/g)!;
  expect(clauses.filter((clause) => !listed.some((start) => clause.startsWith(start)))).toEqual([]);
});

const REFUSALS = [
  ['CREATE PROCEDURE p() l: BEGIN SELECT 1; END', 'CREATE PROCEDURE: it has no stored programs'],
  ['CREATE DEFINER = `a`@`%` FUNCTION f() RETURNS INT RETURN 1', 'CREATE FUNCTION: it has no stored programs'],
  ['/*!50003 CREATE*/ /*!50017 DEFINER=a@b*/ /*!50003 TRIGGER t AFTER INSERT */', 'CREATE TRIGGER: it has no triggers'],
  ['ALTER EVENT e DISABLE', 'ALTER EVENT: it has no events'],
  ['DROP PROCEDURE p', 'DROP PROCEDURE'],
  ['CALL p()', 'CALL: it has no stored programs'],
  ['CREATE USER u', 'CREATE USER: it has no users and rights'],
  ['CREATE FULLTEXT INDEX i ON t (a)', 'FULLTEXT'],
  ['CREATE TABLE t (a INT, SPATIAL KEY (a))', 'SPATIAL'],
  ['CREATE TABLE t (a GEOMETRY)', 'the type GEOMETRY: it has no spatial types'],
  ['CREATE TABLE t (a INT ZEROFILL)', 'ZEROFILL'],
  ['CREATE TABLE t (a INT AS (1))', 'generated columns'],
  ['CREATE TABLE t (a INT REFERENCES p (a) MATCH FULL)', 'MATCH FULL'],
  ['CREATE TABLE t (a INT REFERENCES p (a) ON DELETE SET DEFAULT)', 'ON DELETE SET DEFAULT'],
  ['CREATE TABLE t (a INT CHECK (a) NOT ENFORCED)', 'CHECK … NOT ENFORCED'],
  ['CREATE TABLE t (a INT) ENGINE = BLACKHOLE', 'the engine BLACKHOLE'],
  ['CREATE TABLE t (a INT) PARTITION BY HASH (a)', 'partitions'],
  ['CREATE TABLE t AS SELECT 1', 'CREATE TABLE … SELECT'],
  ['CREATE TEMPORARY TABLE t (a INT)', 'temporary tables'],
  ['CREATE OR REPLACE TABLE t (a INT)', 'CREATE OR REPLACE TABLE'],
  ['CREATE VIEW v AS SELECT a FROM t WITH CHECK OPTION', 'WITH CHECK OPTION'],
  ['ALTER TABLE t ORDER BY a', 'ALTER TABLE … ORDER'],
  ['ALTER TABLE t ALTER CONSTRAINT c ENFORCED', 'ALTER TABLE … ALTER CONSTRAINT'],
  ['OPTIMIZE TABLE t', 'OPTIMIZE'],
];

test.each(REFUSALS)('%s is refused by name', (sql, what) => {
  expect(() => parse(sql)).toThrow(`TypeKV does not support ${what}`);
});

test('the statements of this file have every keyword that the parser of definitions accepts', () => {
  const folder = 'sql/parser/definitions';
  const source = readdirSync(folder)
    .filter((name) => !name.includes('.test.'))
    .map((name) => readFileSync(join(folder, name), 'utf8'))
    .join();
  const keywords = source
    .match(/\.(accept|acceptOneOf|expect)\([^)]*/g)!
    .join()
    .match(/(?<=')[A-Z_]+(?=')/g)!;
  const tested = new Set([...STATEMENTS, ...REFUSALS.map(([sql]) => sql)].join().match(/\w+/g));
  expect(keywords.filter((word) => !tested.has(word))).toEqual([]);
});
