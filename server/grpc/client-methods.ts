import { type sendUnaryData, type Server, status } from '@grpc/grpc-js';
import { TinyKvService } from '#cluster/services/gen/tinykvpb';
import { methodNames } from '#cluster/services/method-table';
import { type RawCalls, STORE_METHODS, type StoreCalls } from '#cluster/services/store-methods';
import type { AnswerBacklogs } from './answer-backlogs';
import { serviceDefinition } from './grpc-adapters';
import { unaryHandlers } from './unary-handler';

/** The service `tinykvpb.TinyKv` of a store. */
export const STORE_SERVICE = serviceDefinition(TinyKvService);

/** Registers the service with only the raw requests (lab1). All other methods answer UNIMPLEMENTED with the reason. */
export function addRawService(server: Server, calls: RawCalls): void {
  server.addService(STORE_SERVICE, clientMethods(calls));
}

/**
 * Handlers for the whole service: the methods in `calls` are served, all others answer UNIMPLEMENTED with the reason.
 */
export function clientMethods(calls: Partial<StoreCalls>, backlogs?: AnswerBacklogs) {
  const names = methodNames(STORE_METHODS);
  const later = Object.fromEntries(names.map((name) => [name, addedBy(name, STORE_METHODS[name].part)]));
  return {
    ...later,
    commands: addedBy('commands', 'lab2b'),
    raft: addedBy('raft', 'lab2b'),
    batchRaft: addedBy('batchRaft', 'lab2b'),
    snapshot: addedBy('snapshot', 'lab2c'),
    coprocessor: unimplemented('this store has no coprocessor: read the entries, and compute at the client'),
    ...unaryHandlers(names, calls, backlogs),
  };
}

function addedBy(name: string, part: string) {
  const method = name[0]!.toUpperCase() + name.slice(1);
  return unimplemented(
    `${method} is not available: this server only answers raw requests. Part ${part} adds ${method}`,
  );
}

/** A handler that answers UNIMPLEMENTED with `reason`. It works for unary and for streaming methods. */
function unimplemented(reason: string): (call: unknown, callback: sendUnaryData<never>) => void {
  return (_call, callback) => callback({ code: status.UNIMPLEMENTED, details: reason });
}
