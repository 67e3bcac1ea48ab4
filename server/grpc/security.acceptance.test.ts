/**
 * Goal: only callers with the token reach a store, only stores can send Raft messages, and each refusal names its
 * cause.
 */
import { RequestRefused } from '#cluster/client/request-refused';
import { bytesOf } from '#kit/bytes';
import { RawPutRequest, RawPutResponse } from '#kit/wire/kvrpc';
import { RaftMessage } from '#kit/wire/raft-server';
import { GrpcConnection } from './client/grpc-connection';
import { GrpcTransport } from './raft/grpc-transport';
import type { RunningServer } from './serve/run-server';
import { SchedulerConnection } from './client/scheduler-connection';
import type { Security } from './security';
import { startStoreServer } from './serve/serve';
import { TestAuthority } from './testing/certificates';

const authority = new TestAuthority();
const other = new TestAuthority();
const client = authority.security();
const store = authority.security('IP:127.0.0.1');
afterAll(() => [authority, other].forEach((one) => one.remove()));

let server: RunningServer;
let received: readonly RaftMessage[];
let refusals: string[];
let hears: () => void;

async function serve(security: Security): Promise<void> {
  [received, refusals, hears] = [[], [], () => undefined];
  server = await startStoreServer({
    listen: '127.0.0.1:0',
    security,
    refused: (reason, caller) => {
      refusals.push(`${caller.replace(/:\d+$/, '')}: ${reason}`);
      hears();
    },
    handlers: {
      calls: { rawPut: () => Promise.resolve(RawPutResponse.create()) },
      receive: (messages) => {
        received = messages;
        hears();
      },
      scheduler: { allocID: () => Promise.resolve({}) } as never,
    },
  });
}

afterEach(() => server.stop());

async function put(security: Security | undefined): Promise<unknown> {
  const connection = new GrpcConnection(new Map([[1, server.address]]), security);
  const request = RawPutRequest.create({ key: bytesOf('key'), value: bytesOf('value') });
  // Connect in advance, because on a busy machine the TLS handshake can exceed a call's connect timeout.
  await connection.reach(60_000);
  return connection.call(1, 'rawPut', request, 60_000).finally(() => connection.close());
}

function refusedBecause(kind: string, reason: RegExp): object {
  return { kind: 'refused', problems: [{ kind, reason: expect.stringMatching(reason) }] };
}

async function sendMessage(security: Security): Promise<void> {
  const transport = new GrpcTransport(new Map([[1, server.address]]), { security });
  const heard = new Promise<void>((resolve) => (hears = resolve));
  transport.send(RaftMessage.create({ regionId: 7, toPeer: { id: 1, storeId: 1 } }));
  await heard;
  transport.close();
}

test('a client with the token is answered, and warns of nothing', async () => {
  const warned = jest.spyOn(process, 'emitWarning');
  await serve(store);
  expect(await put(client)).toMatchObject({ kind: 'answered' });
  expect(warned).not.toHaveBeenCalled();
});

test('a wrong token is refused, and neither side prints it', async () => {
  await serve(store);
  const wrong = { ...client, token: 'another-token-for-tests' };
  await expect(put(wrong)).rejects.toThrow(
    new RequestRefused(`the store at ${server.address} says that the token is wrong`),
  );
  expect(refusals).toEqual(['127.0.0.1: the token is wrong']);
  const scheduler = new SchedulerConnection(new Map([[1, server.address]]), { security: wrong });
  await expect(scheduler.calls.allocID({ header: undefined })).rejects.toThrow('the token is wrong');
  await expect(scheduler.calls.tso({ header: undefined, count: 1 })).rejects.toThrow('the token is wrong');
  scheduler.close();
});

test('a connection that is not encrypted is refused', async () => {
  await serve(store);
  expect(await put(undefined)).toMatchObject(refusedBecause('handshake', /may be encrypted/));
});

test('Raft messages are accepted only from stores with a valid certificate of the same authority', async () => {
  await serve(store);
  await sendMessage(store);
  expect(received).toMatchObject([{ regionId: 7 }]);
  const foreign = { ...client, identity: other.security('IP:127.0.0.1').identity! };
  const expired = authority.security('IP:127.0.0.1', -1);
  for (const security of [client, foreign, expired]) {
    received = [];
    await sendMessage(security);
    expect(received).toEqual([]);
  }
  const refusal =
    '127.0.0.1: the certificate is missing, has expired, or is of another authority: ' +
    'only stores of this cluster may send this';
  expect(refusals).toEqual([refusal, refusal, refusal]);
});

test.each([
  [
    'has expired',
    () => authority.security('IP:127.0.0.1', -1),
    /its certificate has expired: .* the clock of this machine says/,
  ],
  [
    'is for another address',
    () => authority.security('IP:127.0.0.2'),
    /its certificate is not for this address, but for IP Address:127.0.0.2/,
  ],
  [
    'is of another authority',
    () => other.security('IP:127.0.0.1'),
    /its certificate is not signed by the authority in the CA file/,
  ],
])('a store whose certificate %s gets no request, and the reason is named', async (_, security, problem) => {
  await serve(security());
  expect(await put(client)).toMatchObject(refusedBecause('tls', problem));
});

test('a store that does not run, and one without TLS, are told apart', async () => {
  await serve(store);
  await server.stop();
  expect(await put(client)).toMatchObject(refusedBecause('stopped', /^nothing listens there/));
  server = await startStoreServer({
    listen: '127.0.0.1:0',
    handlers: { calls: { rawPut: () => Promise.resolve(RawPutResponse.create()) }, receive: () => undefined },
  });
  expect(await put(client)).toMatchObject(refusedBecause('tls', /not encrypted/));
});
