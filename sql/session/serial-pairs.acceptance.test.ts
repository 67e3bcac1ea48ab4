/**
 * Goal: two writing statements that match a common row have the result of one of their serial orders, even if one of
 * them leaves that row as it is. So do any two that have a query, a subquery or a join.
 * Method: two servers in virtual time run a random pair, in every order of their steps. A loser repeats its
 * transaction. The rows and the counts of affected rows are compared with those of the two serial orders.
 */
import * as fc from 'fast-check';

import { FIRST_ROWS, TABLES, readingWrite } from './testing/reading-writes';
import { twoServers } from './testing/two-servers';

/** Each statement matches the row 1. There are only two values, so many statements change nothing in it. */
const value = fc.constantFrom('0', '1');
const assignment = fc.constantFrom('v = 0', 'v = 1', 'v = v', 'id = id', 'v = 1 - v', 'v = GREATEST(v, 1)');
const where = fc.constantFrom('', 'WHERE id = 1', 'WHERE code = 10', 'WHERE id IN (1, 2, 3)', 'ORDER BY id LIMIT 2');
const rows = fc
  .tuple(fc.constantFrom('1, 10', '1, 11', '4, 10'), value, fc.constantFrom('', ', (2, 20, 0)', ', (3, 30, 1)'))
  .map(([keys, v, others]) => `INTO t VALUES (${keys}, ${v})${others}`);
const statement = fc.oneof(
  fc.tuple(assignment, where).map(([set, condition]) => `UPDATE t SET ${set} ${condition}`),
  value.map((v) => `UPDATE t JOIN t AS same USING (id) SET same.v = ${v}`),
  fc.tuple(rows, assignment).map(([into, set]) => `INSERT ${into} ON DUPLICATE KEY UPDATE ${set}`),
  rows.map((into) => `INSERT IGNORE ${into} ON DUPLICATE KEY UPDATE code = 20`),
  rows.map((into) => `INSERT IGNORE ${into}`),
  rows.map((into) => `REPLACE ${into}`),
  where.map((condition) => `DELETE FROM t ${condition}`),
);
const pairs = fc.array(statement, { minLength: 2, maxLength: 2 });

/** In each pair, one statement leaves the common row as it is, and writes a row that the other one does not. */
const examples: [string[]][] = [
  [['UPDATE t SET v = 0', 'UPDATE t SET v = 1']],
  [['INSERT INTO t VALUES (4, 10, 0), (2, 20, 0) ON DUPLICATE KEY UPDATE v = 0', 'UPDATE t SET v = 1']],
  [['INSERT IGNORE INTO t VALUES (1, 10, 0), (3, 30, 1)', 'DELETE FROM t']],
];

/** All ways to merge the steps of the sessions 0 and 1. The first and the last one are serial. */
function interleavings(left: number, right: number): number[][] {
  if (left + right === 0) return [[]];
  return [
    ...(left > 0 ? interleavings(left - 1, right).map((rest) => [0, ...rest]) : []),
    ...(right > 0 ? interleavings(left, right - 1).map((rest) => [1, ...rest]) : []),
  ];
}

async function setUp(level = 'REPEATABLE READ', hasForeignKeys = false) {
  const { first, second, pass } = await twoServers();
  const sessions = [first.connect(), second.connect()] as const;
  for (const { run } of sessions) await run(`SET SESSION TRANSACTION ISOLATION LEVEL ${level}`);
  const [{ run }] = sessions;
  await run('DROP TABLE t, u', ...TABLES);
  if (hasForeignKeys)
    await run(
      'CREATE TABLE parent (id INT PRIMARY KEY)',
      'INSERT INTO parent VALUES (0), (1)',
      'ALTER TABLE t ADD FOREIGN KEY (v) REFERENCES parent (id)',
      'CREATE TABLE child (code INT, FOREIGN KEY (code) REFERENCES t (code))',
    );
  const reset = () => run(...FIRST_ROWS);
  const resultWith = async (counts: unknown[]) =>
    `${counts.join(' and ')}: ${await run('SELECT * FROM t')}; ${await run('SELECT * FROM u ORDER BY id')}`;

  async function inOrder(pair: string[], order: number[]): Promise<string> {
    await reset();
    const steps = pair.map((sql) => ['BEGIN', sql, 'COMMIT']);
    const counts: string[] = [];
    for (const i of order) {
      const sql = steps[i]!.shift()!;
      try {
        const count = await sessions[i]!.run(sql);
        if (sql === pair[i]) counts[i] = count;
      } catch (error) {
        expect([sql, error]).toMatchObject(['COMMIT', { code: 1213 }]);
        counts[i] = await sessions[i]!.run(pair[i]!);
      }
    }
    return resultWith(counts);
  }

  /** Both statements run outside of a transaction, and read before either of them commits. */
  async function atOnce(pair: string[], commitDelaysMs: number[]): Promise<string> {
    await reset();
    for (const [i, { link }] of [first, second].entries()) link.commitDelayMs = commitDelaysMs[i]!;
    const started = pair.map((sql, i) => sessions[i]!.start(sql));
    await pass(500);
    return resultWith(started.map(({ outcome }) => outcome));
  }
  return { sessions, reset, inOrder, atOnce };
}

