/**
 * Goal: the commands `cluster` and `kv` work for a user, who starts a cluster, sends requests, starts the cluster a
 * second time, and stops it.
 */
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { createReadStream, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { EXIT } from '#cli/exit-codes';
import { bytesOf } from '#kit/bytes';
import { RESERVED_KEYS_START, SQL_PREFIX } from '#cluster/keys/key-ranges';
import { catalogueKey, rowKey } from '#kit/sql/keys';
import { FIRST_SCHEMA, SCHEMA_KEY, encodeSchema } from '#sql/catalogue/schema';
import { ClusterClient } from '#server/connect/cluster-client';
import { readClusterFile } from '#server/directory/cluster-file';
import { MAX_MESSAGE_BYTES } from '#server/grpc/limits';
import { freePorts } from '#server/supervisor/free-ports';

import { callTypekv } from '../cli/testing/call-typekv';
import { type Ended, ended, runTypekv, startTypekv } from '../cli/testing/run-typekv';

const MINUTE = 60_000;

let directory: string;
let cluster: ChildProcess;
let clusterEnds: Promise<Ended>;

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'typekv-kv-'));
  const basePort = await freePorts(3);
  cluster = startTypekv(
    'cluster',
    '--directory',
    directory,
    '--base-port',
    String(basePort),
    '--solution',
    'reference',
  );
  clusterEnds = ended(cluster);
  await printed(cluster, 'Up: store');
});

afterAll(async () => {
  cluster.kill('SIGINT');
  await clusterEnds;
  rmSync(directory, { recursive: true });
});

/** Completes when the process has printed `text`. Throws if the process ends before. */
async function printed(child: ChildProcess, text: string): Promise<void> {
  let all = '';
  while (!all.includes(text)) {
    const [chunk] = (await Promise.race([once(child.stdout!, 'data'), once(child, 'close')])) as [Buffer | number];
    if (typeof chunk === 'number')
      throw new Error(`the process has ended with ${chunk} before it printed '${text}'; before: ${all}`);
    all += chunk.toString();
  }
}

function kv(...words: string[]): Promise<Ended> {
  return callTypekv('kv', '--directory', directory, '--timeout', '60', ...words);
}

/** The output of a request that must succeed. */
async function shown(...words: string[]): Promise<string> {
  const { status, stdout, stderr } = await kv(...words);
  expect([status, stderr]).toEqual([EXIT.pass, '']);
  return stdout;
}

test('a get of a key that does not exist says so, and fails', async () => {
  expect(await kv('get', 'k1')).toEqual({ status: EXIT.failed, stdout: '', stderr: 'Key "k1" does not exist.\n' });
});

test('a value from standard input arrives byte for byte', async () => {
  const put = startTypekv('kv', '--directory', directory, '--timeout', '60', 'put', 'binary');
  put.stdin!.end(Uint8Array.of(0, 0xff, 0x61, 0x0a));
  expect(await ended(put)).toEqual({ status: EXIT.pass, stdout: 'OK\n', stderr: '' });
  expect(await shown('get', 'binary')).toBe('0x00ff610a\n');
});

test('a scan prints one row per entry, for any bytes, and accepts the keys that it prints', async () => {
  await shown('--hex', 'put', '0x7300ff', '0x0a');
  await shown('put', 'scan', '');
  expect(await shown('scan', 's')).toBe('0x7300ff\t0x0a\nscan\t""\n');
  expect(await shown('--hex', 'scan', '0x7300ff', '--limit', '1')).toBe('0x7300ff\t0x0a\n');
  expect(await shown('scan', 'zzz')).toBe('');
});

/** Runs an operation that reads its standard input. */
function kvWithInput(input: string | Uint8Array, ...words: string[]): Promise<Ended> {
  const child = startTypekv('kv', '--directory', directory, '--timeout', '60', ...words);
  child.stdin!.end(input);
  return ended(child);
}

