import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

import { until } from './commands';
import { Network } from './network';

let echo: Server;
let network: Network;
let target: string;
let clients: Socket[];
let accepted: Socket | undefined;

beforeEach(async () => {
  echo = createServer((socket) => (accepted = socket).on('error', () => undefined).pipe(socket)).listen(0, '127.0.0.1');
  await once(echo, 'listening');
  target = `127.0.0.1:${(echo.address() as AddressInfo).port}`;
  network = new Network((address) => address === target);
  await network.open(0);
  clients = [];
});

afterEach(() => {
  for (const client of clients) client.destroy();
  network.close();
  echo.close();
});

/** Opens a connection of a store or a client, and sends a text in the same packet as the first line. */
function send(source: number | string, text: string): Socket {
  const client = connect(network.port, '127.0.0.1');
  clients.push(client.on('error', () => undefined));
  client.write(`${source} ${target}\n${text}`);
  return client;
}

const heard = async (client: Socket): Promise<string> => String((await once(client, 'data'))[0]);

/** Opens a connection, and waits until it works. */
async function open(source: number | string): Promise<Socket> {
  const client = send(source, 'hello');
  await heard(client);
  return client;
}

/** Whether a connection stays open, and gets no echo although a new connection gets one. */
async function isSilent(client: Socket): Promise<boolean> {
  client.write('anyone?');
  const event = Promise.race([once(client, 'data'), once(client, 'close')]).then(() => false);
  await open(9);
  return Promise.race([event, sleep(100, !client.destroyed)]);
}

const store = () => ({ id: 9, address: target });

test('a link carries data in both directions', async () => {
  expect(await heard(send(1, 'hello'))).toBe('hello');
});

test('a link that is cut holds back the data of old and new connections until it is mended', async () => {
  const old = send(1, '1');
  await heard(old);
  network.cut([{ id: 9, address: target }], 'to');
  old.write('2');
  const next = [heard(old), heard(send(2, '3'))];
  expect(await heard(send(9, 'itself'))).toBe('itself');
  expect(await Promise.race([...next, sleep(100, 'silence')])).toBe('silence');
  network.mend();
  expect(await Promise.all(next)).toEqual(['2', '3']);
});

test('a cut of the connections from a store leaves those to it open', async () => {
  network.cut([{ id: 9, address: target }], 'from');
  expect(await heard(send(1, 'hello'))).toBe('hello');
});

test('a cut between stores leaves the clients connected', async () => {
  network.cut([store()], 'both');
  expect(await heard(send('load', 'hello'))).toBe('hello');
});

test('a blackhole loses the connections of stores and clients, and delays new ones until it is mended', async () => {
  const old = [await open(1), await open('load')];
  network.blackhole([store()]);
  const next = heard(send(2, 'new'));
  expect(await Promise.race([next, sleep(100, 'silence')])).toBe('silence');
  network.mend();
  expect(await next).toBe('new');
  expect(await Promise.all(old.map(isSilent))).toEqual([true, true]);
});

test('a cut of the clients loses only their connections', async () => {
  const old = [await open(1), await open('load')];
  network.cutClients();
  network.mend();
  expect([await isSilent(old[1]!), network.lostConnections]).toEqual([true, 1]);
  old[0]!.write('again');
  expect(await heard(old[0]!)).toBe('again');
});

test('a firewall forgets only the chosen connections', async () => {
  const [lost, kept] = [await open(1), await open(1)];
  const choices = [true, false];
  network.forget(store(), () => choices.shift()!);
  kept.write('again');
  expect([await heard(kept), await isSilent(lost)]).toEqual(['again', true]);
});

test('a mute address breaks its connections, and those that it accepts stay silent after it is mended', async () => {
  const old = await open(1);
  network.mute(store());
  await once(old, 'close');
  const next = send(1, 'hello');
  await until('the connection is not accepted', () => network.lostConnections === 1);
  network.mend();
  expect(await isSilent(next)).toBe(true);
});

test('neither end of a lost connection learns that the other has closed it', async () => {
  const [first, firstAccepted] = [await open(1), accepted!];
  const [second, secondAccepted] = [await open(1), accepted!];
  network.forget(store(), () => true);
  first.destroy();
  secondAccepted.resetAndDestroy();
  await until('the proxy keeps the closed socket', () => network.lostConnections === 1);
  expect([await isSilent(second), firstAccepted.readyState]).toEqual([true, 'open']);
  network.closeLost();
  await Promise.all([once(second, 'close'), once(firstAccepted, 'close')]);
});

test('a lost connection discards more data than its buffers hold, and the proxy still sees it close', async () => {
  const client = await open(1);
  network.blackhole([store()]);
  client.end(Buffer.alloc(32 * 2 ** 20));
  await until('the proxy keeps the closed socket', () => network.lostConnections === 0);
  expect(accepted!.bytesRead).toBe('hello'.length);
});

test('the client of a server that is gone is disconnected', async () => {
  const client = send(1, 'hello');
  await heard(client);
  accepted!.destroy();
  await once(client, 'close');
});

test('the network connects only to the addresses of its run', async () => {
  network.close();
  network = new Network(() => false);
  await network.open(0);
  accepted = undefined;
  await once(send(1, 'hello').resume(), 'close');
  expect(accepted).toBeUndefined();
});
