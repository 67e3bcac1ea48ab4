/**
 * Goal: after a recovery, each table is right or is named, and the manual's statements repair it. Method: SQL runs on a
 * store in memory. A test sets some ranges of its keys back to an earlier state, as the loss of disks does.
 */
import { VirtualClock } from '#cluster/client/transactions/testing/virtual-clock';
import { TransactionClient } from '#cluster/client/transactions/transaction-client';
import { SQL_PREFIX } from '#cluster/keys/key-ranges';
import { contentOf } from '#cluster/store/testing/driven-cluster';
import { MemoryStore } from '#cluster/transactions/memory-store';
import { transactionCalls } from '#cluster/transactions/transaction-service';
import { bytesOf, concatBytes } from '#kit/bytes';
import type { KeyRange, WriteOperation } from '#kit/engine';
import { lockKey, versionKey } from '#kit/mvcc/keys';
import { encodeLock } from '#kit/mvcc/lock';
import { WriteKind } from '#kit/mvcc/write';
import { catalogueKey, indexPrefix, rowPrefix, tablePrefix } from '#kit/sql/keys';
import type { Schema } from '#kit/sql/schema';
import { contains, rangeOfPrefix } from '#kit/store/key-range';
import { sqlCoprocessor } from '#sql/coprocessor/coprocessor';
import { memoryOptions } from '#sql/memory/memory-options';
import { SqlNode } from '#sql/sql-node';
import { TestSession } from '#sql/testing/memory-sql';

import { recoverTables } from './recover-tables';
import { SCHEMA_KEY, decodeSchema, encodeSchema } from './schema';
import { partKey } from './schema-parts';
import { WHOLE_BYTES_MAX, loadSchema } from './schema-storage';
import { TableImport } from './table-import';

const userKey = (key: Uint8Array): Uint8Array => concatBytes(SQL_PREFIX, key);

function under(prefix: Uint8Array): KeyRange {
  const { start, end } = rangeOfPrefix(userKey(prefix));
  return { start: lockKey(start!), end: lockKey(end!) };
}

const CATALOGUE = under(catalogueKey(''));
const ROWS = under(rowPrefix({ id: 1 }));
const ENTRIES = under(indexPrefix({ id: 1 }, { id: 1 }));

let clock: VirtualClock;
let store: MemoryStore;
let client: TransactionClient;
/** The content of the store before the test's own statements. */
let earlier: readonly WriteOperation[];

beforeEach(async () => {
  clock = new VirtualClock();
  store = await MemoryStore.started();
  const calls: typeof transactionCalls = (_, ...rest) => transactionCalls(store, ...rest);
  const options = await memoryOptions(calls, clock, () => clock.now(), sqlCoprocessor(SQL_PREFIX));
  client = new TransactionClient({ ...options, keyPrefix: SQL_PREFIX });
  await run(
    'CREATE TABLE members (id INT PRIMARY KEY, mail VARCHAR(9), UNIQUE by_mail (mail))',
    'CREATE TABLE notes (id INT PRIMARY KEY, text VARCHAR(9))',
    "INSERT INTO members VALUES (1, 'a')",
    "INSERT INTO notes VALUES (1, 'a')",
  );
  earlier = await contentOf(store.engine);
});

/** Runs statements on a new node, and gives its jobs time to finish. @returns the last result */
function run(...statements: readonly string[]): Promise<string> {
  const node = new SqlNode({ client, runtime: clock, now: () => clock.now(), log: () => undefined });
  const work = async (): Promise<string> => {
    await node.start();
    const session = new TestSession(node);
    let result = '';
    for (const sql of statements) result = await session.run(sql);
    while ((await storedSchema()).jobs.length > 0) await clock.sleep(1_000);
    return result;
  };
  return clock.run(work().finally(() => node.stop()));
}

async function storedSchema(): Promise<Schema> {
  return (await loadSchema(await client.begin())).schema;
}

/** Gives a range its earlier content, and recovers. @returns the names of the tables to rebuild */
async function setBack(range: KeyRange, content = earlier, listed = [range]): Promise<string[]> {
  const deletions = (await contentOf(store.engine)).map(({ cf, key }): WriteOperation => ({ type: 'delete', cf, key }));
  const batch = [...deletions, ...content].filter(({ key }) => contains(range, key));
  if (batch.length > 0) await store.engine.write(batch, { sync: true });
  return (await recoverTables(store.engine, listed)).tables.map(({ name }) => name);
}

