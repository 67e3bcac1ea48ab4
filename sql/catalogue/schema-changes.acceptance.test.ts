/**
 * Goal: an index stays consistent with its table while it is added and dropped, whatever other sessions write. Method:
 * run three SQL nodes on one cluster in virtual time. They learn of each schema version at different times. Writers
 * insert, update and delete random rows, with short and long transactions.
 */
import { VirtualClock } from '#cluster/client/transactions/testing/virtual-clock';
import { TransactionClient } from '#cluster/client/transactions/transaction-client';
import { transactionCalls } from '#cluster/transactions/transaction-service';
import { memoryOptions } from '#sql/memory/memory-options';
import { SqlNode } from '#sql/sql-node';
import { SqlError } from '#kit/sql/errors';
import { TestSession } from '#sql/testing/memory-sql';
import { Random } from '#sql/testing/random/random';

/** The number of distinct row ids. At any time, about half of these rows exist. */
const IDS = 30;

interface Run {
  readonly clock: VirtualClock;
  readonly nodes: readonly SqlNode[];
  readonly random: Random;
}

async function prepared(seed: number): Promise<Run> {
  const [random, clock] = [new Random(seed), new VirtualClock()];
  const now = (): number => clock.now();
  const options = await memoryOptions(transactionCalls, clock, now);
  const timestamp = async (): Promise<bigint> => {
    await clock.sleep(1 + random.below(8));
    return options.timestamp();
  };
  // Use two-phase commit, so that transactions encounter each other's locks.
  const client = (): TransactionClient => new TransactionClient({ ...options, timestamp, usesOnePhaseCommit: false });
  return {
    clock,
    random,
    nodes: [0, 1, 2].map(() => new SqlNode({ client: client(), runtime: clock, now, log: fail })),
  };
}

function fail(message: string): never {
  throw new Error(message);
}

const CONFLICTS = [1062, 1213, 1412];

/** Writes rows until the changes are over. The value of `u` is unique, so an index on it can be built. */
async function write({ clock, random }: Run, session: TestSession, isOver: () => boolean): Promise<number> {
  let commits = 0;
  while (!isOver()) {
    const [id, other] = [random.below(IDS), random.below(IDS)];
    const statements = [
      random.of([
        `REPLACE INTO t VALUES (${id}, ${random.below(3)}, ${id})`,
        `UPDATE t SET v = ${random.below(3)} WHERE id = ${id}`,
        `DELETE FROM t WHERE id = ${id}`,
      ]),
      `UPDATE t SET v = v + 1 WHERE id = ${other}`,
    ];
    try {
      await session.run('BEGIN');
      for (const sql of statements) {
        await session.run(sql);
        await clock.sleep(random.once(5) ? random.below(4_000) : random.below(60));
      }
      await session.run('COMMIT');
      commits++;
    } catch (error) {
      if (!(error instanceof SqlError && CONFLICTS.includes(error.code))) throw error;
      await session.run('ROLLBACK');
    }
    await clock.sleep(random.below(250));
  }
  return commits;
}

async function check(session: TestSession, isIndexed: boolean): Promise<void> {
  const rows = (await session.run('SELECT v, id FROM t WHERE id >= 0 ORDER BY v, id')).split(', ');
  if (!isIndexed) return;
  expect(await session.run('EXPLAIN SELECT v, id FROM t WHERE v >= 0')).toContain('index by_v only');
  const [byIndex, again] = [
    await session.run('SELECT v, id FROM t WHERE v >= 0'),
    await session.run('SELECT v, id FROM t ORDER BY v, id'),
  ];
  // All three queries read the same snapshot, so concurrent writes cannot make them differ.
  expect(byIndex.split(', ')).toEqual(rows);
  expect(again.split(', ')).toEqual(rows);
}

/** @returns how many transactions were committed meanwhile */
async function changeWhileOthersWrite(run: Run): Promise<number> {
  const { nodes, random, clock } = run;
  for (const node of nodes) {
    await clock.sleep(random.below(300));
    await node.start();
  }
  const owner = new TestSession(nodes[0]!);
  await owner.run('CREATE TABLE t (id INT PRIMARY KEY, v INT NOT NULL, u INT)');
  await owner.run(`INSERT INTO t VALUES ${Array.from({ length: IDS }, (_, id) => `(${id}, ${id % 3}, ${id})`).join()}`);
  let isOver = false;
  const writers = nodes.flatMap((node) => [1, 2].map(() => write(run, new TestSession(node), () => isOver)));
  const checkNow = async (isIndexed: boolean): Promise<void> => {
    for (const node of nodes) {
      const reader = new TestSession(node);
      await reader.run('BEGIN');
      await check(reader, isIndexed);
      await reader.run('COMMIT');
    }
  };
  for (const sql of [
    'CREATE INDEX by_v ON t (v)',
    'CREATE UNIQUE INDEX by_u ON t (u)',
    'DROP INDEX by_v ON t',
    'CREATE INDEX by_v ON t (v)',
  ]) {
    await owner.run(sql);
    await checkNow(!sql.startsWith('DROP'));
    await clock.sleep(random.below(300));
  }
  isOver = true;
  const commits = (await Promise.all(writers)).reduce((sum, count) => sum + count, 0);
  await checkNow(true);
  await Promise.all(nodes.map((node) => node.stop()));
  return commits;
}

test.each([1, 2])(
  'an index that is added while three nodes write has an entry for each row, and no other: seed %i',
  async (seed) => {
    const run = await prepared(seed);
    expect(await run.clock.run(changeWhileOthersWrite(run))).toBeGreaterThan(50);
  },
);
