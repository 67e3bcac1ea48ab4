/**
 * Goal: the settings of a machine change neither a grade nor the way to a cluster. Method: run commands with variables
 * that the machines of a campus have. The proxy is a server on loopback that only counts its connections.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';

import { EXIT } from '#cli/exit-codes';
import { PROJECT_ROOT } from '#grader/root';
import type { GradeResults } from '#grader/run/results';
import { inDelete } from '#grader/run/testing/broken-solution';
import { freePorts } from '#server/supervisor/free-ports';

import { type Ended, ended, withoutNpm } from './testing/run-typekv';

// The output of a solution is part of the trace, so the trace hash shows what the solution has seen.
const solution = inDelete(
  "console.log(String(new Date(0)), 'i'.toLocaleUpperCase(), 'ä'.localeCompare('z'), (1234.5).toLocaleString(), " +
    "'last' in []);",
);
const inFolder = (name: string): string => join(solution.folder, name);

let proxied = 0;
const proxy = createServer((socket) => {
  proxied++;
  socket.destroy();
});

let proxies: NodeJS.ProcessEnv;
let expected: unknown;

beforeAll(async () => {
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  proxies = { http_proxy: url, https_proxy: url, no_proxy: '', NO_PROXY: '', NODE_USE_ENV_PROXY: '1' };
  writeFileSync(inFolder('preload.js'), "Object.defineProperty(Array.prototype, 'last', { value() {} });");
  expected = await grade({ TZ: 'UTC', LC_ALL: 'C' });
});

afterAll(() => {
  proxy.close();
  solution.discard();
});

function run(variables: NodeJS.ProcessEnv, ...words: string[]): Promise<Ended> {
  const env = { ...withoutNpm(), ...variables };
  return ended(spawn(process.execPath, [join(PROJECT_ROOT, 'typekv'), ...words], { cwd: solution.folder, env }));
}

/** The points and trace hashes of a simulated test and of the test on real sockets. All points must be earned. */
async function grade(variables: NodeJS.ProcessEnv): Promise<unknown> {
  const words = 'grade lab1 --test delete --test real-grpc --seeds 1 --workers 1 --no-type-check --json results.json';
  expect(await run(variables, ...words.split(' '), '--solution', solution.folder)).toMatchObject({ status: EXIT.pass });
  const { parts } = JSON.parse(readFileSync(inFolder('results.json'), 'utf8')) as GradeResults;
  return parts[0]!.tests.map(({ id, earned, traceHash }) => [id, earned, traceHash]);
}

test.each<[string, () => NodeJS.ProcessEnv]>([
  ['a proxy', () => proxies],
  ['another language and time zone', () => ({ LC_ALL: 'tr_TR.UTF-8', LANG: 'de_DE.UTF-8', TZ: 'Asia/Kathmandu' })],
  ['a preloaded module', () => ({ NODE_OPTIONS: `--require ${JSON.stringify(inFolder('preload.js'))}` })],
  ['options of Node', () => ({ NODE_OPTIONS: '--disable-proto=throw --enable-source-maps --conditions=reference' })],
  ['variables of libraries', () => ({ LOCKDOWN_LOCALE_TAMING: 'unsafe', NODE_ENV: 'production', FORCE_COLOR: '3' })],
  ['no home and no temporary folder', () => ({ HOME: inFolder('preload.js/home'), TMPDIR: inFolder('missing') })],
])('a machine with %s gives the same points and trace hashes', async (_, variables) => {
  expect(await grade(variables())).toEqual(expected);
  expect(proxied).toBe(0);
});

test('a cluster, its clients and its actions work without the proxy of the machine', async () => {
  const start = `cluster --detach --stores 2 --solution reference --base-port ${await freePorts(2)}`;
  const statuses: unknown[] = [];
  for (const line of [start, 'kv put a 1', 'cluster status', 'cluster stop'])
    statuses.push((await run(proxies, ...line.split(' '))).status);
  expect([statuses, proxied]).toEqual([[EXIT.pass, EXIT.pass, EXIT.pass, EXIT.pass], 0]);
});
