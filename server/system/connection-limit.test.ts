import { once } from 'node:events';
import { Socket } from 'node:net';

import { ConnectionLimit } from './connection-limit';
import { System } from './system';

function connections(max: number, firstRequestMs = 3_600_000) {
  const limit = new ConnectionLimit({ firstRequestMs, max: () => max });
  const add = (use?: 'ordinary' | 'preferred'): Socket => {
    const socket = new Socket();
    limit.add(socket);
    if (use !== undefined) limit.used(socket, use === 'preferred');
    return socket;
  };
  return { limit, add };
}

const areOpen = (...sockets: Socket[]): boolean[] => sockets.map(({ destroyed }) => !destroyed);

test('a full server replaces the least recently used connection, and keeps those of stores', () => {
  const { limit, add } = connections(3);
  const [store, first, second] = [add('preferred'), add('ordinary'), add('ordinary')];
  limit.used(first);
  expect(areOpen(store, first, second, add('ordinary'))).toEqual([true, true, false, true]);
});

test('new clients of a full server do not replace each other during their handshakes', () => {
  const { add } = connections(8);
  for (let i = 0; i < 8; i++) add('ordinary');
  expect(areOpen(add(), add())).toEqual([true, true]);
});

test('a connection that sends no request in time is closed', async () => {
  const { add } = connections(8, 1);
  const [used, unused] = [add('ordinary'), add()];
  await once(unused, 'close');
  expect(areOpen(used, unused)).toEqual([true, false]);
});

test.each([
  ['linux', 'Max open files            1024                 4096                 files', undefined, 512],
  ['linux', 'Max open files            1048576              1048576              files', undefined, 4_096],
  ['darwin', undefined, '256\n', 128],
  ['darwin', undefined, 'unlimited\n', 4_096],
  ['win32', undefined, undefined, 4_096],
] as const)('on %s, connections get half of the descriptors: %s, %j', (platform, limits, ulimit, expected) => {
  const calls = { read: () => limits, run: () => ulimit, list: () => undefined, kill: () => undefined };
  expect(new System(platform, calls).connectionsMax()).toBe(expected);
});
