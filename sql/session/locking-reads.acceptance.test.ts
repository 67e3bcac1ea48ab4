/**
 * Goal: `FOR UPDATE` protects what it does not find, and no more than it reads. Method: two transactions on two servers
 * both read before either commits.
 */
import { twoServers } from './testing/two-servers';

const SETUP = [
  'CREATE TABLE b (id INT PRIMARY KEY, code INT UNIQUE, slot INT, state INT, KEY (slot))',
  'INSERT INTO b VALUES (10, 10, 10, 0), (20, 20, 20, 0), (30, 30, 30, 0)',
];

/** @returns how each of the two commits ends */
async function race(one: readonly string[], two: readonly string[], atOnce = false): Promise<string[]> {
  const { first, second, pass } = await twoServers();
  const sessions = [first.connect(), second.connect()] as const;
  await sessions[0].run(...SETUP);
  await sessions[0].run('BEGIN', ...one);
  await sessions[1].run('BEGIN', ...two);
  first.link.distanceMs = second.link.distanceMs = 1;
  const commits = [sessions[0].start('COMMIT')];
  if (!atOnce) await pass(1_000);
  commits.push(sessions[1].start('COMMIT'));
  await pass(1_000);
  return commits.map(({ outcome }) => (outcome?.startsWith('error') === false ? 'committed' : (outcome ?? 'waits')));
}

const insert = (id: number, slot = id): string => `INSERT INTO b VALUES (${id}, ${id}, ${slot}, 0)`;
const locking = (from: string): string => `SELECT * FROM ${from} FOR UPDATE`;

describe.each([false, true])('if the commits are concurrent: %s', (atOnce) => {
  const exactlyOne = ['committed', 'error 1213'];

  test.each([
    ['b WHERE slot = 7', insert(1, 7), insert(2, 7)],
    ['b WHERE slot BETWEEN 5 AND 9 ORDER BY slot DESC', insert(1, 5), insert(2, 9)],
    ['b WHERE slot > 4.5 AND slot < 5.5', insert(1, 5), insert(2, 5)],
    ['b WHERE slot + 0 = 7', insert(1, 7), insert(2, 7)],
    ['b WHERE id BETWEEN 1 AND 2', insert(1), insert(2)],
    ['b WHERE id IN (1, 2)', insert(1), insert(2)],
    ['b WHERE code IN (1, 2)', insert(1), insert(2)],
    ['b WHERE id > 30 ORDER BY id LIMIT 1', insert(31), insert(32)],
    ['b WHERE slot = 7', 'UPDATE b SET slot = 7 WHERE id = 10', 'UPDATE b SET slot = 7 WHERE id = 20'],
    ['b WHERE state = 1', 'UPDATE b SET state = 1 WHERE id = 10', 'UPDATE b SET state = 1 WHERE id = 20'],
    ['b WHERE slot < 25 AND state = 1', 'UPDATE b SET state = 1 WHERE id = 10', 'UPDATE b SET state = 1 WHERE id = 20'],
    ['t JOIN b ON b.slot = t.v + 1', insert(1, 11), insert(2, 11)],
    ['t JOIN b ON b.state + 1 = t.v', 'INSERT INTO b VALUES (1, 1, 1, 9)', 'INSERT INTO t VALUES (2, 1)'],
    ['(SELECT slot FROM b WHERE slot = 7) AS d', insert(1, 7), insert(2, 7)],
  ])('only one of two transactions commits a row that the other missed in %s', async (from, one, two) => {
    const ends = await race([locking(from), one], [locking(from), two], atOnce);
    expect(ends.toSorted()).toEqual(exactlyOne);
  });

  test.each([
    ['an aggregate', ['SELECT COUNT(*) FROM b WHERE slot = 7 FOR UPDATE']],
    ['a shared lock', ['SELECT * FROM b WHERE slot = 7 LOCK IN SHARE MODE']],
    ['a subquery', ['SELECT EXISTS (SELECT 1 FROM b WHERE slot = 7 FOR UPDATE)']],
    ['a rolled back savepoint', ['SAVEPOINT s', locking('b WHERE slot = 7'), 'ROLLBACK TO s']],
    [
      'READ COMMITTED',
      ['ROLLBACK', 'SET TRANSACTION ISOLATION LEVEL READ COMMITTED', 'BEGIN', locking('b WHERE slot = 7')],
    ],
  ])('a free slot stays protected with %s', async (_, search) => {
    const ends = await race([...search, insert(1, 7)], [...search, insert(2, 7)], atOnce);
    expect(ends.toSorted()).toEqual(exactlyOne);
  });

  test.each([
    [
      [locking('b WHERE slot = 7'), insert(1, 7)],
      [locking('b WHERE slot = 8'), insert(2, 8)],
    ],
    [
      [locking('b WHERE code = 1'), insert(1)],
      [locking('b WHERE code = 2'), insert(2)],
    ],
    [
      [locking('b WHERE id = 5'), insert(1)],
      [locking('b WHERE id = 5'), insert(2)],
    ],
    [
      [locking('t JOIN b ON b.slot = t.v + 1'), insert(1, 11)],
      [locking('u JOIN b ON b.slot = u.v + 2'), insert(2, 12)],
    ],
    [
      [locking('b WHERE slot >= 50 AND slot < 60'), insert(1, 50)],
      [locking('b WHERE slot >= 40 AND slot < 50'), insert(2, 40)],
    ],
    [[insert(50)], [locking('b WHERE id > 50'), insert(51)]],
    [[insert(40)], [locking('b ORDER BY id LIMIT 1'), 'DELETE FROM b WHERE id = 10']],
    [[insert(1)], [locking('b ORDER BY id DESC LIMIT 1'), 'DELETE FROM b WHERE id = 30']],
    [[insert(1, 7)], [locking('b WHERE slot = 7')]],
  ])('both commit if neither writes what the other has read: %j and %j', async (one, two) => {
    expect(await race(one, two, atOnce)).toEqual(['committed', 'committed']);
  });
});

