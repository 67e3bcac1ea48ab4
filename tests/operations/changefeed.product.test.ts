/**
 * Goal: the command `changefeed` prints each change once (even if a store is killed), resumes where it stopped, and can
 * copy one cluster into another. Method: start two clusters of real processes, and compare the output with the
 * transactions that ran.
 */
import type { ChildProcess } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { EXIT } from '#cli/exit-codes';
import { RESERVED_KEYS_START, SQL_PREFIX } from '#cluster/keys/key-ranges';
import { storeProgram } from '#operations/store-program';
import { bytesOf, textOf } from '#kit/bytes';
import { ClusterClient } from '#server/connect/cluster-client';
import { freePorts } from '#server/supervisor/free-ports';
import { LocalCluster } from '#server/supervisor/local-cluster';
import { waitUntil } from '#server/system/waiting';
import { FIRST_SCHEMA, SCHEMA_KEY, encodeSchema } from '#sql/catalogue/schema';

import { callTypekv } from '../cli/testing/call-typekv';
import { type Ended, ended, startTypekv } from '../cli/testing/run-typekv';

const TRANSACTIONS = 60;

interface Place {
  readonly directory: string;
  readonly cluster: LocalCluster;
  readonly client: ClusterClient;
}

let source: Place;
let target: Place;

beforeAll(async () => {
  source = await start(3);
  target = await start(1);
});

afterAll(async () => {
  for (const place of [source, target]) await stop(place);
});

async function stop({ client, cluster, directory }: Place): Promise<void> {
  client.close();
  await cluster.stop();
  rmSync(directory, { recursive: true, force: true });
}

async function start(stores: number): Promise<Place> {
  const directory = mkdtempSync(join(tmpdir(), 'typekv-changefeed-'));
  const cluster = new LocalCluster({
    directory,
    stores,
    basePort: await freePorts(stores),
    program: storeProgram('reference'),
  });
  await cluster.start();
  return { directory, cluster, client: new ClusterClient(cluster.record) };
}

/** Runs transactions with two keys each. */
async function write({ client }: Place, prefix: string, count: number): Promise<void> {
  const transactions = client.transactions();
  for (let i = 1; i <= count; i++)
    await transactions.run(async (transaction) => {
      for (const key of ['a', 'b']) transaction.put(bytesOf(`${prefix}/${key}`), bytesOf(String(i)));
    });
}

async function dataOf({ client }: Place): Promise<Record<string, string>> {
  const entries = await (await client.transactions().begin()).scan({ limit: 100 });
  return Object.fromEntries(entries.map(({ key, value }) => [textOf(key), textOf(value)]));
}

/** Runs a feed up to the present. */
function feedOnce({ directory }: Place, ...words: string[]): Promise<Ended> {
  return callTypekv('changefeed', '--directory', directory, '--once', ...words);
}

interface Line {
  readonly key: string;
  readonly value: string | null;
  readonly timestamp: string;
}

function linesIn(output: string): Line[] {
  return output
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Line);
}

/** Completes when the process has printed `count` lines. */
function printed(child: ChildProcess, count: number): Promise<void> {
  let lines = 0;
  return new Promise((resolve) =>
    child.stdout!.on('data', (chunk: Buffer) => {
      lines += chunk.toString().split('\n').length - 1;
      if (lines >= count) resolve();
    }),
  );
}

test('it prints each change once, in commit order, while the store that leads the region is killed', async () => {
  const feed = startTypekv('changefeed', '--directory', source.directory, '--prefix', 'killed/', '--from', '0');
  const [end, isPrinted] = [ended(feed), printed(feed, 2 * TRANSACTIONS)];
  await write(source, 'killed', TRANSACTIONS / 2);
  const { regions } = await source.cluster.status();
  await source.cluster.kill(regions[0]!.leader!);
  await write(source, 'killed', TRANSACTIONS / 2);
  const all = await feedOnce(source, '--prefix', 'killed/', '--from', '0');
  await isPrinted;
  feed.kill('SIGINT');
  const { status, stdout } = await end;
  expect([status, all.status]).toEqual([EXIT.pass, EXIT.pass]);
  const lines = linesIn(stdout);
  const values = Array.from({ length: TRANSACTIONS }, (_, i) => String((i % (TRANSACTIONS / 2)) + 1));
  expect(lines.map(({ key, value }) => `${key} ${value}`)).toEqual(
    values.flatMap((value) => [`killed/a ${value}`, `killed/b ${value}`]),
  );
  expect(all.stdout).toBe(stdout);
});

test('with a position file, it continues where it was', async () => {
  const words = ['--prefix', 'later/', '--position', join(source.directory, 'position')];
  await feedOnce(source, ...words);
  await write(source, 'later', 1);
  const first = await feedOnce(source, ...words);
  expect(linesIn(first.stdout)).toMatchObject([{ key: 'later/a' }, { key: 'later/b' }]);
  expect((await feedOnce(source, ...words)).stdout).toBe('');
});

test('a later --from leaves out changes after the position', async () => {
  const words = ['--prefix', 'out/', '--position', join(source.directory, 'left-out')];
  await feedOnce(source, ...words);
  await write(source, 'out', 2);
  const all = linesIn((await feedOnce(source, '--prefix', 'out/', '--from', '0')).stdout);
  expect(linesIn((await feedOnce(source, ...words, '--from', all[0]!.timestamp)).stdout)).toEqual(all.slice(2));
});