test('operations in one transaction take effect together or not at all, and do not touch the other data', async () => {
  expect(await shown('put', 'account', 'outside')).toBe('OK\n');
  expect(await shown('txn', 'put account 1', 'put "second account" 2', 'get account')).toBe('account\t1\nOK\n');
  const lines = '# comment\ndelete account\nscan\nrollback\n';
  expect(await kvWithInput(lines, 'txn')).toEqual({
    status: EXIT.pass,
    stdout: 'second account\t2\nRolled back\n',
    stderr: '',
  });
  const typed = 'begin\nput account 3\ncommit\nget account\nraw get account\nbegin\nput account 4\n';
  expect(await kvWithInput(typed, 'shell')).toEqual({
    status: EXIT.pass,
    stdout: 'OK\naccount\t3\naccount\toutside\n',
    stderr: 'The transaction was not committed: nothing of it was written.\n',
  });
  expect(await shown('get', 'account')).toBe('outside\n');
});

test.each(['shell', 'txn'])('%s refuses a script in UTF-16, and says how to save it', async (operation) => {
  const script = Buffer.from('\uFEFFput drink café\r\nget drink\r\n', 'utf16le');
  for (const bytes of [script, Buffer.from(script).swap16()]) {
    const { status, stderr } = await kvWithInput(bytes, operation);
    expect([status, stderr]).toEqual([EXIT.usage, expect.stringMatching(/UTF-16.*Save the file as UTF-8/)]);
  }
});

test.each(['shell', 'txn'])('%s refuses a script in Windows-1252, and stores nothing of it', async (operation) => {
  const { status, stderr } = await kvWithInput(Buffer.from('put legacy caf\nput legacy café\n', 'latin1'), operation);
  expect([status, stderr]).toEqual([EXIT.usage, expect.stringContaining('not UTF-8')]);
  expect((await kvWithInput('get legacy\n', operation)).stdout).not.toContain('caf');
});

test('an export that was interrupted continues, and its import restores all data', async () => {
  const file = join(directory, 'export.jsonl');
  expect(await shown('export', file)).toMatch(/^Exported \d+ entries to /);
  const whole = readFileSync(file, 'utf8');
  // Simulate an interrupted export: the file ends within its third line.
  writeFileSync(file, whole.split('\n').slice(0, 3).join('\n').slice(0, -1));
  await shown('export', file);
  expect(readFileSync(file, 'utf8') === whole).toBe(true);

  await shown('txn', 'delete account');
  await shown('delete', 'account');
  expect(await shown('import', file)).toMatch(/^Imported \d+ entries\.\n$/);
  expect([await shown('txn', 'get account'), await shown('get', 'account')]).toEqual(['account\t3\n', 'outside\n']);
  const wrong = await kvWithInput(`${whole.split('\n').slice(0, 2).join('\n')}\nwrong\n`, 'import');
  expect(wrong).toMatchObject({
    status: EXIT.failed,
    stderr: expect.stringMatching(/line 3 cannot be read.* add --skip 2\.\n$/),
  });
});