/** Leaves the prewrite of a transaction whose client has died. */
async function prewrite(key: Uint8Array, primary: Uint8Array, value: Uint8Array): Promise<Uint8Array> {
  const { startTimestamp } = await client.begin();
  const lock = encodeLock({ primary: userKey(primary), startTimestamp, ttlMs: 1, kind: WriteKind.Put });
  const valueKey = versionKey(userKey(key), startTimestamp);
  await store.engine.write([{ type: 'put', cf: 'lock', key: lockKey(userKey(key)), value: lock }], { sync: true });
  await store.engine.write([{ type: 'put', cf: 'default', key: valueKey, value }], { sync: true });
  return valueKey;
}

test.each<[string, string[], KeyRange]>([
  ['rows', ['members'], ROWS],
  ['index entries', ['members'], ENTRIES],
  ['exactly one table', ['notes'], under(tablePrefix({ id: 2 }))],
  ['a counter', ['notes'], under(catalogueKey('id/2'))],
  ['several tables', ['members', 'notes'], { start: ROWS.start }],
  ['the schema', ['members', 'notes'], under(SCHEMA_KEY)],
  ['all keys', ['members', 'notes'], {}],
  ['raw keys', [], { end: bytesOf('z') }],
])('a range with %s names the tables %j, and a schema with right ids stays as it is', async (_, names, range) => {
  expect(await setBack(range)).toEqual(names);
  expect(await contentOf(store.engine)).toEqual(earlier);
});

test('a table is named if a listed range decides whether one of its locks commits', async () => {
  await prewrite(rowPrefix({ id: 2 }), rowPrefix({ id: 1 }), bytesOf('row'));
  expect(await setBack(ENTRIES)).toEqual(['members']);
  expect(await setBack(ROWS)).toEqual(['members', 'notes']);
});

test('after the schema is lost, a new table is empty, and dropping it deletes no old row', async () => {
  await setBack(CATALOGUE, []);
  expect(await run('CREATE TABLE fresh (id INT PRIMARY KEY)', 'SELECT COUNT(*) FROM fresh')).toBe('0');
  await run('DROP TABLE fresh');
  const isOld = ({ key }: WriteOperation): boolean => !contains(CATALOGUE, key);
  expect((await contentOf(store.engine)).filter(isOld)).toEqual(earlier.filter(isOld));
});

test.each([
  ['CREATE TABLE fresh (id INT PRIMARY KEY)', 'fresh', ''],
  ['TRUNCATE notes', 'notes', ''],
  ['ALTER TABLE notes MODIFY text VARCHAR(9) NOT NULL', 'notes', '1'],
])('after the schema is set back, %s gets no rows of a forgotten table', async (statement, table, ids) => {
  await run('CREATE TABLE forgotten (id INT PRIMARY KEY)', 'INSERT INTO forgotten VALUES (7)');
  await setBack(CATALOGUE);
  expect(await run(statement, `SELECT id FROM ${table}`)).toBe(ids);
});

test('a schema that has not committed yet gets unused ids, too', async () => {
  const schema = await storedSchema();
  const key = await prewrite(SCHEMA_KEY, SCHEMA_KEY, encodeSchema(schema));
  await prewrite(rowPrefix({ id: 7 }), rowPrefix({ id: 7 }), bytesOf('row'));
  await recoverTables(store.engine, []);
  expect(decodeSchema(await store.engine.snapshot().get('default', key))).toEqual({ ...schema, nextTableId: 8 });
});

test('a new index gets no entries of a forgotten one', async () => {
  const addIndex = 'ALTER TABLE notes ADD UNIQUE (text)';
  await run(addIndex);
  await setBack(CATALOGUE);
  expect(await run('DELETE FROM notes', addIndex, "INSERT INTO notes VALUES (2, 'a')")).toBe('1');
});

test('an import gets unused ids, even if it had begun before the recovery', async () => {
  const schema = await storedSchema();
  const exported: Schema = { ...schema, tables: [{ ...schema.tables[0]!, name: 'imported' }] };
  const tables = new TableImport({ client, runtime: clock }, exported, 'export');
  await clock.run(tables.begin(false));
  const begun = await contentOf(store.engine);
  await clock.run(tables.publish());
  await run("INSERT INTO imported VALUES (7, 'later')");
  await setBack(CATALOGUE, begun);
  await clock.run(tables.begin(false).then(() => tables.publish()));
  expect(await run('SELECT COUNT(*) FROM imported')).toBe('0');
});

