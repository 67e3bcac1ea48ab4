import type { MethodDefinition, Server } from '@grpc/grpc-js';
import { unaryHandler } from '#server/grpc/unary-handler';

/** Asks a store for its state: plain data, sent as JSON. Only TypeKV itself uses it, so it has no `.proto` file. */
export const INSPECT: MethodDefinition<object, object> = {
  path: '/typekv.Inspection/Inspect',
  requestStream: false,
  responseStream: false,
  requestSerialize: encode,
  requestDeserialize: decode,
  responseSerialize: encode,
  responseDeserialize: decode,
};

/** A meeting of two stores, also as JSON: see `server/store-process/meetings.ts`. */
export const MEET: MethodDefinition<object, object> = { ...INSPECT, path: '/typekv.Inspection/Meet' };

/** @param inspect returns the state of the store */
export function addInspection(server: Server, inspect: () => Promise<object>): void {
  server.addService({ inspect: INSPECT }, { inspect: unaryHandler('inspect', inspect) });
}

function encode(content: object): Buffer {
  return Buffer.from(JSON.stringify(content));
}

function decode(bytes: Buffer): object {
  return JSON.parse(bytes.toString()) as object;
}
