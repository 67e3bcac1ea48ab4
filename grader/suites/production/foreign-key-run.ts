/**
 * Clients delete parents while others insert children, on two SQL servers and under faults. No snapshot may have an
 * orphan. There are few ids, so the transactions often meet.
 */
import { Draws } from '#grader/scenarios/draws';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { TextRows } from '#harness/scenario/sql/sql-server';
import { purpose } from '#harness/simulation/choices/choices';
import { alwaysUnsafe } from '#harness/verdict/cause';

import { hasSql, startProduction } from './production-cluster';
import { SETTLED_WITHIN_MS, nowMs } from './production-run';
import { SimulatedSqlClient, type SqlServerNode, addSqlServer } from './sql-client';

const STATEMENTS = purpose('production: foreign keys');

const CONFLICT = 'a parent and its new child were written at the same time, and one transaction failed';
const CASCADE = 'a delete cascaded to grandchildren';
const REFUSAL = 'a foreign key refused a statement under faults';
export const FOREIGN_KEY_COVERAGE = [CONFLICT, CASCADE, REFUSAL];

const CLIENTS = 3;
const BUSY_MS = 2_000;
const IDS = [1, 2, 3];
/** Each operation has its own stream of random numbers, so it stays the same when shrinking removes others. */
const OPERATIONS_MAX = 100_000;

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

export async function runForeignKeys(context: ScenarioContext): Promise<void> {
  if (!hasSql(context)) return;
  const cluster = await startProduction(context, { stores: 3 });
  context.describe = () => cluster.group.describe();
  const servers = [addSqlServer(context, cluster), addSqlServer(context, cluster)] as const;
  const run = new ForeignKeyRun(context, servers);
  await context.within(SETTLED_WITHIN_MS, 'Transactions on parents and children end', run.race());
  const untilMs = nowMs(context) + BUSY_MS;
  context.injectFaults([...cluster.group.nodes, ...servers], { untilMs, longestMs: 700 });
  const clients = Array.from({ length: CLIENTS }, () => new SimulatedSqlClient(context.client(), servers));
  const healed = context.simulation.sleep(BUSY_MS).then(() => context.heal());
  await Promise.all([healed, ...clients.map((client) => run.work(client, untilMs))]);
  await context.within(SETTLED_WITHIN_MS, 'A query is answered after all faults have ended', run.finish(clients[0]!));
}

class ForeignKeyRun {
  constructor(
    private readonly context: ScenarioContext,
    private readonly servers: readonly [SqlServerNode, SqlServerNode],
  ) {}

  /** Creates the tables. Then runs each race without faults, so that no seed misses it. */
  async race(): Promise<void> {
    const { context, servers } = this;
    await servers[0].start();
    await this.run(SETUP);
    await servers[1].start();
    for (const [i, statements] of RACES.entries()) {
      await this.run(FAMILY);
      // Both transactions read their snapshots before either commits. They take turns to commit first.
      const scripts = statements.map((statement, side) =>
        servers[side]!.service!.runScript({
          statements: ['BEGIN', statement, 'COMMIT'],
          pauseMs: side === i % 2 ? 150 : 250,
        }),
      );
      if ((await Promise.all(scripts)).some(({ error }) => error?.code === 1213)) context.cover(CONFLICT);
      checkSnapshot(await this.run(AUDIT));
      await this.run(['DELETE FROM prizes', 'DELETE FROM authors']);
    }
    await this.run([...FAMILY, 'INSERT INTO pages VALUES (1)', 'DELETE FROM authors']);
    checkSnapshot(await this.run(AUDIT));
    context.cover(CASCADE);
    await this.run(IDS.map((id) => `INSERT INTO authors VALUES (${id}, ${id})`));
  }

  private async run(statements: readonly string[]): Promise<readonly TextRows[]> {
    const { results, error } = await this.servers[0].service!.runScript({ statements, pauseMs: 0 });
    check(
      error === undefined,
      'answers',
      () => `${statements[results.length]}: expected a result, found: ${error!.message}`,
    );
    return results;
  }

  async work(client: SimulatedSqlClient, untilMs: number): Promise<void> {
    const { context } = this;
    for (let number = 1; nowMs(context) < untilMs; number++) {
      const draws = new Draws(context, STATEMENTS, client.id * OPERATIONS_MAX + number);
      const pauseMs = draws.between(1, 60);
      if (context.shouldRun(client.id, number)) {
        await context.untilDue(client.id, number);
        await (draws.oneIn(5) ? this.audit(client, draws) : this.write(client, draws));
      }
      await context.simulation.sleep(pauseMs);
    }
  }

  private async write(client: SimulatedSqlClient, draws: Draws): Promise<void> {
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
    const isAlone = draws.oneIn(2);
    const statements = isAlone ? [statement] : ['BEGIN', statement, 'COMMIT'];
    await client.run(draws, statements, { refusals: REFUSALS, onRefusal: (code) => this.refused(code) });
  }

  private refused(code: number): void {
    if (code === 1451 || code === 1452) this.context.cover(REFUSAL);
  }

  private async audit(client: SimulatedSqlClient, draws: Draws): Promise<boolean> {
    const result = await client.run(draws, AUDIT);
    if (result.kind === 'answered') checkSnapshot(result.response);
    return result.kind === 'answered';
  }

  async finish(client: SimulatedSqlClient): Promise<void> {
    const draws = new Draws(this.context, STATEMENTS);
    while (!(await this.audit(client, draws))) await this.context.simulation.sleep(100);
  }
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
