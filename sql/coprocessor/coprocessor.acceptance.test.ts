/**
 * Goal: a query has the same result, whether stores compute parts of it or not. Method: query an in-memory table that
 * spans several regions, in virtual time.
 */
import { MemoryCluster } from '#cluster/client/transactions/testing/memory-cluster';
import type { ClientTransaction } from '#cluster/client/transactions/client-transaction';
import { EMPTY_BYTES, concatBytes } from '#kit/bytes';
import { lockKey } from '#kit/mvcc/keys';
import { encodeKeyValue } from '#labs/lab6a/key-codec';
import { encodeRow } from '#labs/lab6a/row-codec';
import { indexPrefix, rowKey, rowPrefix } from '#kit/sql/keys';
import { SqlNode } from '#sql/sql-node';
import { TestSession } from '#sql/testing/memory-sql';

import { sqlCoprocessor } from './coprocessor';
import { encodeScan } from './store-scan';

const ROWS = 60;
const TABLE = { id: 1 };

const QUERIES = [
  'SELECT * FROM t',
  'SELECT id, note FROM t WHERE a = 3 OR price > 5.5',
  "SELECT id FROM t WHERE note LIKE '%1%' AND CASE WHEN a IS NULL THEN 1 ELSE a IN (1, 2, NULL) END LIMIT 5",
  'SELECT COUNT(*), SUM(a), MIN(note), MAX(price), AVG(a), AVG(price), BIT_XOR(id), SUM(id / 3) FROM t ' +
    'WHERE id % 7 <> 2',
  'SELECT a, COUNT(a), SUM(price), note FROM t GROUP BY a HAVING COUNT(*) > 1',
  'SELECT COUNT(DISTINCT a), GROUP_CONCAT(id) FROM t WHERE id > 40',
  'SELECT COUNT(*) FROM t WHERE id > 1000',
  'SELECT a FROM t WHERE a BETWEEN 2 AND 4',
  'SELECT * FROM t ORDER BY id DESC',
  'SELECT id, note FROM t WHERE price > 5 ORDER BY id DESC LIMIT 4',
  'SELECT a, id FROM t ORDER BY a DESC, id DESC LIMIT 30',
  'SELECT note FROM t WHERE a IN (1, 3) ORDER BY a DESC, id DESC LIMIT 15',
  'SELECT MAX(id), MAX(id) + 1 FROM t',
  'SELECT MIN(a) FROM t WHERE id <> 5',
  'SELECT note FROM t WHERE a IN (1, 4) AND price < 9 LIMIT 7',
  'SELECT x.id, (SELECT COUNT(*) FROM t y WHERE y.a < x.a AND y.id < 30) FROM t x WHERE x.id < 9',
  'SELECT x.id, y.id FROM t x JOIN t y ON y.price = x.price WHERE x.a = 2 AND y.a <> 2',
];

async function startedCluster(hasCoprocessor = true): Promise<MemoryCluster> {
  return MemoryCluster.started([], true, hasCoprocessor ? { coprocessor: sqlCoprocessor(EMPTY_BYTES) } : {});
}

function sessionOn(cluster: MemoryCluster): TestSession {
  const { clock } = cluster;
  const fail = (message: string): never => {
    throw new Error(message);
  };
  return new TestSession(new SqlNode({ client: cluster.client(), runtime: clock, now: () => clock.now(), log: fail }));
}

async function fill(session: TestSession): Promise<void> {
  await session.run('CREATE TABLE t (id INT PRIMARY KEY, a INT, price DECIMAL(8, 2), note VARCHAR(20), KEY by_a (a))');
  const rows = Array.from(
    { length: ROWS },
    (_, id) => `(${id}, ${id % 9 === 0 ? 'NULL' : id % 5}, ${(id * 37) % 11}.25, 'n${id}')`,
  );
  await session.run(`INSERT INTO t VALUES ${rows.join()}`);
}

/** Splits the table into regions that begin at the rows with these ids, and splits its index into two regions. */
function split(cluster: MemoryCluster, ...ids: readonly number[]): void {
  const type = { name: 'int' } as const;
  const keys = ids.map((id) => concatBytes(rowPrefix(TABLE), encodeKeyValue(BigInt(id), type)));
  for (const key of [...keys, concatBytes(indexPrefix(TABLE, { id: 1 }), encodeKeyValue(3n, type))])
    cluster.store.split(lockKey(key));
}

async function answers(session: TestSession): Promise<string[]> {
  const found: string[] = [];
  for (const sql of QUERIES) found.push(await session.run(sql));
  return found;
}

test('queries have the same results with a coprocessor and without one, over several regions', async () => {
  const [own, plain] = [await startedCluster(), await startedCluster(false)];
  const results = [own, plain].map((cluster) =>
    cluster.clock.run(
      (async () => {
        const session = sessionOn(cluster);
        await fill(session);
        split(cluster, 7, 20, 21, 50);
        return answers(session);
      })(),
    ),
  );
  const [found, expected] = [await results[0], await results[1]];
  expect(found).toEqual(expected);
  expect(own.calls.filter(({ method }) => method === 'coprocessor').length).toBeGreaterThan(QUERIES.length);
});

