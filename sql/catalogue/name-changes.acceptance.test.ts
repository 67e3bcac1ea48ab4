/**
 * Goal: once a server has shown what a name means now, no server uses its old meaning, and no wait for that is endless.
 * Method: two servers in virtual time. The second one does not refresh its schema while it is suspended, but it still
 * runs statements.
 */
import { twoServers } from '#sql/session/testing/two-servers';

import { SCHEMA_TIMES } from './schema-times';

const SWAP = 'RENAME TABLE t TO old, u TO t';

/** The table t has the row (1, 10), and u has (1, 20). The view w reads t, and x reads u. */
async function setUp() {
  const servers = await twoServers();
  const views = ['CREATE VIEW w AS SELECT * FROM t', 'CREATE VIEW x AS SELECT * FROM u'];
  await servers.first.connect().run('UPDATE u SET v = 20', ...views);
  return servers;
}

test.each([
  [[SWAP], 'SELECT v FROM t WHERE id = 1', '20'],
  [[SWAP], 'SELECT v FROM w', '20'],
  [['RENAME TABLE t TO swapped, u TO t, swapped TO u'], 'SELECT v FROM u', '10'],
  [['RENAME TABLE t TO old'], 'SELECT v FROM old', '10'],
  [['RENAME TABLE t TO old'], 'INSERT INTO t VALUES (1, 0)', 'error 1146'],
  [['ALTER TABLE t RENAME TO old'], 'SELECT v FROM t', 'error 1146'],
  [['RENAME TABLE t TO old, x TO t'], 'SELECT v FROM t', '20'],
  [['RENAME TABLE w TO old, x TO w'], 'SELECT v FROM w', '20'],
  [['CREATE OR REPLACE VIEW w AS SELECT * FROM u'], 'SELECT v FROM w', '20'],
  [['ALTER VIEW w AS SELECT * FROM u'], 'SELECT v FROM w', '20'],
  [['TRUNCATE t'], 'SELECT COUNT(*) FROM t', '0'],
  [['ALTER TABLE t MODIFY v DECIMAL(3, 1)'], 'SELECT v FROM t', '10.0'],
  [['DROP TABLE t', 'CREATE TABLE t (id INT)'], 'SELECT COUNT(*) FROM t', '0'],
  [['DROP TABLE t', 'CREATE VIEW t AS SELECT * FROM u'], 'SELECT v FROM t', '20'],
  [['DROP VIEW w', 'CREATE VIEW w AS SELECT * FROM u'], 'SELECT v FROM w', '20'],
])('during %j, no server gives the old answer to %s after another gave the new one', async (changes, query, next) => {
  const { first, second, pass } = await setUp();
  const before = second.connect().start(query);
  await pass(10);
  for (const change of changes) {
    first.connect().start(change);
    await pass(1);
  }
  // The second server learns each version later than the first one.
  second.link.distanceMs = 20;
  let shown: string | undefined;
  while (shown !== next) {
    const early = first.connect().start(query);
    do await pass(10);
    while (early.outcome === undefined);
    shown = early.outcome;
  }
  const late = second.connect().start(query);
  await pass(2_000);
  expect(before.outcome).not.toBe(next);
  expect(late.outcome).not.toBe(before.outcome);
});

test('the new table is shown only after the transactions that write the old one have ended', async () => {
  const { first, second, pass } = await setUp();
  const writer = second.connect();
  await writer.run('BEGIN', 'INSERT INTO t VALUES (2, 11)');
  first.connect().start(SWAP);
  await pass(1_000);
  const read = first.connect().start('SELECT t.v, old.v FROM t, old');
  await pass(1_000);
  expect([read.outcome, await writer.run('SELECT v FROM t')]).toEqual([undefined, '10, 11']);
  await writer.run('COMMIT');
  await pass(2_000);
  expect(read.outcome).toBe('20 10, 20 11');
});

test('a transaction that begins while a name is blocked waits, and then writes the new table', async () => {
  const { first, second, pass } = await setUp();
  second.suspend();
  first.connect().start(SWAP);
  await pass(1_000);
  const { run } = first.connect();
  await run('BEGIN');
  second.resume();
  expect(await run('INSERT INTO t VALUES (2, 21)', 'COMMIT', 'SELECT v FROM t')).toBe('20, 21');
});

test('a replaced view stays blocked while a server is behind, also when the upkeep runs the job', async () => {
  const { first, second, pass } = await setUp();
  await pass(SCHEMA_TIMES.adoptMs - 5_000);
  await second.connect().run('CREATE TABLE renews_the_lease (id INT)');
  second.suspend();
  first.connect().start('CREATE OR REPLACE VIEW w AS SELECT * FROM u');
  await pass(1_000);
  const read = first.connect().start('SELECT v FROM w');
  await pass(SCHEMA_TIMES.adoptMs + 1_000);
  expect([read.outcome, await second.connect().run('SELECT v FROM w')]).toEqual([undefined, '10']);
  await pass(SCHEMA_TIMES.leaseMs);
  expect(read.outcome).toBe('20');
});

test('at READ COMMITTED, a transaction does not read a view that was replaced after its first write', async () => {
  const { first, second } = await setUp();
  const { run } = second.connect();
  await run('SET TRANSACTION ISOLATION LEVEL READ COMMITTED', 'BEGIN', 'DELETE FROM t');
  await first.connect().run('CREATE OR REPLACE VIEW w AS SELECT * FROM u');
  await expect(run('SELECT v FROM w')).rejects.toMatchObject({ code: 1412 });
});

describe('while a server that does not answer keeps a table blocked', () => {
  async function blockedBy(change: string) {
    const { first, second, pass } = await setUp();
    second.suspend();
    first.connect().start(change);
    await pass(1_000);
    const waiter = first.connect();
    await waiter.run('SET lock_wait_timeout = 3');
    return { waiter, pass };
  }

  test.each([
    ['TRUNCATE t', 'INSERT INTO t VALUES (2, 0)'],
    ['TRUNCATE t', 'UPDATE t SET v = 0'],
    ['TRUNCATE t', 'SELECT * FROM t FOR UPDATE'],
    ['TRUNCATE t', 'ALTER TABLE t ADD extra INT'],
    ['TRUNCATE t', 'DROP TABLE t'],
    ['TRUNCATE t', 'LOCK TABLES t WRITE'],
    [SWAP, 'SELECT * FROM t'],
    [SWAP, 'SHOW CREATE TABLE t'],
  ])('for %s, the wait of %s ends with lock_wait_timeout', async (change, sql) => {
    const { waiter, pass } = await blockedBy(change);
    if (sql.endsWith('FOR UPDATE')) await waiter.run('BEGIN');
    const started = waiter.start(sql);
    await pass(2_900);
    expect(started.outcome).toBeUndefined();
    await pass(400);
    expect(started.outcome).toBe('error 1205');
  });

  test('the timeout undoes only the statement, and its transaction can commit', async () => {
    const { waiter } = await blockedBy('TRUNCATE t');
    await waiter.run('BEGIN', 'UPDATE u SET v = 21');
    await expect(waiter.run('DELETE FROM t')).rejects.toMatchObject({ code: 1205 });
    expect(await waiter.run('COMMIT', 'SELECT v FROM u')).toBe('21');
  });
});
