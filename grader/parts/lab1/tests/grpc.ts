import type { RealTest } from '#grader/catalogue/graded-test';

import { callOverGrpc } from './grpc-calls';

export const realGrpc: RealTest = {
  kind: 'real',
  id: 'lab1/real-grpc',
  part: 'lab1',
  title: 'A client with a real gRPC connection gets the same answers as a client in the simulation',
  points: 4,
  maxMilliseconds: 10_000,
  references: '',
  docsAnchor: 'grpc',
  definedAt: new Error(),
  run: (code) => callOverGrpc(code, ['fields of errors']),
};
