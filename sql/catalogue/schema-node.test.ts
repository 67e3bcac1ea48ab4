import { VirtualClock } from '#cluster/client/transactions/testing/virtual-clock';
import { TransactionClient } from '#cluster/client/transactions/transaction-client';
import { transactionCalls } from '#cluster/transactions/transaction-service';
import { Unavailable } from '#kit/unavailable';
import { memoryOptions } from '#sql/memory/memory-options';
import { SqlNode } from '#sql/sql-node';
import { TestSession } from '#sql/testing/memory-sql';

import { SchemaNode } from './schema-node';
import { SCHEMA_TIMES } from './schema-times';

test('a read is repeated if the schema has changed meanwhile, and not otherwise', async () => {
  // Use virtual time, because the schema change waits until the lease of the reading node expires.
  const clock = new VirtualClock();
  const now = (): number => clock.now();
  const client = new TransactionClient(await memoryOptions(transactionCalls, clock, now));
  const node = new SchemaNode(client, clock);
  const errors: unknown[] = [];
  const other = new TestSession(new SqlNode({ client, runtime: clock, now, log: (error) => void errors.push(error) }));
  const tables: number[] = [];
  const read = node.withSchema(async (schema) => {
    tables.push(schema.tables.length);
    if (tables.length > 1) return;
    await other.run('CREATE TABLE t (id INT)');
    await node.refresh();
  });
  await clock.run(read);
  expect([tables, errors]).toEqual([[0, 1], []]);
});

test('from the moment at which a renewal commits after the fence, no read gets the old schema', async () => {
  const clock = new VirtualClock();
  let suspendedMs = 0;
  const now = (): number => clock.now() + suspendedMs;
  const options = await memoryOptions(transactionCalls, clock, now);
  const client = new TransactionClient(options);
  const other = new TestSession(new SqlNode({ client, runtime: clock, now, log: () => undefined }));
  const node = new SchemaNode(new TransactionClient(options), clock);
  await clock.run(node.refresh());

  // The machine is suspended during the next renewal, so the node's clock misses the end of the lease.
  const begun = await clock.run(node.client.begin());
  suspendedMs = 2 * SCHEMA_TIMES.leaseMs;
  await clock.run(other.run('CREATE TABLE t (id INT)'));
  jest.spyOn(node.client, 'begin').mockResolvedValueOnce(begun);
  const tableCount = Promise.withResolvers<number>();
  node.onNewTerm = () => tableCount.resolve(node.withSchema(async (schema) => schema.tables.length));
  node.wantsOpenEnd = true;
  await clock.run(node.refresh());
  expect(await clock.run(tableCount.promise)).toBe(1);
});

describe('after the lease has expired', () => {
  /** Two servers with the tables t and u. Nothing renews their leases in the background. */
  async function setUp() {
    const clock = new VirtualClock();
    const now = (): number => clock.now();
    const options = await memoryOptions(transactionCalls, clock, now);
    /** The first server's link to the scheduler. */
    const link = { isCut: false, delaysMs: [] as number[] };
    const timestamp = async (): Promise<bigint> => {
      if (link.isCut) throw new Unavailable('the scheduler does not answer');
      const found = await options.timestamp();
      if (link.delaysMs.length > 0) await clock.sleep(link.delaysMs.shift()!);
      return found;
    };
    const client = new TransactionClient({ ...options, timestamp });
    const server = (own: TransactionClient) => new SqlNode({ client: own, runtime: clock, now, log: () => undefined });
    const [first, second] = [server(client), server(new TransactionClient(options))];
    const sessionOf = (node: SqlNode) => {
      const session = new TestSession(node);
      return async (...statements: string[]): Promise<string> => {
        let result = '';
        for (const sql of statements) result = await clock.run(session.run(sql));
        return result;
      };
    };
    const other = sessionOf(second);
    await other('CREATE TABLE t (id INT PRIMARY KEY, a INT)', 'CREATE TABLE u (id INT PRIMARY KEY, a INT)');
    const expire = () => clock.run(clock.sleep(SCHEMA_TIMES.leaseMs + SCHEMA_TIMES.commitMs + 1));
    return { clock, link, first, run: sessionOf(first), neighbour: sessionOf(first), other, expire };
  }

  test('a transaction that only reads commits, even without the cluster', async () => {
    const { run, link, expire } = await setUp();
    await run('BEGIN', 'SELECT * FROM t');
    await expire();
    link.isCut = true;
    expect(await run('COMMIT')).toBe('0');
  });

  test('a transaction continues and commits if only other tables have changed', async () => {
    const { run, neighbour, other, expire } = await setUp();
    await run('BEGIN', 'INSERT INTO t VALUES (1, 1)');
    await expire();
    await other('CREATE INDEX by_a ON u (a)');
    await neighbour('SELECT * FROM u');
    await run('INSERT INTO t VALUES (2, 2)');
    await expire();
    await run('COMMIT');
    expect(await other('SELECT id FROM t')).toBe('1, 2');
  });

  test.each(['before', 'after'])('a write %s an unnoticed change of its table does not commit', async (when) => {
    const { run, other, expire } = await setUp();
    await run('BEGIN');
    if (when === 'before') await run('INSERT INTO t VALUES (1, 1)');
    await expire();
    await other('CREATE INDEX by_a ON t (a)');
    if (when === 'after') await run('INSERT INTO t VALUES (1, 1)');
    await expect(run('COMMIT')).rejects.toMatchObject({ code: 1412, message: expect.stringContaining('(t)') });
    expect(await other('SELECT id FROM t')).toBe('');
  });

  test('a commit does not rely on a new lease that has expired during its renewal', async () => {
    const { clock, link, run, other, expire } = await setUp();
    await run('BEGIN', 'INSERT INTO t VALUES (1, 1)');
    await expire();
    // The renewal reads the schema at a timestamp that arrives late. The table changes meanwhile.
    link.delaysMs = [0, 4 * SCHEMA_TIMES.changeMs];
    const change = clock.sleep(SCHEMA_TIMES.changeMs).then(() => other('CREATE INDEX by_a ON t (a)'));
    await expect(run('COMMIT')).rejects.toMatchObject({ code: 1412 });
    await change;
  });

  test('a server whose first start has failed can write after its second start', async () => {
    const { clock, link, first, run } = await setUp();
    link.isCut = true;
    await expect(clock.run(first.start())).rejects.toThrow(Unavailable);
    link.isCut = false;
    await clock.run(first.start());
    expect(await run('INSERT INTO t VALUES (1, 1)')).toBe('1');
  });

  test('sessions that wait for a new lease do not wait for the timeouts of each other', async () => {
    const { clock, link, first } = await setUp();
    link.isCut = true;
    const startedAtMs = clock.now();
    await clock.run(Promise.allSettled(Array.from({ length: 10 }, () => new TestSession(first).run('BEGIN'))));
    expect(clock.now() - startedAtMs).toBeLessThan(25_000);
  });
});
