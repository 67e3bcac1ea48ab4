/**
 * Goal: a second user of the machine can use no port, unless an option admits them. Method: the real commands. The
 * second user runs a forwarder, so that each connection through it is theirs.
 */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { get, type IncomingMessage } from 'node:http';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';

import { credentials, status } from '@grpc/grpc-js';

import { TinyKvClient } from '#cluster/services/gen/tinykvpb';
import { PROJECT_ROOT } from '#grader/root';
import { needing } from '#harness/testing/missing-programs';
import { bytesOf } from '#kit/bytes';
import { RawGetRequest } from '#kit/wire/kvrpc';
import { Network } from '#operations/torture/machines/network';
import { readControlFile } from '#server/directory/control-file';
import { DIRECT_CONNECTION } from '#server/grpc/channel/relayed-connection';
import { TestAuthority } from '#server/grpc/testing/certificates';
import { callCluster } from '#server/supervisor/control-client';
import { freePorts } from '#server/supervisor/free-ports';
import { SqlClient } from '#sql/protocol/sql-client';
import { loginAndQuery } from '#sql/testing/login-and-query';
import { CheckoutProgram } from '#tools/release/checkout-program';

const STRANGER = { uid: 54_321, gid: 54_321, cwd: '/' };
const canBeStranger = process.getuid?.() === 0 && spawnSync(process.execPath, ['-v'], STRANGER).status === 0;
const withStranger = needing('a second user (run as root, with a Node that all users may run)', canBeStranger);

const ALLOW = '--allow-other-users';
const REFUSAL = expect.stringMatching(/uid 54321.*--allow-other-users/);
const CLUSTER = ['cluster', '--detach', '--solution=reference', '--stores=1'];

let folder: string;
let typekv: CheckoutProgram;
let port: number;
const forwarders: ChildProcess[] = [];

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'typekv-other-users-'));
  typekv = new CheckoutProgram(PROJECT_ROOT, folder);
  port = await freePorts(2);
});

afterEach(async () => {
  for (const forwarder of forwarders.splice(0)) forwarder.kill();
  await typekv.stop();
  await callCluster(join(folder, '.cluster'), 'POST', '/stop');
  rmSync(folder, { recursive: true });
});

/** @returns a port whose connections reach `target` as those of the second user */
async function asStranger(target: number): Promise<number> {
  const script = `const server = net.createServer((near) => {
    stream.pipeline(near, net.connect(${target}, '127.0.0.1'), near, () => undefined);
  }).listen(0, '127.0.0.1', () => console.log(String(server.address().port)));`;
  const forwarder = spawn(process.execPath, ['-e', script], STRANGER);
  forwarders.push(forwarder);
  return Number(String((await once(forwarder.stdout, 'data'))[0]));
}

async function rawGet(at: number): Promise<object | 'answered'> {
  const client = new TinyKvClient(`127.0.0.1:${at}`, credentials.createInsecure(), DIRECT_CONNECTION);
  const error = await new Promise<object | null>((resolve) =>
    client.rawGet(RawGetRequest.create({ key: bytesOf('key') }), resolve),
  );
  client.close();
  return error ?? 'answered';
}

async function logIn(at: number, password = ''): Promise<object | 'answered'> {
  try {
    (await SqlClient.connect(at, { password })).close();
    return 'answered';
  } catch (error) {
    return error as object;
  }
}

async function strangersMetrics(): Promise<[number, string]> {
  const control = readControlFile(join(folder, '.cluster'))!;
  const headers = { host: `127.0.0.1:${control.port}` };
  const request = get({ host: '127.0.0.1', port: await asStranger(control.port), path: '/metrics', headers });
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  return [response.statusCode!, await text(response)];
}

const DENIED = expect.objectContaining({ code: status.PERMISSION_DENIED, details: REFUSAL });

