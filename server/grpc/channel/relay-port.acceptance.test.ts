/** Goal: a relay serves only grpc-js. Method: visitors connect to its port at the moment when it opens. */
import { once } from 'node:events';
import { type AddressInfo, connect, Server, type Socket } from 'node:net';

import { afterTest } from '#harness/testing/fixtures';
import { RawPutResponse } from '#kit/wire/kvrpc';
import { startStoreServer } from '#server/grpc/serve/serve';
import { TestAuthority } from '#server/grpc/testing/certificates';
import { StoreChannel } from './store-channel';

const handlers = { calls: { rawPut: async () => RawPutResponse.create() }, receive: () => undefined };

afterEach(() => jest.restoreAllMocks());

/** @returns the number of bytes that each visitor of the next port has received when its connection ends */
function visitNextPort(visits: readonly ((socket: Socket) => void)[]): Promise<number[]> {
  return new Promise((resolve) => {
    const spy = jest.spyOn(Server.prototype, 'listen').mockImplementation(function (this: Server, ...parameters) {
      spy.mockRestore();
      this.once('listening', () => {
        const received = visits.map(async (visit) => {
          const socket = connect((this.address() as AddressInfo).port, '127.0.0.1').resume();
          visit(socket);
          await once(socket, 'close').catch(() => undefined);
          return socket.bytesRead;
        });
        resolve(Promise.all(received));
      });
      return this.listen(...parameters);
    });
  });
}

test.each([false, true])('visitors get no byte, and the client connects (TLS: %s)', async (hasTls) => {
  const authority = new TestAuthority();
  const own = hasTls && { security: authority.security('IP:127.0.0.1') };
  const server = await startStoreServer({ listen: '127.0.0.1:0', handlers, ...own });
  const received = visitNextPort([
    (socket) => socket.write('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'),
    () => undefined,
    (socket) => socket.end('GET / HTTP/1.0\r\n\r\n'),
    (socket) => socket.once('connect', () => socket.resetAndDestroy()),
  ]);
  const channel = new StoreChannel({ address: server.address, security: hasTls ? authority.security() : undefined });
  afterTest(() => authority.remove());
  afterTest(() => server.stop());
  afterTest(() => channel.close());
  expect((await channel.connect())?.isOpen).toBe(true);
  expect(await received).toEqual([0, 0, 0, 0]);
});
