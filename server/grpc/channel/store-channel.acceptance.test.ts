/** Goal: a channel connects directly, and names the cause if it cannot. Method: servers and a proxy on loopback. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';

import { afterTest } from '#harness/testing/fixtures';
import { RawPutResponse } from '#kit/wire/kvrpc';

import { GrpcRawClient } from '#server/grpc/client/grpc-raw-client';
import { TestAuthority } from '#server/grpc/testing/certificates';
import { StoreChannel } from './store-channel';
import { startStoreServer } from '#server/grpc/serve/serve';

const handlers = { calls: { rawPut: async () => RawPutResponse.create() }, receive: () => undefined };

test('a failed attempt names its cause', async () => {
  const authority = new TestAuthority();
  const server = await startStoreServer({
    listen: '127.0.0.1:0',
    handlers,
    security: authority.security('IP:127.0.0.2'),
  });
  const problem = async () => {
    const channel = new StoreChannel({ address: server.address, security: authority.security() });
    expect(await channel.connectWithin(60_000)).toBeUndefined();
    return channel.problem;
  };
  const ofCertificate = await problem().finally(() => server.stop());
  expect([ofCertificate, await problem().finally(() => authority.remove())]).toEqual([
    { kind: 'tls', reason: expect.stringContaining('not for this address, but for IP Address:127.0.0.2') },
    { kind: 'stopped', reason: 'nothing listens there' },
  ]);
});

test.each(['http_proxy', 'https_proxy', 'grpc_proxy'])('clients connect directly although %s is set', async (name) => {
  const proxy = createServer((socket) => socket.destroy());
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const server = await startStoreServer({ listen: '127.0.0.1:0', inspect: async () => ({}), handlers });
  process.env = { [name]: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}` };
  const [channel, raw] = [new StoreChannel(server), new GrpcRawClient(server.address)];
  afterTest(() => server.stop());
  afterTest(() => [channel, raw, proxy].forEach((closable) => closable.close()));
  expect(await channel.connectWithin(30_000)).toBeDefined();
  await raw.put({ key: Uint8Array.of(1), value: Uint8Array.of(2) });
});