test('a range that changes and changes back between two statements of READ COMMITTED is still checked', async () => {
  const { first, second } = await twoServers();
  const [reader, writer] = [first.connect(), second.connect()];
  await reader.run('SET TRANSACTION ISOLATION LEVEL READ COMMITTED', 'BEGIN', locking('t WHERE id > 1 AND v < 0'));
  await writer.run('INSERT INTO t VALUES (2, 2)');
  await reader.run(locking('t WHERE id > 1 AND v < 0'), 'INSERT INTO u VALUES (2, 2)');
  await writer.run('DELETE FROM t WHERE id = 2');
  await expect(reader.run('COMMIT')).rejects.toMatchObject({ code: 1213 });
});

test.each(['t WHERE id = 2', '(SELECT * FROM t WHERE id = 2) AS d'])(
  'a transaction does not commit if the table of its protected range in %s was replaced',
  async (from) => {
    const { first, second } = await twoServers();
    const [reader, writer] = [first.connect(), second.connect()];
    await reader.run('BEGIN', locking(from), 'COMMIT');
    await reader.run('BEGIN', locking(from), 'INSERT INTO u VALUES (2, 2)');
    await writer.run('TRUNCATE t', 'INSERT INTO t VALUES (2, 2)');
    await expect(reader.run('COMMIT')).rejects.toMatchObject({ code: 1412 });
  },
);

test('a locking read that begins a transaction waits while its table is copied', async () => {
  const { first, second, pass } = await twoServers();
  const reader = first.connect();
  await reader.run('SET autocommit = 0');
  second.link.distanceMs = 20;
  second.connect().start('ALTER TABLE t MODIFY v VARCHAR(10)');
  while (!first.node['shared'].node.current.tables.some(({ isBlocked }) => isBlocked)) await pass(10);
  expect(await reader.run(locking('t'))).toBe('1 10');
});