test('a transaction finds its own writes, also in regions where stores compute the rest', async () => {
  const cluster = await startedCluster();
  const run = async (): Promise<void> => {
    const [session, other] = [sessionOn(cluster), sessionOn(cluster)];
    await fill(session);
    split(cluster, 20, 40);
    const before = await answers(other);
    await session.run('BEGIN');
    await session.run('UPDATE t SET a = 1, price = 100 WHERE id IN (4, 9)');
    await session.run('DELETE FROM t WHERE id = 2');
    await session.run("INSERT INTO t VALUES (5000, 3, 1, 'new')");
    const inside = await answers(session);
    expect(await answers(other)).toEqual(before);
    await session.run('COMMIT');
    expect(inside).toEqual(await answers(other));
    expect(inside).not.toEqual(before);
  };
  await cluster.clock.run(run());
});

test('a region that is split while stores compute gives each row once', async () => {
  const cluster = await startedCluster();
  const run = async (): Promise<string> => {
    const session = sessionOn(cluster);
    await fill(session);
    split(cluster, 30);
    await session.run('SELECT COUNT(*) FROM t');
    let calls = 0;
    cluster.fault = ({ method }) => {
      if (method === 'coprocessor' && ++calls <= 2) split(cluster, 10 * calls + 5);
      return undefined;
    };
    return session.run('SELECT COUNT(*), SUM(id) FROM t');
  };
  expect(await cluster.clock.run(run())).toBe(`${ROWS} ${(ROWS * (ROWS - 1)) / 2}`);
});

test('a result that is too large for one response comes in parts', async () => {
  const cluster = await startedCluster();
  const run = async (): Promise<string> => {
    const session = sessionOn(cluster);
    await session.run('CREATE TABLE t (id INT PRIMARY KEY, data LONGTEXT)');
    for (let id = 0; id < 30; id++) await session.run(`INSERT INTO t VALUES (${id}, REPEAT('x', 100000))`);
    cluster.calls.length = 0;
    return session.run(
      'SELECT id FROM t WHERE LENGTH(data) = 100000 UNION ALL SELECT SUM(LENGTH(d.data)) FROM (SELECT data FROM t) d',
    );
  };
  expect(await cluster.clock.run(run())).toBe([...Array.from({ length: 30 }, (_, id) => id), 3_000_000].join(', '));
  expect(cluster.calls.filter(({ method }) => method === 'coprocessor').length).toBe(1 + 3);
});

test('an error of an expression at a store is the error of the statement', async () => {
  const cluster = await startedCluster();
  const run = async (): Promise<void> => {
    const session = sessionOn(cluster);
    await fill(session);
    await expect(session.run('SELECT id FROM t WHERE id + 9223372036854775807 > 0')).rejects.toMatchObject({
      code: 1690,
      sqlState: '22003',
    });
  };
  await cluster.clock.run(run());
});

test('stores resolve the locks of a client that died, as for every read', async () => {
  const cluster = await startedCluster();
  const run = async (): Promise<string> => {
    const session = sessionOn(cluster);
    await fill(session);
    const dying: ClientTransaction = await cluster.client().begin();
    const { entries } = await dying.scanPage({ start: rowPrefix(TABLE), limit: 3 });
    for (const { key } of entries) dying.delete(key);
    cluster.fault = ({ method }) =>
      method === 'kvCommit' || method === 'kvBatchRollback' ? 'request lost' : undefined;
    expect((await dying.commit()).kind).toBe('unknown');
    cluster.fault = () => undefined;
    return session.run('SELECT COUNT(*) FROM t');
  };
  expect(await cluster.clock.run(run())).toBe(String(ROWS));
  expect(cluster.calls.some(({ method }) => method === 'kvResolveLock')).toBe(true);
});

test('a slow request lets the store do other work, and ends after a time', async () => {
  const column = { name: 'v', type: { name: 'int' }, isNullable: true, state: 'public' } as const;
  const data = encodeScan(
    { source: { table: { id: 1, columns: [column], primaryKey: [] } }, filter: [], columns: [] },
    0,
  );
  const all = Array.from({ length: 200 }, (_, i) => ({ key: rowKey(TABLE, Uint8Array.of(i)), value: encodeRow([1n]) }));
  let [nowMs, pauses] = [0, 0];
  const runtime = { now: () => (nowMs += 5), sleep: async () => void pauses++, setTimer: () => ({ cancel() {} }) };
  async function* entries(): AsyncGenerator<typeof all> {
    yield all;
  }
  const { last } = await sqlCoprocessor(EMPTY_BYTES).compute({ data, maxRows: Infinity, entries: entries(), runtime });
  expect(last).toBeDefined();
  expect(pauses).toBeGreaterThan(1);
});