withStranger.test('a cluster admits a second user only in a start with the option, and logs a refusal', async () => {
  const stranger = await asStranger(port);
  await typekv.run([...CLUSTER, `--base-port=${port}`, ALLOW]);
  expect([await rawGet(stranger), (await strangersMetrics())[0]]).toEqual(['answered', 200]);
  await typekv.run(['cluster', 'stop']);

  await typekv.run(CLUSTER);
  expect([await rawGet(stranger), await rawGet(port)]).toEqual([DENIED, 'answered']);
  expect(await strangersMetrics()).toEqual([403, expect.stringContaining('--status-port')]);
  await typekv.run(['cluster', 'stop']);
  expect(readFileSync(join(folder, '.cluster', 'store-1.log'), 'utf8')).toMatch(/call refused.*uid 54321/);

  await typekv.run([...CLUSTER, `--status-port=${port + 1}`]);
  expect([await rawGet(stranger), (await strangersMetrics())[0]]).toEqual([DENIED, 200]);
});

withStranger.test.each([
  [[], DENIED],
  [[ALLOW], 'answered'],
])('serve admits a second user only with the option: %j', async (options, expected) => {
  await typekv.start(['serve', '--solution=reference', `--listen=127.0.0.1:${port}`, ...options], 'serves');
  expect([await rawGet(await asStranger(port)), await rawGet(port)]).toEqual([expected, 'answered']);
});

withStranger.test.each([
  [[], expect.objectContaining({ code: 1130, message: REFUSAL })],
  [[ALLOW], 'answered'],
])('sql admits a second user only with the option: %j', async (options, expected) => {
  await typekv.start(['sql', '--memory', '--solution=reference', `--port=${port}`, ...options], 'serves');
  expect([await logIn(await asStranger(port)), await logIn(port)]).toEqual([expected, 'answered']);
});

withStranger.test("a half-closed connection gets its answer only if it is the owner's", async () => {
  await typekv.run([...CLUSTER, `--base-port=${port}`]);
  await typekv.start(['sql', '--solution=reference', `--port=${port + 1}`], 'serves');
  const send = (at: number, input: Buffer | string, user?: typeof STRANGER): string => {
    const script = `net.connect(${at}, '127.0.0.1').end(fs.readFileSync(0)).pipe(process.stdout)`;
    return String(spawnSync(process.execPath, ['-e', script], { input, ...user }).stdout);
  };
  const query = loginAndQuery('SELECT SLEEP(0.2), 4700 + 11');
  expect([send(port + 1, query), send(port + 1, query, STRANGER)]).toEqual([expect.stringContaining('4711'), REFUSAL]);
  const control = readControlFile(join(folder, '.cluster'))!.port;
  const request = `GET /metrics HTTP/1.1\r\nHost: 127.0.0.1:${control}\r\n\r\n`;
  expect([send(control, request), send(control, request, STRANGER)].map((answer) => answer.split(' ')[1])).toEqual([
    '200',
    '403',
  ]);
});

withStranger.test('with a token, a second user who has it is admitted, and the option is refused', async () => {
  const authority = new TestAuthority();
  const { cert, key } = authority.issue('IP:127.0.0.1');
  const secure = [`--ca=${authority.ca}`, `--token-file=${authority.tokenFile}`];
  const sql = ['sql', '--solution=reference', `--port=${port + 1}`];
  await typekv.run([...CLUSTER, `--base-port=${port}`, ...secure, `--cert=${cert}`, `--key=${key}`]);
  for (const words of [CLUSTER, sql, [...sql, ...secure]])
    expect(await typekv.print(...words, ALLOW)).toContain(`${ALLOW} has no effect with a token`);
  await typekv.start(sql, 'serves');
  expect(await logIn(await asStranger(port + 1), authority.security().token)).toBe('answered');
  await typekv.stop();
  authority.remove();
});

withStranger.test('the proxy of torture carries no connection of a second user', async () => {
  const isOwn = jest.fn(() => false);
  const network = new Network(isOwn);
  await network.open(0);
  const socket = connect(await asStranger(network.port), '127.0.0.1').on('error', () => undefined);
  socket.resume().write(`1 127.0.0.1:${port}\n`);
  await new Promise((resolve) => socket.on('close', resolve));
  network.close();
  expect(isOwn).not.toHaveBeenCalled();
});

test('serve refuses an address for other machines, and names the option', async () => {
  // The solution is refused too, but later. So even without the check, this test opens no port.
  const printed = await typekv.print('serve', '--solution=missing', `--listen=0.0.0.0:${port}`);
  expect(printed).toMatch(/other machines can reach this address.*--allow-other-users/s);
});
