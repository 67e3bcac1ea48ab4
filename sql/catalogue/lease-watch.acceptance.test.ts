/** Open-ended leases: when a server has one, and who ends it. */
import { ClientTransaction } from '#cluster/client/transactions/client-transaction';
import { Unavailable } from '#kit/unavailable';
import { twoServers } from '#sql/session/testing/two-servers';

import { OPEN_END_MS, REGION_UNAVAILABLE, endOverdueLeases, readLeasesNow } from './leases';
import { FIRST_SCHEMA } from './schema';
import { SCHEMA_TIMES } from './schema-times';
import { TableImport } from './table-import';

const { leaseMs } = SCHEMA_TIMES;
const QUERY = 'SELECT v FROM t WHERE id = 1';

afterEach(() => jest.restoreAllMocks());

async function setUp() {
  const servers = await twoServers();
  const { clock, first, pass } = servers;
  const access = { client: first.client, runtime: clock };
  await pass(2_000);
  const openEnds = async (): Promise<number> =>
    (await clock.run(readLeasesNow(access))).leases.filter(({ expiresAtMs }) => expiresAtMs === OPEN_END_MS).length;
  return { ...servers, access, openEnds };
}

test('a query of one key needs no timestamp once the leases are open-ended', async () => {
  const { first, openEnds } = await setUp();
  const { run } = first.connect();
  const begin = jest.spyOn(first.client, 'begin');
  await run(QUERY);
  begin.mockClear();
  expect([await run(QUERY), begin.mock.calls.length, await openEnds()]).toEqual(['10', 0, 2]);
});

test('a server ends the lease of a dead one, but not before its fence', async () => {
  const { second, pass, openEnds } = await setUp();
  second.suspend();
  await pass(leaseMs / 3);
  expect(await openEnds()).toBe(2);
  await pass(leaseMs);
  expect(await openEnds()).toBe(1);
});

test('an import ends the overdue leases if no server runs', async () => {
  const { clock, first, second, pass, access, openEnds } = await setUp();
  first.suspend();
  second.suspend();
  await pass(10 * leaseMs);
  expect(await openEnds()).toBe(2);
  const tables = new TableImport(access, FIRST_SCHEMA, 'snapshot');
  await clock.run(tables.begin(false).then(() => tables.publish()));
  expect(await openEnds()).toBe(0);
});

/** Each message of the waking server takes 10 ms each way, so the end of its lease meets every step of its renewal. */
test.each(Array.from({ length: 8 }, (_, i) => 5 + 20 * i))(
  'a server that wakes up %d ms before its lease is ended fails no statement',
  async (delayMs) => {
    const { clock, first, second, pass, access } = await setUp();
    first.suspend();
    second.suspend();
    await pass(2 * leaseMs);
    second.link.distanceMs = 10;
    second.resume();
    const statements = ['UPDATE u SET v = 11', QUERY].map((sql) => second.connect().start(sql));
    await clock.run(clock.sleep(delayMs).then(() => endOverdueLeases(access)));
    await pass(1_000);
    expect(statements.map(({ outcome }) => outcome)).toEqual(['1', '10']);
  },
);

test.each(['TRUNCATE t', 'DROP TABLE t', 'ALTER TABLE t MODIFY v BIGINT', 'LOCK TABLES t WRITE'])(
  'while the lease of a dead server cannot end, %s fails with the reason, and the table stays in use',
  async (sql) => {
    const { first, second, pass } = await setUp();
    jest.spyOn(ClientTransaction.prototype, 'announce').mockRejectedValue(new Unavailable('no answer'));
    second.suspend();
    await pass(2 * leaseMs);
    const failure = { code: 1205, message: expect.stringContaining(REGION_UNAVAILABLE) };
    await expect(first.connect().run(sql)).rejects.toMatchObject(failure);
    expect(await first.connect().run('UPDATE t SET v = 11', QUERY)).toBe('11');
  },
);
