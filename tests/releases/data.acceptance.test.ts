/**
 * Goal: the data and the exports of every release open whole. Method: start a cluster on a directory which the release
 * wrote (`sampleCluster`). Read everything, then continue to write.
 */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { PROJECT_ROOT, TYPESCRIPT_HOOK } from '#grader/root';
import { RELEASED_FILES } from '#harness/testing/released-files';
import { textOf } from '#kit/bytes';
import { connect } from '#server/connect/connect';
import type { Data } from '#server/connect/data';
import type { Database } from '#server/connect/database';
import { killMigration, migratedEntries, oldEntries } from '#server/leveldb/testing/old-database';
import type { ClusterStatus } from '#server/supervisor/cluster-status';
import { callCluster } from '#server/supervisor/control-client';
import { freePorts } from '#server/supervisor/free-ports';
import { SqlClient } from '#sql/protocol/sql-client';
import { callTypekv } from '#tests/cli/testing/call-typekv';
import { CheckoutProgram } from '#tools/release/checkout-program';

const RELEASES = RELEASED_FILES.releasesWith('data');

/** `key-3` and `key-8` were deleted, and `key-2` was put twice. */
const RAW = [1, 2, 4, 5, 6, 7, 9].map((i) => [`key-${i}`, i === 2 ? 'changed' : `value-${i}`]);

/** One transaction wrote 40 accounts. A second one changed the first and the last, and a third deleted one. */
const ACCOUNTS = Array.from({ length: 40 }, (_, i) => i + 10)
  .filter((i) => i !== 20)
  .map((i) => [`account-${i}`, { 10: '70', 49: '130' }[i] ?? '100'.padStart(200, '0')]);

const ALL_ORDERS = 'SELECT id, customer, total, placed, HEX(code), state FROM orders ORDER BY id';
const ORDERS = [
  ['1', 'Zoë', '19.90', '2026-01-02 03:04:05', '89504E47', 'paid'],
  ['2', 'ada', '0.01', null, null, 'open'],
  ['3', 'Ada', '-5.00', '2026-12-31 23:59:59', '00', 'open'],
];

async function entriesOf(data: Data): Promise<string[][]> {
  const entries: string[][] = [];
  for await (const { key, value } of data.scan()) entries.push([textOf(key), textOf(value)]);
  return entries;
}

function needsMigration(release: string): boolean {
  const archive = RELEASED_FILES.of(release);
  const file = 'data/store-1/FORMAT';
  return !archive.has(file) || /format [12]$/m.test(archive.readText(file));
}

test.each(RELEASES.filter(needsMigration))(
  'release %s keeps each entry if its migration is killed',
  async (release) => {
    const [intact, killed] = [0, 1].map(() => mkdtempSync(join(tmpdir(), 'typekv-released-'))) as [string, string];
    for (const directory of [intact, killed]) RELEASED_FILES.of(release).restore(directory, 'data');
    const folders = readdirSync(killed).filter((name) => /^(?:store|scheduler)-\d+$/.test(name));
    expect(folders).toContain('store-1');
    for (const [i, folder] of folders.entries()) {
      // Each folder is killed at another step, from the replacement of FORMAT to the end of the only batch.
      expect(killMigration(join(killed, folder), 4 - (i % 4), TYPESCRIPT_HOOK)).toBe(true);
      expect(await migratedEntries(join(killed, folder))).toEqual(await oldEntries(join(intact, folder)));
    }
    for (const directory of [intact, killed]) rmSync(directory, { recursive: true });
  },
);

describe.each(RELEASES)('release %s', (release) => {
  const typekv = new CheckoutProgram(PROJECT_ROOT);
  const directory = mkdtempSync(join(tmpdir(), 'typekv-released-'));
  const inDirectory = ['--directory', directory];
  const released = RELEASED_FILES.of(release).restoreForTests();
  let database: Database;
  let sqlPort: number;

  async function rows(sql: string): Promise<unknown> {
    const client = await SqlClient.connect(sqlPort);
    return (await client.query(sql).finally(() => client.close())).rows;
  }

  beforeAll(async () => {
    RELEASED_FILES.of(release).restore(directory, 'data');
    const basePort = await freePorts(4);
    sqlPort = basePort + 3;
    const settings = ['--base-port', String(basePort), '--solution', 'reference'];
    await typekv.start(['cluster', ...settings, ...inDirectory], 'Up: store');
    database = await connect({ directory, timeoutMs: 60_000 });
  });

  afterAll(async () => {
    await database?.close();
    await typekv.stop();
    rmSync(directory, { recursive: true });
  });

  test('the raw keys are there', async () => {
    expect(await entriesOf(database.raw)).toEqual(RAW);
  });

  // The first two releases had only raw keys, in one region.
  if (release === 'first' || release === 'second') return;

  test('all regions and transactions are there', async () => {
    expect(await entriesOf(database)).toEqual(ACCOUNTS);
    const status = await callCluster<ClusterStatus>(directory, 'GET', '/status');
    expect(status!.regions.length).toBeGreaterThan(4);
  });

  test('the table has its rows, its indexes and its counter', async () => {
    await typekv.start(['sql', '--port', String(sqlPort), ...inDirectory], 'Press Ctrl-C');
    expect(await rows(ALL_ORDERS)).toEqual(ORDERS);
    // A table keeps the default collation of its release, which ignores case since 0.11.0.
    const ignoresCase = RELEASES.indexOf(release) >= RELEASES.indexOf('0.11.0');
    expect(await rows("SELECT id FROM orders WHERE customer = 'Ada'")).toEqual(ignoresCase ? [['2'], ['3']] : [['3']]);
    await expect(rows("INSERT INTO orders (customer, code) VALUES ('x', X'00')")).rejects.toThrow('Duplicate');
    // The row with the id 4 was deleted.
    await rows("INSERT INTO orders (customer) VALUES ('new')");
    expect(await rows("SELECT id > 4 FROM orders WHERE customer = 'new'")).toEqual([['1']]);
  });

  test('the export restores the keys and tables that were overwritten and deleted since', async () => {
    await database.transaction(async (transaction) => {
      await transaction.put('account-10', '0');
      await transaction.delete('account-49');
    });
    await database.raw.delete('key-9');
    expect(await entriesOf(database)).toContainEqual(['account-10', '0']);
    await rows('DROP TABLE orders');
    const imported = await callTypekv('kv', 'import', join(released, 'export.jsonl'), ...inDirectory);
    expect(imported).toMatchObject({ status: 0 });
    expect([await entriesOf(database.raw), await entriesOf(database)]).toEqual([RAW, ACCOUNTS]);
    // An export of version 0.1.0 has no tables.
    if (release !== '0.1.0') expect(await rows(ALL_ORDERS)).toEqual(ORDERS);
  });
});
