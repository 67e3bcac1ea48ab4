/**
 * Goal: each way into a cluster names the real cause of a failed connection, and a busy program connects.
 * Method: a table of causes, crossed with the ways in. Each cell is a process of its own, and all share one cluster.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { startStoreServer } from '#server/grpc/serve/serve';
import { TestAuthority } from '#server/grpc/testing/certificates';
import { freePorts } from '#server/supervisor/free-ports';

import { ended, runTypekv, withoutNpm } from '../cli/testing/run-typekv';

const [authority, otherAuthority] = [new TestAuthority(), new TestAuthority()];
const { ca, tokenFile } = authority;
const { cert, key } = authority.issue('IP:127.0.0.1');
const directory = mkdtempSync(join(tmpdir(), 'typekv-causes-'));
let basePort: number;

beforeAll(async () => {
  basePort = await freePorts(2);
  const security = ['--ca', ca, '--cert', cert, '--key', key, '--token-file', tokenFile];
  const store = ['--stores', '1', '--replicas', '1', '--listen', `127.0.0.1:${basePort}`, '--solution', 'reference'];
  expect(await runTypekv('cluster', '--detach', '--directory', directory, ...store, ...security)).toMatchObject({
    status: 0,
  });
});

afterAll(async () => {
  await runTypekv('cluster', 'stop', '--directory', directory);
  rmSync(directory, { recursive: true, maxRetries: 5 });
  for (const one of [authority, otherAuthority]) one.remove();
});

const CONNECTED = 'connected';

/** So long that a cell would outlast the test if it waited for its timeout. */
const HOUR_SECONDS = 3_600;

interface Conditions {
  /** JavaScript that the process runs just before its first attempt to connect. */
  readonly beforeConnect?: string;
  /** For the way in by address. Default: the cluster's store. */
  readonly address?: string;
}

/** Starts Node with few file descriptors, so that a process can use them up. */
function startNode(words: readonly string[], { beforeConnect = '' }: Conditions): ChildProcess {
  const preload = join(mkdtempSync(join(authority.folder, 'preload-')), 'preload.cjs');
  writeFileSync(
    preload,
    `const { prototype } = require('node:net').Socket;
    const { connect } = prototype;
    prototype.connect = function (...parameters) {
      prototype.connect = connect;
      ${beforeConnect};
      return connect.apply(this, parameters);
    };`,
  );
  const limited = ['-c', 'ulimit -n 256 && exec "$@"', 'sh', process.execPath, '-r', preload, ...words];
  return spawn('sh', limited, { cwd: PROJECT_ROOT, env: withoutNpm() });
}

/** The error of `connect`, which must have the documented type. */
async function program(place: object, conditions: Conditions): Promise<string> {
  const code = `const { connect, Unavailable } = require(${JSON.stringify(require.resolve('#server/connect/connect'))});
    connect(${JSON.stringify({ ...place, timeoutMs: HOUR_SECONDS * 1_000 })}).then(
      (db) => db.close().then(() => console.log('${CONNECTED}')),
      (error) => console.log(error instanceof Unavailable ? error.message : 'an error of another type'),
    );`;
  const child = startNode(['-r', require.resolve('#harness/typescript/register'), '-e', code], conditions);
  return (await ended(child)).stdout.trim();
}

/** The error output of a command. Without any, it has connected if it prints `success`. A server is then stopped. */
async function command(words: readonly string[], success: string, conditions: Conditions): Promise<string> {
  const child = startNode([join(PROJECT_ROOT, 'typekv'), ...words, '--directory', directory], conditions);
  if (words[0] === 'sql') child.stdout!.once('data', () => child.kill('SIGKILL'));
  const { stdout, stderr } = await ended(child);
  return stderr === '' && stdout.includes(success) ? CONNECTED : stderr.replace(/\s+/g, ' ');
}

