/** Goal: no connection uses the proxy of the environment. Method: a proxy on loopback that refuses everything. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';

import { RawPutResponse } from '#kit/wire/kvrpc';

import { GrpcRawClient } from '#server/grpc/client/grpc-raw-client';
import { StoreChannel } from './store-channel';
import { startStoreServer } from '#server/grpc/serve/serve';

test.each(['http_proxy', 'https_proxy', 'grpc_proxy'])('clients connect directly although %s is set', async (name) => {
  const proxy = createServer((socket) => socket.destroy());
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const handlers = { calls: { rawPut: async () => RawPutResponse.create() }, receive: () => undefined };
  const server = await startStoreServer({ listen: '127.0.0.1:0', inspect: async () => ({}), handlers });
  process.env = { [name]: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}` };
  const [channel, raw] = [new StoreChannel(server), new GrpcRawClient(server.address)];
  try {
    expect(await channel.connectWithin(30_000)).toBeDefined();
    await raw.put({ key: Uint8Array.of(1), value: Uint8Array.of(2) });
  } finally {
    for (const closable of [channel, raw, proxy]) closable.close();
    await server.stop();
  }
});
