import type { ServiceError } from '@grpc/grpc-js';

import { GrpcRawClient } from '#server/grpc/client/grpc-raw-client';
import { newToken } from '#server/directory/local-token';
import { startServer } from '#server/grpc/serve/serve';
import { check, checkBytes } from '#harness/scenario/check';
import type { ModuleScope } from '#harness/simulation/code-source';
import { alwaysUnsafe } from '#harness/verdict/cause';
import type { Overlooked } from '#harness/verdict/detail';
import { violation } from '#harness/verdict/verdict';
import { bytesOf } from '#kit/bytes';
import { MemEngine } from '#kit/engines/mem-engine';
import { makeRawNode } from '#grader/parts/scenarios/store/raw-store';

import { namesCode } from './expect-error';

const PROPERTY = 'gRPC';

/** Starts the solution's node behind a gRPC server, and sends it each request. */
export async function callOverGrpc(code: ModuleScope, overlooked: Overlooked = []): Promise<void> {
  const node = makeRawNode(code, new MemEngine());
  await node.start();
  // A token keeps other users out on every system.
  const security = { token: newToken() };
  const server = await startServer({ listen: '127.0.0.1:0', handlers: node, security });
  const client = new GrpcRawClient(server.address, undefined, security);
  try {
    await sendEachRequest(client, overlooked);
  } finally {
    client.close();
    await server.stop();
    await node.stop();
  }
}

async function sendEachRequest(client: GrpcRawClient, overlooked: Overlooked): Promise<void> {
  const [key, value] = [bytesOf('key'), Uint8Array.of(0, 0xff)];
  checkAnswer(await sent('get', client.get({ key })), undefined, 'get of a missing key over gRPC');
  await sent('put', client.put({ key, value }));
  await sent('put', client.put({ cf: 'lock', key, value: bytesOf('another') }));
  checkAnswer(await sent('get', client.get({ key })), value, 'get over gRPC');
  const entries = await sent('scan', client.scan({ startKey: bytesOf(''), limit: 10 }));
  check(
    entries.length === 1,
    PROPERTY,
    () => `a scan over gRPC: expected 1 entry, found ${entries.length}.`,
    alwaysUnsafe,
  );
  checkAnswer(entries[0]?.key, key, 'the key of a scan over gRPC');
  checkAnswer(entries[0]?.value, value, 'the value of a scan over gRPC');
  const refusal = await client.get({ key, cf: 'nobody' }).catch((error: Error) => error.message);
  check(
    namesCode(refusal, 'UnknownColumnFamily', overlooked),
    PROPERTY,
    () => `get from an unknown family over gRPC: expected an UnknownColumnFamily error, found ${String(refusal)}.`,
  );
  await sent('delete', client.delete({ key }));
  checkAnswer(await sent('get', client.get({ key })), undefined, 'get of a deleted key over gRPC');
}

function checkAnswer(actual: Uint8Array | undefined, expected: Uint8Array | undefined, what: string): void {
  checkBytes(actual, expected, PROPERTY, what, alwaysUnsafe);
}

/** Turns the generic error that grpc-js gives for a response that it cannot encode into a clear violation. */
function sent<Answer>(request: string, answer: Promise<Answer>): Promise<Answer> {
  return answer.catch((error: Partial<ServiceError>) => {
    if (error.details?.startsWith('Error serializing response') !== true) throw error;
    throw violation(
      PROPERTY,
      `${request} over gRPC: expected a response with all fields and with bytes, found one that cannot be encoded.`,
    );
  });
}
