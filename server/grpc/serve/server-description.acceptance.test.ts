/** Goal: generic gRPC tools can inspect a server. Method: send the health and reflection requests of such tools. */
import { credentials, type ServiceError, status } from '@grpc/grpc-js';
import { HealthCheckResponse_ServingStatus as Status, HealthClient } from '#cluster/services/gen/health';
import {
  ServerReflectionClient,
  type ServerReflectionRequest,
  type ServerReflectionResponse,
} from '#cluster/services/gen/reflection';
import type { RawCalls } from '#cluster/services/store-methods';
import { afterTest } from '#harness/testing/fixtures';
import { DIRECT_CONNECTION } from '#server/grpc/channel/relayed-connection';
import type { RunningServer } from './run-server';
import { startServer } from './serve';

let server: RunningServer;
beforeEach(async () => void (server = await startServer({ listen: '127.0.0.1:0', handlers: {} as RawCalls })));
afterEach(() => server.stop());

test('a server is healthy until it stops, and says so to clients that watch', async () => {
  const client = new HealthClient(server.address, credentials.createInsecure(), DIRECT_CONNECTION);
  afterTest(() => client.close());
  const check = (service: string) =>
    new Promise((resolve) =>
      client.check({ service }, (error: ServiceError | null, response) => resolve(error?.code ?? response.status)),
    );
  expect([await check(''), await check('tinykvpb.TinyKv'), await check('schedulerpb.Scheduler')]).toEqual([
    Status.SERVING,
    Status.SERVING,
    status.NOT_FOUND,
  ]);
  const seen: Status[] = [];
  const watching = client.watch({ service: '' });
  const ended = new Promise((resolve) => watching.on('end', resolve));
  await new Promise<void>((resolve) =>
    watching.on('data', (response: { status: Status }) => {
      seen.push(response.status);
      resolve();
    }),
  );
  await Promise.all([server.stop(), ended]);
  expect(seen).toEqual([Status.SERVING, Status.NOT_SERVING]);
});

test('reflection lists the services, and sends the files that declare a name', async () => {
  const client = new ServerReflectionClient(server.address, credentials.createInsecure(), DIRECT_CONNECTION);
  afterTest(() => client.close());
  const stream = client.serverReflectionInfo();
  const ask = (request: Partial<ServerReflectionRequest>) =>
    new Promise<ServerReflectionResponse>((resolve) => {
      stream.once('data', resolve);
      stream.write({ host: '', ...request });
    });
  const { listServicesResponse } = await ask({ listServices: '' });
  expect(listServicesResponse!.service.map(({ name }) => name)).toContain('tinykvpb.TinyKv');
  const count = async (request: Partial<ServerReflectionRequest>) =>
    (await ask(request)).fileDescriptorResponse?.fileDescriptorProto.length;
  expect([
    await count({ fileContainingSymbol: 'metapb.Region' }),
    await count({ fileContainingSymbol: 'tinykvpb.TinyKv.RawGet' }),
    await count({ fileByFilename: 'kvrpcpb.proto' }),
    await count({ fileContainingSymbol: 'tinykvpb.TinyKv.Nothing' }),
    await count({ fileContainingSymbol: 'nobody' }),
  ]).toEqual([1, 7, 3, undefined, undefined]);
  stream.end();
});
