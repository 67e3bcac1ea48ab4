/** Goal: SQL works on a real cluster, with MariaDB's clients, and even while its leader dies. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { injectMutant } from '#grader/mutants/inject-mutant';
import { readMutantsFolder } from '#grader/mutants/mutants-file';
import { PROJECT_ROOT } from '#grader/root';
import { needing } from '#harness/testing/missing-programs';
import { freePorts } from '#server/supervisor/free-ports';
import { SqlServerError, SqlClient } from '#sql/protocol/sql-client';

import { ended, runTypekv, startTypekv } from '../cli/testing/run-typekv';

const directory = mkdtempSync(join(tmpdir(), 'typekv-sql-'));
const processes: ChildProcess[] = [];
let port: number;
let output = '';

beforeAll(async () => {
  const basePort = await freePorts(4);
  port = basePort + 3;
  output = await start('Up: store', 'cluster', '--base-port', String(basePort), '--solution', 'reference');
  await start('Press Ctrl-C', 'sql', '--port', String(port));
});

afterAll(async () => {
  for (const child of processes.reverse()) {
    child.kill('SIGINT');
    await ended(child);
  }
  rmSync(directory, { recursive: true });
});

/** Starts a command that keeps running. @returns its output up to `text` */
function start(text: string, ...words: string[]): Promise<string> {
  return untilPrinted(startTypekv(...words, '--directory', directory), text);
}

async function untilPrinted(child: ChildProcess, text: string): Promise<string> {
  processes.push(child);
  child.stderr!.resume();
  let all = '';
  while (!all.includes(text)) {
    const [chunk] = (await Promise.race([once(child.stdout!, 'data'), once(child, 'close')])) as [Buffer | number];
    if (typeof chunk === 'number')
      throw new Error(`the process has ended with ${chunk} before it printed '${text}': ${all}`);
    all += chunk.toString();
  }
  child.stdout!.resume();
  return all;
}

const withMariadb = needing('mariadb (Debian: mariadb-client)', spawnSync('mariadb', ['--version']).status === 0);

/** Runs a program of MariaDB's clients, which must succeed. @returns what it prints */
async function mariadb(program: string, words: readonly string[], input: string | Buffer = ''): Promise<Buffer> {
  const address = ['-h', '127.0.0.1', '-P', String(port), '-u', 'root'];
  const child = spawn(program, ['--no-defaults', '--default-character-set=utf8mb4', ...address, ...words]);
  const chunks: Buffer[] = [];
  child.stdout.on('data', (chunk: Buffer) => chunks.push(chunk));
  // Ignore write errors: a program that reads no input may have exited already.
  child.stdin.on('error', () => undefined).end(input);
  const { status, stderr } = await ended(child);
  if (status !== 0) throw new Error(`${program} has ended with ${status}: ${stderr}`);
  return Buffer.concat(chunks);
}

withMariadb.test('mariadb-dump and mariadb restore every byte, definition and counter', async () => {
  const bytes = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte)).toString('hex');
  const schema = readFileSync(join(PROJECT_ROOT, 'tests', 'operations', 'testing', 'dumped-schema.sql'), 'utf8');
  const files = `INSERT INTO files VALUES (DEFAULT, 0x${bytes}, _latin1 0x${bytes}), (0xe05c, '', NULL);`;
  await mariadb('mariadb', [], `CREATE DATABASE library; USE library; ${schema} ${files}`);
  const contents = ['shelves', '`book ``list```', 'files', 'placed', 'counted']
    .map((table) => `SHOW CREATE TABLE ${table}; SELECT * FROM ${table} ORDER BY 1;`)
    .join('');
  const read = async (database: string): Promise<string> =>
    (await mariadb('mariadb', [database], contents)).toString('latin1');
  const before = await read('library');

  await mariadb('mariadb', [], 'CREATE DATABASE copied');
  await mariadb('mariadb', ['copied'], await mariadb('mariadb-dump', ['library']));
  const whole = await mariadb('mariadb-dump', ['--single-transaction', '--hex-blob', '--databases', 'library']);
  await mariadb('mariadb', [], 'DROP DATABASE library');
  await mariadb('mariadb', [], whole);

  for (const database of ['copied', 'library']) {
    expect(await read(database)).toBe(before);
    const query = 'SELECT LOWER(HEX(body)), LOWER(HEX(western)), same FROM files, placed WHERE head = 0x00ff';
    expect(String(await mariadb('mariadb', ['-N', database], query))).toBe(`${bytes}\t${bytes}\t1\n`);
  }
});