test('two clusters that copy each other have the same data, and copy each transaction once', async () => {
  const copy = async (from: Place, to: Place): Promise<void> => {
    const { status, stderr } = await feedOnce(from, '--copy-to', to.directory);
    expect([status, stderr]).toEqual([EXIT.pass, '']);
  };
  await write(source, 'source', 2);
  await write(target, 'target', 2);
  for (let i = 0; i < 2; i++) {
    await copy(source, target);
    await copy(target, source);
  }
  const data = await dataOf(source);
  expect(data).toMatchObject({ 'source/a': '2', 'target/b': '2' });
  expect(await dataOf(target)).toEqual(data);
  const feed = await feedOnce(source, '--prefix', 'source/', '--from', '0');
  expect(linesIn(feed.stdout)).toHaveLength(4);
});

/** Completes when the process says that it waits, or has ended. */
function waits(child: ChildProcess): Promise<unknown> {
  return new Promise((resolve) => child.once('exit', resolve).stderr!.once('data', resolve));
}

test('a feed that starts while its source or its target has no majority waits for it', async () => {
  const place = await start(2);
  try {
    await write(place, 'outage', 1);
    await write(target, 'inbound', 1);
    place.cluster.pause(2);
    const feeds = [
      ['--directory', place.directory, '--prefix', 'outage/', '--from', '0'],
      ['--directory', place.directory, '--prefix', 'outage/', '--copy-to', target.directory],
      ['--directory', target.directory, '--prefix', 'inbound/', '--copy-to', place.directory],
      ['--directory', place.directory, '--table', 'missing'],
    ].map((words) => startTypekv('changefeed', '--once', ...words));
    const ends = Promise.all(feeds.map((feed) => ended(feed)));
    await Promise.all(feeds.map(waits));
    place.cluster.resume(2);
    const results = await ends;
    expect(results.map(({ status }) => status)).toEqual([EXIT.pass, EXIT.pass, EXIT.pass, EXIT.usage]);
    expect(linesIn(results[0]!.stdout)).toMatchObject([{ key: 'outage/a' }, { key: 'outage/b' }]);
    for (const each of [place, target]) expect(await dataOf(each)).toMatchObject({ 'outage/a': '1', 'inbound/a': '1' });
  } finally {
    await stop(place);
  }
});

describe('a source with data that a copy would leave out', () => {
  let place: Place;
  const copy = (): string[] => ['changefeed', '--directory', place.directory, '--copy-to', target.directory];
  const put = (keyPrefix: Uint8Array, key: Uint8Array, value: Uint8Array): Promise<void> =>
    place.client.transactions({ keyPrefix }).run(async (transaction) => transaction.put(key, value));

  beforeAll(async () => void (place = await start(1)));
  afterAll(() => stop(place));

  test('ends the copy that follows it, as soon as it has a raw key', async () => {
    await write(place, 'followed', 1);
    const end = ended(startTypekv(...copy()));
    await waitUntil(
      async () => ('followed/a' in (await dataOf(target)) ? { result: undefined } : { what: 'a copy' }),
      {},
    );
    await place.client.keys().put({ cf: 'write', key: bytesOf('raw'), value: bytesOf('1') });
    expect(await end).toMatchObject({ status: EXIT.usage, stderr: expect.stringContaining('has raw keys,') });
  });

  test('is refused before anything is copied, and the advice copies the keys of transactions', async () => {
    const view = { database: 'test', name: 'one', columns: ['1'], query: 'SELECT 1' };
    await put(SQL_PREFIX, SCHEMA_KEY, encodeSchema({ ...FIRST_SCHEMA, views: [view] }));
    await put(RESERVED_KEYS_START, bytesOf('key'), bytesOf('1'));
    await write(place, 'refused', 1);
    const { status, stderr } = await callTypekv(...copy(), '--once');
    expect([status, stderr]).toEqual([EXIT.usage, expect.stringMatching(/SQL tables and raw keys and reserved keys/)]);
    expect(await dataOf(target)).not.toHaveProperty(['refused/a']);
    const [, option] = /add (\S+) for all/.exec(stderr)!;
    expect(await callTypekv(...copy(), '--once', option!)).toMatchObject({ status: EXIT.pass });
    expect(await dataOf(target)).toHaveProperty(['refused/a'], '1');
  });
});

test('a position does not continue in another cluster, unless the user follows the advice', async () => {
  const file = join(source.directory, 'moved');
  const feed = (place: Place, ...more: string[]): Promise<Ended> => feedOnce(place, '--position', file, ...more);
  await feed(source);
  const { status, stderr } = await feed(target);
  expect([status, stderr]).toEqual([EXIT.usage, expect.stringContaining('another cluster')]);
  // An import moves the timestamps past those of its export.
  await target.client.scheduler!.client.advanceTimestamps(await source.client.scheduler!.client.timestamp());
  rmSync(file);
  expect(await feed(target, .../--from \d+/.exec(stderr)![0].split(' '))).toMatchObject({ status: EXIT.pass });
});
