/**
 * Clients delete parents while others insert children, on two SQL servers and under faults. No snapshot may have an
 * orphan. There are few ids, so the transactions often meet.
 */
import type { Draws } from '#grader/parts/scenarios/draws';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { TextRows } from '#harness/scenario/sql/sql-server';
import { purpose } from '#harness/simulation/choices/choices';
import { alwaysUnsafe } from '#harness/verdict/cause';

import { type SqlInvariantRun, runSqlInvariant } from './sql-invariant-run';

const STATEMENTS = purpose('production: foreign keys');

const CONFLICT = 'a parent and its new child were written at the same time, and one transaction failed';
const CASCADE = 'a delete cascaded to grandchildren';
const REFUSAL = 'a foreign key refused a statement under faults';
export const FOREIGN_KEY_COVERAGE = [CONFLICT, CASCADE, REFUSAL];

const IDS = [1, 2, 3];

/** MySQL's codes for a duplicate key, a parent that has children, and a child without a parent. */
const REFUSALS = [1062, 1451, 1452];

const SETUP = [
  'CREATE TABLE authors (id INT PRIMARY KEY, code INT NOT NULL UNIQUE)',
  'CREATE TABLE books (id INT PRIMARY KEY, author INT, FOREIGN KEY (author) REFERENCES authors (id) ON DELETE CASCADE)',
  'CREATE TABLE pages (book INT, FOREIGN KEY (book) REFERENCES books (id) ON DELETE CASCADE)',
  'CREATE TABLE prizes (code INT, FOREIGN KEY (code) REFERENCES authors (code) ON UPDATE CASCADE)',
];

const AUDIT = [
  'BEGIN',
  'SELECT id, code FROM authors',
  'SELECT id, author FROM books',
  'SELECT book FROM pages',
  'SELECT code FROM prizes',
  'COMMIT',
];

const FAMILY = ['INSERT INTO authors VALUES (1, 1)', 'INSERT INTO books VALUES (1, 1)'];

/** Pairs of statements that write different rows. If both commit, the child of the second is an orphan. */
const RACES = [
  ['DELETE FROM authors WHERE id = 1', 'INSERT INTO books VALUES (2, 1)'],
  ['DELETE FROM authors WHERE id = 1', 'INSERT INTO pages VALUES (1)'],
  ['UPDATE authors SET code = 2 WHERE id = 1', 'INSERT INTO prizes VALUES (1)'],
  ['REPLACE INTO authors VALUES (1, 2)', 'INSERT INTO prizes VALUES (1)'],
] as const;

export function runForeignKeys(context: ScenarioContext): Promise<void> {
  const onRefusal = (code: number): void => {
    if (code === 1451 || code === 1452) context.cover(REFUSAL);
  };
  return runSqlInvariant(context, {
    purpose: STATEMENTS,
    setup: SETUP,
    races: (run) => runRaces(context, run),
    write: drawWrite,
    writeOptions: { refusals: REFUSALS, onRefusal },
    audit: AUDIT,
    check: checkSnapshot,
  });
}

async function runRaces(context: ScenarioContext, run: SqlInvariantRun): Promise<void> {
  for (const [i, [first, second]] of RACES.entries()) {
    await run.run(FAMILY);
    // The two transactions take turns to commit first.
    const ends = await run.race([[first], [second]], i % 2 === 0 ? [150, 250] : [250, 150]);
    if (ends.some(({ error }) => error?.code === 1213)) context.cover(CONFLICT);
    await run.checkInvariant();
    await run.run(['DELETE FROM prizes', 'DELETE FROM authors']);
  }
  await run.run([...FAMILY, 'INSERT INTO pages VALUES (1)', 'DELETE FROM authors']);
  await run.checkInvariant();
  context.cover(CASCADE);
  await run.run(IDS.map((id) => `INSERT INTO authors VALUES (${id}, ${id})`));
}

function drawWrite(draws: Draws): readonly string[] {
  const [id, other] = [draws.oneOf(IDS), draws.oneOf(IDS)];
  const statement = draws.oneOf([
    `INSERT INTO authors VALUES (${id}, ${other}) ON DUPLICATE KEY UPDATE code = ${other}`,
    `REPLACE INTO authors VALUES (${id}, ${id})`,
    `DELETE FROM authors WHERE id = ${id}`,
    `INSERT INTO books VALUES (${id}, ${other}) ON DUPLICATE KEY UPDATE author = ${other}`,
    `REPLACE INTO books VALUES (${id}, ${other})`,
    `INSERT INTO pages VALUES (${id})`,
    `INSERT INTO prizes VALUES (${id})`,
    'DELETE FROM prizes',
  ]);
  return draws.oneIn(2) ? [statement] : ['BEGIN', statement, 'COMMIT'];
}

/** @param results those of `AUDIT` */
function checkSnapshot([, authors = [], books = [], pages = [], prizes = []]: readonly TextRows[]): void {
  const column = (rows: TextRows, i: number): string[] => rows.map((row) => row[i]!);
  checkParents('books.author', column(books, 1), column(authors, 0));
  checkParents('pages.book', column(pages, 0), column(books, 0));
  checkParents('prizes.code', column(prizes, 0), column(authors, 1));
}

function checkParents(name: string, children: readonly string[], parents: readonly string[]): void {
  const orphan = children.find((value) => !parents.includes(value));
  check(
    orphan === undefined,
    'foreign keys',
    () => `A snapshot has ${name} = ${orphan}. Expected a parent with this value, found ${parents.join() || 'none'}.`,
    alwaysUnsafe,
  );
}