test('a student runs the server with some parts of lab6, and the reference provides the others', async () => {
  const solution = join(directory, 'solution');
  cpSync(join(PROJECT_ROOT, 'reference', 'lab1'), join(solution, 'lab1'), { recursive: true });
  cpSync(join(PROJECT_ROOT, 'reference', 'lab6a'), join(solution, 'lab6a'), { recursive: true });
  const writer = await SqlClient.connect(port);
  await writer.query('CREATE TABLE visits (id INT PRIMARY KEY)');
  await writer.query('INSERT INTO visits VALUES (1), (2), (3)');
  writer.close();
  const other = await freePorts(1);
  const printed = await start('Press Ctrl-C', 'sql', '--port', String(other), '--solution', solution);
  expect(printed).toContain('Your solution has no lab6b');
  const client = await SqlClient.connect(other);
  expect((await client.query('SELECT COUNT(*) > 2 FROM visits')).rows).toEqual([['1']]);
  client.close();
});

test('a cluster runs on stubs if the reference gives labs 1 to 4, and SQL in memory needs no own lab4', async () => {
  const own = ['--directory', join(directory, 'assumed')];
  const basePort = String(await freePorts(3));
  try {
    expect(
      await runTypekv('cluster', '--detach', '--assume', 'lab1,lab2,lab3,lab4', '--base-port', basePort, ...own),
    ).toMatchObject({
      status: 0,
    });
    expect(await runTypekv('kv', 'txn', 'put a 1', ...own)).toMatchObject({ status: 0 });
  } finally {
    await runTypekv('cluster', 'stop', ...own);
  }
  const other = await freePorts(1);
  const server = startTypekv('sql', '--memory', '--port', String(other), '--solution', 'labs');
  expect(await untilPrinted(server, 'Press Ctrl-C')).toContain(
    'Your solution has no lab4a, lab4b, lab4c, lab6a, lab6b yet',
  );
  const client = await SqlClient.connect(other);
  await client.query('CREATE TABLE t (id INT PRIMARY KEY)');
  expect((await client.query('INSERT INTO t VALUES (1)')).affectedRows).toBe(1);
  client.close();
});

test("a server whose solution writes rows in another format refuses the cluster's tables, and says why", async () => {
  const folder = join(directory, 'other');
  const variations = readMutantsFolder(join(PROJECT_ROOT, 'grader', 'parts', 'lab6a', 'variations'));
  const variation = variations.find(({ name }) => name === 'other-formats')!;
  expect(injectMutant(variation, folder)).toBeUndefined();
  const other = String(await freePorts(1));
  const ended = await runTypekv(
    'sql',
    '--port',
    other,
    '--directory',
    directory,
    '--solution',
    join(folder, 'reference'),
  );
  expect(ended).toMatchObject({
    status: 2,
    stderr: expect.stringContaining('created with another solution of lab6a') as string,
  });
});

const ACCOUNTS = 10;
const CLIENTS = 6;

/** The MySQL error codes after which a transaction has had no effect, and can be retried. */
const REPEATABLE = [1205, 1213];

/** The number of transfers that must commit before the death of the leader, and again after it. */
const COMMITS = 200;

async function transfer(isDone: () => boolean, count: () => void): Promise<void> {
  const client = await SqlClient.connect(port);
  const below = (bound: number): number => Math.floor(Math.random() * bound);
  while (!isDone()) {
    const from = below(ACCOUNTS);
    const to = (from + 1 + below(ACCOUNTS - 1)) % ACCOUNTS;
    try {
      await client.query('BEGIN');
      const { rows } = await client.query(`SELECT balance FROM accounts WHERE id = ${from}`);
      await client.query(`UPDATE accounts SET balance = ${Number(rows[0]![0]) - 5} WHERE id = ${from}`);
      await client.query(`UPDATE accounts SET balance = balance + 5 WHERE id = ${to}`);
      await client.query('COMMIT');
      count();
    } catch (error) {
      // Code 1105 means that the outcome is unknown. The total is the same whether or not the transaction committed.
      if (!(error instanceof SqlServerError && [...REPEATABLE, 1105].includes(error.code))) throw error;
      await client.query('ROLLBACK');
    }
  }
  client.close();
}

test('money is neither lost nor made if the leader dies during transfers', async () => {
  const client = await SqlClient.connect(port);
  await client.query('CREATE TABLE accounts (id INT PRIMARY KEY, balance INT NOT NULL)');
  await client.query(
    `INSERT INTO accounts VALUES ${Array.from({ length: ACCOUNTS }, (_, id) => `(${id}, 100)`).join()}`,
  );
  const leader = /store (\d+) is leader/.exec(output)![1]!;
  const leaderProcess = Number(new RegExp(`store ${leader} .* process (\\d+)`).exec(output)![1]);
  let commits = 0;
  const count = (): void => {
    if (++commits === COMMITS) process.kill(leaderProcess, 'SIGKILL');
  };
  const isDone = (): boolean => commits >= 2 * COMMITS;
  await Promise.all(Array.from({ length: CLIENTS }, () => transfer(isDone, count)));
  expect((await client.query('SELECT SUM(balance), COUNT(*) FROM accounts')).rows).toEqual([['1000', '10']]);
  client.close();
});