test.each<[string, KeyRange, KeyRange[], number]>([
  ['stays if the schema is in doubt', CATALOGUE, [CATALOGUE], 1],
  ['stays if it has the only rows, because the schema is from a backup', CATALOGUE, [], 1],
  ['is deleted if its table has all rows', { end: under(tablePrefix({ id: 3 })).start }, [], 0],
])('a copy that the schema calls unfinished %s', async (_, range, listed, rows) => {
  let copying: Promise<WriteOperation[]> | undefined;
  store.before = ({ requests }) => {
    const writesCopy = requests.some(({ put }) => put && contains(under(rowPrefix({ id: 3 })), put.key));
    if (writesCopy) copying ??= contentOf(store.engine);
  };
  await run('ALTER TABLE notes MODIFY text VARCHAR(9) NOT NULL');
  await setBack(range, await copying!, listed);
  await run();
  const snapshot = await client.begin();
  expect(await snapshot.scan({ ...rangeOfPrefix(rowPrefix({ id: 3 })), limit: 9 })).toHaveLength(rows);
});

test('data that wrong code has damaged do not stop a recovery', async () => {
  await prewrite(SCHEMA_KEY, SCHEMA_KEY, bytesOf('no JSON'));
  const key = concatBytes(ROWS.start!, bytesOf('?'));
  for (const cf of ['lock', 'write'])
    await store.engine.write([{ type: 'put', cf, key, value: bytesOf('?') }], { sync: true });
  expect(await setBack(ENTRIES)).toEqual(['members']);
});

describe("the manual's way to rebuild a table", () => {
  const BY_INDEX = "SELECT id FROM members WHERE mail >= 'a' ORDER BY id";

  test.each([
    ['adds the missing entries', ENTRIES, '1, 2'],
    ['removes the entries of lost rows', ROWS, '1'],
  ])('%s', async (_, range, ids) => {
    await run("INSERT INTO members VALUES (2, 'b')");
    await setBack(range);
    expect(await run('ALTER TABLE members FORCE', BY_INDEX)).toBe(ids);
  });

  test('removes the values of a forgotten column, which a new column would show', async () => {
    await run('ALTER TABLE notes ADD secret INT', 'UPDATE notes SET secret = 7');
    await setBack(CATALOGUE);
    expect(await run('ALTER TABLE notes FORCE', 'ALTER TABLE notes ADD n INT', 'SELECT n FROM notes')).toBe('NULL');
  });

  test('finds the duplicates of a unique index, even if a foreign key needs it', async () => {
    await run('ALTER TABLE notes ADD FOREIGN KEY (text) REFERENCES members (mail)');
    await run("INSERT INTO members VALUES (2, 'b')");
    await setBack(ENTRIES);
    await run("INSERT INTO members VALUES (3, 'b')");
    await expect(run('ALTER TABLE members FORCE')).rejects.toThrow("Duplicate entry 'b' for key 'by_mail'");
    await run('ALTER TABLE members DROP INDEX by_mail, ADD INDEX by_mail (mail), FORCE');
    expect(await run('SELECT mail FROM members GROUP BY mail HAVING COUNT(*) > 1')).toBe('b');
    await run("UPDATE members SET mail = 'c' WHERE id = 3");
    expect(await run('ALTER TABLE members DROP INDEX by_mail, ADD UNIQUE by_mail (mail)', BY_INDEX)).toBe('1, 2, 3');
  });
});

describe('with a schema in parts', () => {
  const PART = under(partKey('tables/0'));
  const HEAD = { start: under(SCHEMA_KEY).start, end: under(partKey('')).start };

  beforeEach(async () => {
    await run(`CREATE VIEW large AS SELECT '${'x'.repeat(WHOLE_BYTES_MAX)}' AS x`, 'CREATE DATABASE other');
    earlier = await contentOf(store.engine);
    await run('RENAME TABLE notes TO memos');
  });

  test.each<[string, KeyRange, string[], string]>([
    ['rows', ROWS, ['members'], 'large, members, memos'],
    ['a part', PART, ['members', 'notes'], 'large, members, notes'],
    ['the head', HEAD, ['members', 'notes'], 'large, members, notes'],
  ])('the loss of the last writes of %s leaves a schema that can change', async (_, range, named, shown) => {
    expect(await setBack(range)).toEqual(named);
    expect(await run('ALTER TABLE members ADD age INT', 'CREATE DATABASE third', 'SHOW TABLES')).toBe(shown);
  });
});