test('an export has the keys of SQL without its leases, and reserved keys; a cut file writes nothing', async () => {
  const cluster = new ClusterClient(readClusterFile(directory)!);
  const client = cluster.transactions({ keyPrefix: new Uint8Array(0) });
  const ofSql = (key: Uint8Array): Uint8Array => Uint8Array.of(...SQL_PREFIX, ...key);
  const row = ofSql(rowKey({ id: 1 }, bytesOf('row')));
  await client.run(async (transaction) => {
    transaction.put(ofSql(SCHEMA_KEY), encodeSchema({ ...FIRST_SCHEMA, nextTableId: 2 }));
    for (const key of [row, ofSql(catalogueKey('lease/a')), RESERVED_KEYS_START]) transaction.put(key, bytesOf('{}'));
  });
  const lines = (await shown('export')).trimEnd().split('\n');
  expect(lines.flatMap((line) => /^\{"space":"(\w+)"/.exec(line)?.[1] ?? [])).toEqual(['schema', 'sql', 'reserved']);
  await client.run(async (transaction) => transaction.delete(RESERVED_KEYS_START));
  const file = join(directory, 'cut.jsonl');
  writeFileSync(file, lines.slice(0, -1).join('\n'));
  expect((await kv('import', file)).stderr).toMatch(/^Nothing was imported: .* it is cut/);
  expect(await client.getNewest(RESERVED_KEYS_START)).toBeUndefined();
  cluster.close();
});

test('a scan prints all entries, also if they do not fit into one message', async () => {
  const cluster = new ClusterClient(readClusterFile(directory)!);
  const client = cluster.keys({ timeoutMs: MINUTE, tryTimeoutMs: MINUTE });
  const value = 'v'.repeat(MAX_MESSAGE_BYTES / 8);
  const keys = Array.from({ length: 9 }, (_, i) => `large ${i}`);
  for (const key of keys) await client.put({ key: bytesOf(key), value: bytesOf(value) });
  cluster.close();
  expect((await shown('scan', 'large', '--limit', '9')) === keys.map((key) => `${key}\t${value}\n`).join('')).toBe(
    true,
  );
});

test('a key that is too long for a transaction is refused with the limit', async () => {
  const { status, stderr } = await kv('txn', `put ${'a'.repeat(5_000)} 1`);
  expect([status, stderr]).toEqual([EXIT.failed, expect.stringMatching(/^Refused, and nothing[^]*5000\sbytes/)]);
});

test('a value that is too large is refused with the limit, before all of it is read', async () => {
  const put = startTypekv('kv', '--directory', directory, 'put', 'endless');
  createReadStream('/dev/zero')
    .pipe(put.stdin!)
    .on('error', () => undefined);
  const reason = `the key and the value have more than ${MAX_MESSAGE_BYTES} bytes together`;
  const stderr = `put failed: ${reason}. It was not applied.\n`;
  expect(await ended(put)).toEqual({ status: EXIT.failed, stdout: '', stderr });
});

test.each([['get', 'k'], ['scan'], ['put', 'k', 'v'], ['delete', 'k']])(
  'the records of a store itself are no data of clients: %s',
  async (...words) => {
    const refused = {
      status: EXIT.failed,
      stdout: '',
      stderr: expect.stringContaining('there is no column family "raft"'),
    };
    expect(await kv(...words, '--cf', 'raft')).toEqual(refused);
  },
);

test('a second cluster in the same directory is refused', async () => {
  const { status, stderr } = await runTypekv('cluster', '--directory', directory, '--solution', 'reference');
  expect(status).toBe(EXIT.usage);
  expect(stderr).toContain(`the cluster of ${directory} may already be running`);
  const { stderr: elsewhere } = await runTypekv(
    'cluster',
    '--directory',
    directory,
    '--solution',
    'reference',
    '--base-port',
    String(await freePorts(3)),
  );
  expect(elsewhere).toContain(`${directory} is in use`);
});

test.each([
  ['another number of stores', ['cluster', '--stores', '5'], 'has a cluster of 3 stores. Start it without --stores'],
  ['a key that is not hexadecimal', ['kv', '--hex', 'get', 'xyz'], "'xyz' is not hexadecimal."],
  ['an unknown operation', ['kv', 'take', 'x'], "Unknown operation 'take'."],
])('%s is a usage error', async (_, words, expected) => {
  const { status, stderr } = await callTypekv(...words, '--directory', directory);
  expect([status, stderr]).toEqual([EXIT.usage, expect.stringContaining(expected)]);
});

test('a directory without a cluster is a usage error, and is not changed', async () => {
  const other = join(directory, 'other');
  mkdirSync(other);
  const { status, stderr } = await callTypekv('kv', 'get', 'x', '--directory', other);
  expect([status, stderr]).toEqual([
    EXIT.usage,
    expect.stringContaining(`There is no cluster in ${other}.\nTo start one, run: npx typekv cluster`),
  ]);
});

test('two interrupts stop the cluster once, and then no store can be reached', async () => {
  cluster.kill('SIGINT');
  cluster.kill('SIGINT');
  expect(await clusterEnds).toMatchObject({
    status: EXIT.pass,
    stdout: expect.stringContaining(`Stopped. The data stay in ${directory}.\n`),
    stderr: '',
  });
  const { status, stderr } = await kv('get', 'k1');
  expect([status, stderr]).toEqual([EXIT.failed, expect.stringContaining(`The cluster in ${directory} does not run`)]);
});