const WAYS_IN: Readonly<Record<string, (conditions: Conditions) => Promise<string>>> = {
  directory: (conditions) => program({ directory }, conditions),
  address: ({ address = `127.0.0.1:${basePort}`, ...conditions }) => program({ address, ca, tokenFile }, conditions),
  kv: (conditions) => command(['kv', 'put', 'a', 'b', '--timeout', String(HOUR_SECONDS)], 'OK', conditions),
  sql: (conditions) => command(['sql', '--port', String(basePort + 1)], 'serves SQL', conditions),
  status: (conditions) => command(['cluster', 'status'], 'scheduler', conditions),
};

/** The words by which a user recognizes each cause, and each wrong explanation. */
const REPORTS = {
  [CONNECTED]: /^connected$/,
  stopped: /does not run|No cluster runs/,
  'wrong authority': /not signed by the authority/,
  expired: /certificate has expired/,
  'wrong token': /the token is wrong/,
  'missing file': /token cannot be read: ENOENT/,
  'no descriptors': /too many open files/,
  'wrong explanation': /Internal error|too many requests|may be encrypted|firewall|no answer|bug in/,
};

async function tryAllWays(conditions: Conditions = {}): Promise<object> {
  const cells = Object.entries(WAYS_IN).map(async ([way, enter]) => {
    const text = await enter(conditions);
    const named = Object.entries(REPORTS).filter(([, words]) => words.test(text));
    return [way, named.length === 1 ? named[0]![0] : text] as const;
  });
  return Object.fromEntries(await Promise.all(cells));
}

/** @param change changes or removes the file. It is restored afterwards */
async function withChanged(file: string, change: () => void, conditions?: Conditions): Promise<object> {
  const original = readFileSync(file);
  change();
  return tryAllWays(conditions).finally(() => writeFileSync(file, original, { mode: 0o600 }));
}

/** A cluster does not start with an expired certificate. So its files get one, and so does a server of this process. */
async function withExpiredCertificate(): Promise<object> {
  const security = authority.security('IP:127.0.0.1', -1);
  const handlers = { calls: { rawPut: () => Promise.reject(new Error('not called')) }, receive: () => undefined };
  const server = await startStoreServer({ listen: '127.0.0.1:0', security, handlers });
  const expire = (): void => {
    writeFileSync(cert, security.identity!.certificate);
    writeFileSync(key, security.identity!.key);
  };
  const ownKey = readFileSync(key);
  return withChanged(cert, expire, { address: server.address }).finally(() => {
    writeFileSync(key, ownKey);
    return server.stop();
  });
}

const USE_UP_FILES = `try { for (;;) require('node:fs').openSync('/dev/null'); } catch {}`;
const PAUSE = 'setImmediate(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 3000))';

test.each<[cause: string, reported: keyof typeof REPORTS, arrange: () => Promise<object>]>([
  ['a busy program', CONNECTED, () => tryAllWays({ beforeConnect: PAUSE })],
  ['a wrong authority', 'wrong authority', () => withChanged(ca, () => copyFileSync(otherAuthority.ca, ca))],
  ['an expired certificate', 'expired', withExpiredCertificate],
  ['a wrong token', 'wrong token', () => withChanged(tokenFile, () => writeFileSync(tokenFile, 'x'.repeat(32)))],
  ['a missing file', 'missing file', () => withChanged(tokenFile, () => rmSync(tokenFile))],
  ['no descriptors', 'no descriptors', () => tryAllWays({ beforeConnect: USE_UP_FILES })],
  // This row is the last, because the others need the cluster.
  [
    'a stopped cluster',
    'stopped',
    () => runTypekv('cluster', 'stop', '--directory', directory).then(() => tryAllWays()),
  ],
])('with %s, every way in reports "%s" and nothing else', async (_, reported, arrange) => {
  expect(await arrange()).toEqual(Object.fromEntries(Object.keys(WAYS_IN).map((way) => [way, reported])));
});