test.each(['REPEATABLE READ', 'READ COMMITTED'])('%s: each order of the steps has a serial result', async (level) => {
  const { inOrder, atOnce } = await setUp(level);
  const property = async (pair: string[]) => {
    const results: string[] = [];
    for (const order of interleavings(3, 3)) results.push(await inOrder(pair, order));
    const serial = [results[0], results.at(-1)];
    results.push(await atOnce(pair, [10, 20]), await atOnce(pair, [20, 10]));
    expect(results.filter((result) => !serial.includes(result))).toEqual([]);
  };
  await fc.assert(fc.property(pairs, property), { seed: level.length, numRuns: 40, examples });
});

/** In each pair, both statements miss the row that the other one writes. */
const skewedPairs: [string[]][] = [
  [[3, 4].map((id) => `INSERT INTO u SELECT ${id}, 2 FROM DUAL WHERE NOT EXISTS (SELECT 1 FROM u WHERE v = 2)`)],
  [[3, 4].map((id) => `INSERT INTO u SELECT ${id}, MAX(v) + 1 FROM u`)],
  [[1, 2].map((id) => `DELETE FROM t WHERE id = ${id} AND (SELECT COUNT(*) FROM w) > 1`)],
];

test('two statements with queries or joins take effect in the order of their commits', async () => {
  const { inOrder, atOnce } = await setUp();
  const property = async (pair: string[]) => {
    const serial = [await inOrder(pair, [0, 0, 0, 1, 1, 1]), await inOrder(pair, [1, 1, 1, 0, 0, 0])];
    // If the statement that commits last writes nothing, it may take effect at its snapshot.
    const allowed = serial[1]!.includes(' and 0:') ? serial : [serial[0]];
    expect(allowed).toContain(await inOrder(pair, [0, 0, 1, 1, 0, 1]));
    expect(allowed).toContain(await inOrder(pair, [1, 0, 0, 0, 1, 1]));
    expect(serial).toContain(await atOnce(pair, [10, 10]));
  };
  const readingPairs = fc.array(readingWrite, { minLength: 2, maxLength: 2 });
  await fc.assert(fc.property(readingPairs, property), { seed: 1, numRuns: 100, examples: skewedPairs });
});

const FROM_U = '(SELECT MAX(v) FROM u)';

/** The second column says whether MariaDB 10.11 lets a write of `u` wait for the statement at READ COMMITTED. */
const READERS_OF_U: [string, boolean][] = [
  ['INSERT INTO t SELECT 3, 30, MAX(v) FROM u', false],
  ['REPLACE INTO t SELECT id, id, v FROM u', false],
  [`INSERT INTO t VALUES (3, 30, 0), (4, 40, ${FROM_U})`, true],
  [`INSERT INTO t VALUES (1, 10, 0) ON DUPLICATE KEY UPDATE v = ${FROM_U}`, true],
  [`UPDATE t SET v = ${FROM_U}`, false],
  [`UPDATE t SET v = 5 WHERE v = ${FROM_U}`, false],
  ['UPDATE t JOIN u USING (id) SET t.v = u.v', true],
  [`DELETE FROM t WHERE v = ${FROM_U}`, true],
  ['DELETE t FROM t JOIN u USING (id)', true],
];

