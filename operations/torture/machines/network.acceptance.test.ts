import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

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

/** Opens a connection of a store, and sends a text in the same packet as the first line. */
function send(storeId: number, text: string): Socket {
  const client = connect(network.port, '127.0.0.1');
  clients.push(client);
  client.write(`${storeId} ${target}\n${text}`);
  return client;
}

const heard = async (client: Socket): Promise<string> => String((await once(client, 'data'))[0]);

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
