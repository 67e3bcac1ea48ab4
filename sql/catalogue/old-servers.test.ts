/** Goal: a server of 0.11.0 or older is refused by name, and its lease blocks nothing after it has died. */
import { twoServers } from '#sql/session/testing/two-servers';
import { SqlNode } from '#sql/sql-node';

import { putLease, readLeasesNow } from './leases';
import { untilNoOldServer } from './old-servers';
import { SCHEMA_TIMES } from './schema-times';

const { leaseMs } = SCHEMA_TIMES;
const REFUSAL = { code: 1235, message: expect.stringContaining('a SQL server of TypeKV 0.11.0 or older is running') };

async function setUp() {
  const servers = await twoServers();
  const { clock, first } = servers;
  /** Writes the lease of a server that has loaded every version. Only 0.12.0 has a fence. */
  const renew = (release: '0.11.0' | '0.12.0'): Promise<void> =>
    first.client.run(async (transaction) => {
      const expiresAtMs = clock.now() + leaseMs;
      const lease = { node: 'other', version: 99, older: {}, expiresAtMs, featureLevel: 3 };
      putLease(transaction, release === '0.12.0' ? { ...lease, fenceMs: expiresAtMs } : lease);
    });
  return { ...servers, renew, access: { client: first.client, runtime: clock } };
}

test('a server does not start while an old one renews its lease', async () => {
  const { clock, renew, access } = await setUp();
  await clock.run(renew('0.11.0'));
  void clock.sleep(leaseMs / 2).then(() => renew('0.11.0'));
  await expect(clock.run(untilNoOldServer(access))).rejects.toMatchObject(REFUSAL);
});

test.each([
  ['0.11.0', leaseMs / 1_000],
  ['0.12.0', 0],
] as const)('after the last renewal by a server of %s, another one starts in %d s', async (release, seconds) => {
  const { clock, renew, access } = await setUp();
  await clock.run(renew(release));
  const beganAtMs = clock.now();
  await clock.run(untilNoOldServer(access));
  expect(Math.floor((clock.now() - beganAtMs) / 1_000)).toBe(seconds);
});

test('an old server that starts later is logged once, and no change begins, but a lock can be released', async () => {
  const { clock, first, second, renew, pass, access } = await setUp();
  const log: string[] = [];
  await clock.run(new SqlNode({ ...access, now: () => clock.now(), log: (line) => log.push(line) }).start());
  const holder = first.connect();
  await holder.run('LOCK TABLES t WRITE');
  await clock.run(renew('0.11.0'));
  await expect(second.connect().run('DROP TABLE u')).rejects.toMatchObject(REFUSAL);
  await holder.run('UNLOCK TABLES');
  expect(await second.connect().run('UPDATE t SET v = 11')).toBe('1');
  await pass(leaseMs + 1);
  expect(log).toEqual([REFUSAL.message]);
  expect(await second.connect().run('DROP TABLE u', 'SHOW TABLES')).toBe('t');
});

test('a lease has the version of its server', async () => {
  const { clock, access } = await setUp();
  await clock.run(new SqlNode({ ...access, now: () => clock.now(), log: () => undefined, release: '1.2.3' }).start());
  const { leases } = await clock.run(readLeasesNow(access));
  expect(leases.flatMap(({ release }) => release ?? [])).toEqual(['1.2.3']);
});