test.each(['REPEATABLE READ', 'READ COMMITTED'])('%s protects the reads that InnoDB locks', async (level) => {
  const { sessions, reset } = await setUp(level);
  const [one, two] = sessions;
  for (const [sql, isAlwaysLocked] of READERS_OF_U) {
    await reset();
    await one.run('BEGIN', sql);
    await two.run('UPDATE u SET v = 7 WHERE id = 1');
    const outcome = await one.run('COMMIT').catch(({ code }: { code: number }) => code);
    expect([sql, outcome]).toEqual([sql, isAlwaysLocked || level === 'REPEATABLE READ' ? 1213 : '0']);
  }
});

test('a statement does not commit if a table that it has read was replaced', async () => {
  const { sessions, reset } = await setUp();
  const [one, two] = sessions;
  for (const [sql] of READERS_OF_U) {
    await reset();
    await one.run('BEGIN', sql);
    await two.run('TRUNCATE u');
    await expect(one.run('COMMIT')).rejects.toMatchObject({ code: 1412 });
  }
});

test('a plain query keeps its snapshot and protects nothing, also after a statement that does', async () => {
  const { sessions, reset } = await setUp();
  const [one, two] = sessions;
  await reset();
  await one.run('BEGIN', 'INSERT INTO t SELECT 3, 30, v FROM u WHERE id = 1');
  await two.run('UPDATE u SET v = 7 WHERE id = 2');
  expect(await one.run('SELECT (SELECT v FROM u WHERE id = 2)')).toBe('0');
  expect(await one.run('COMMIT', 'SELECT v FROM t WHERE id = 3')).toBe('1');
});

/** The row `parent.id = 7` does not exist. */
const WITHOUT_PARENT = 'INSERT INTO t VALUES (1, 10, 7), (2, 20, 7) ON DUPLICATE KEY UPDATE v =';

test.each([
  [`${WITHOUT_PARENT} 0`, `${WITHOUT_PARENT} 1`],
  [
    'INSERT IGNORE INTO t VALUES (1, 10, 0), (3, 30, 0) ON DUPLICATE KEY UPDATE code = 20',
    'DELETE FROM t WHERE id > 1',
  ],
])('with foreign keys, %s has a serial result beside %s', async (...pair) => {
  const { inOrder } = await setUp('REPEATABLE READ', true);
  const results: string[] = [];
  for (const order of interleavings(3, 3)) results.push(await inOrder(pair, order));
  expect(new Set(results)).toEqual(new Set([results[0], results.at(-1)]));
});

test.each([
  'UPDATE t SET v = 0',
  'INSERT INTO t SELECT id, code, 1 FROM (SELECT * FROM t) AS old ON DUPLICATE KEY UPDATE code = t.code',
  'INSERT IGNORE INTO t SELECT id, code, 1 FROM t',
])('%s conflicts with a write of any one of thousands of rows that it leaves as they are', async (sql) => {
  const [one, two] = (await setUp()).sessions;
  await one.run(`INSERT INTO t VALUES ${Array.from({ length: 3_000 }, (_, id) => `(${id}, ${id}, 0)`).join()}`);
  for (const id of [0, 1_777, 2_999]) {
    expect(await one.run('BEGIN', sql)).toBe('0');
    await two.run(`UPDATE t SET code = -1 - code WHERE id = ${id}`);
    await expect(one.run('COMMIT')).rejects.toMatchObject({ code: 1213 });
  }
});

test('a statement that fails, or matches other rows, makes no transaction fail', async () => {
  const [one, two] = (await setUp()).sessions;
  await one.run('INSERT INTO t VALUES (1, 10, 0), (2, 20, 1)', 'BEGIN', 'UPDATE t SET v = v WHERE v = 1');
  await expect(one.run('INSERT INTO t VALUES (1, 11, 0)')).rejects.toMatchObject({ code: 1062 });
  await two.run('UPDATE t SET v = 5 WHERE id = 1');
  expect(await one.run('COMMIT', 'SELECT v FROM t')).toBe('5, 1');
});
