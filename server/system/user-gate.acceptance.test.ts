/** Goal: the gate admits only users that the kernel has named. Method: real connections, changed machines. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

import { afterTest } from '#harness/testing/fixtures';

import { openSocketTables } from './socket-owner';
import { type GateMachine, UserGate } from './user-gate';

const readTables = openSocketTables();

/** The server's end of a new connection. */
async function accepted(): Promise<Socket> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const [socket] = (await once(server, 'connection')) as [Socket];
  server.close();
  for (const end of [client, socket]) afterTest(() => end.destroy());
  return socket;
}

/** The kernel's tables, as if `user` owned every socket. */
async function tablesOf(user: number): Promise<string> {
  let tables = '';
  for await (const rows of readTables()) tables += rows;
  return tables.replace(/^( *\d+:(?: \S+){6}) +\d+/gm, `$1 ${user}`);
}

function gateOf(read: () => Promise<string>, machine: Partial<GateMachine> = {}): UserGate {
  async function* readOnce(): AsyncIterable<string> {
    yield await read();
  }
  return new UserGate({ userId: () => 1000, openTables: () => readOnce, read: () => undefined, ...machine });
}

test.each([
  [1000, undefined],
  [0, undefined],
  [1001, expect.stringMatching(/\(uid 1000\).* uid 1001\. .*--allow-other-users$/)],
  [65_534, expect.stringMatching(/uid 65534/)],
])('a server of user 1000 admits user %d only if that is its own or root', async (user, refusal) => {
  const gate = gateOf(() => tablesOf(user));
  expect([await gate.prepare(), await gate.check(await accepted())]).toEqual([undefined, refusal]);
});

test.each([
  ['WSL 1', {}],
  ['this system', { userId: () => undefined }],
])('if %s does not tell who connects, nobody is admitted, and a server needs a token', async (system, machine) => {
  const gate = gateOf(async () => '', machine);
  expect(await gate.check(await accepted())).toContain(system);
  expect([await gate.needsToken({}), await gate.needsToken({ allowOtherUsers: true })]).toEqual([true, false]);
});

test.each([
  ['0 0 4294967295\n', undefined],
  ['65534 1000 1\n', expect.stringMatching(/user namespace/)],
])('the overflow user needs a token only if the namespace hides other users: %j', async (map, warning) => {
  const read = (file: string): string => (file.endsWith('uid_map') ? map : '65534\n');
  expect(await gateOf(() => tablesOf(65_534), { userId: () => 65_534, read }).prepare()).toEqual(warning);
});

test('a peer without a row is not admitted if the table has worked before', async () => {
  let read = (): Promise<string> => tablesOf(1000);
  const gate = gateOf(() => read());
  await gate.prepare();
  read = async () => '';
  const socket = await accepted();
  expect([await gate.check(socket), socket.destroyed]).toEqual([expect.any(String), true]);
});

test('a table that cannot be read admits nobody, and the gate works again afterwards', async () => {
  let read = (): Promise<string> => Promise.reject(new Error('EMFILE: too many open files'));
  const gate = gateOf(() => read());
  expect([await gate.prepare(), await gate.check(await accepted())]).toEqual([
    undefined,
    expect.stringMatching(/EMFILE/),
  ]);
  read = () => tablesOf(1001);
  expect(await gate.check(await accepted())).toMatch(/uid 1001/);
});
