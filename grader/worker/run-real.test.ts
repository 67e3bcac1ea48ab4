import { Server } from 'node:net';

import { realGrpc } from '#grader/parts/lab1/tests/grpc';
import type { CodeSource } from '#harness/simulation/code-source';
import { NotImplemented } from '#kit/errors';

import { runReal } from './run-real';

afterEach(() => jest.restoreAllMocks());

test('a machine that allows no socket gives the verdict unknown with the cause, and runs no solution', async () => {
  jest.spyOn(Server.prototype, 'listen').mockImplementation(function (this: Server) {
    process.nextTick(() => this.emit('error', new Error('listen EACCES')));
    return this;
  });
  expect((await runReal(realGrpc, {} as CodeSource, () => undefined, new Int32Array(2)))?.failure).toMatchObject({
    verdict: 'unknown',
    message: expect.stringContaining('listen EACCES'),
  });
});

test('a stub behind a socket is reported as a stub, and not as the error that the client gets', async () => {
  const run = (): Promise<void> => {
    const inServer = new NotImplemented('lab1: rawGet');
    return Promise.reject(new Error(`12 UNIMPLEMENTED: ${inServer.message}`));
  };
  const code = { instance: () => ({}) } as unknown as CodeSource;
  expect((await runReal({ ...realGrpc, run }, code, () => undefined, new Int32Array(2)))?.failure).toMatchObject({
    property: 'not implemented',
    cause: { kind: 'stub', name: 'rawGet' },
  });
});
