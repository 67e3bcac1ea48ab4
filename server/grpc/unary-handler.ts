import { type handleUnaryCall, type sendUnaryData, status, type UntypedServiceImplementation } from '@grpc/grpc-js';
import { AnswerTooLarge, type Caller } from '#cluster/services/caller';
import { type ErrorCode, NotImplemented, TypeKVError, errorText } from '#kit/errors';
import { Unavailable } from '#kit/unavailable';

import type { AnswerBacklogs } from './answer-backlogs';
import type { Outcome } from './grpc-adapters';
import { Hangup, RemoteCaller } from './remote-caller';

/**
 * Makes a grpc-js handler from an async function. If the function throws, rejects, or completes without a response, the
 * client gets an error status, and the server keeps running.
 * @param backlogs counts each response until it is sent
 */
export function unaryHandler<Request, Response>(
  method: string,
  handle: (request: Request, caller: Caller) => Promise<Response>,
  backlogs?: AnswerBacklogs,
): handleUnaryCall<Request, Response> {
  return (call, callback) => {
    // grpc-js also cancels a call when its deadline passes, and when its stream closes after the response.
    const hangup = new Hangup();
    call.on('cancelled', () => hangup.happen());
    const peer = call.getPeer();
    const respond = async (): Promise<Response> => {
      const response = await handle(call.request, new RemoteCaller(hangup, Infinity, backlogs?.ofCall(peer)));
      backlogs?.add(peer, response, hangup);
      return response;
    };
    void answer(method, respond, callback);
  };
}

/** Creates unary handlers for the methods in `names` that `calls` implements. */
export function unaryHandlers<Name extends string>(
  names: readonly Name[],
  calls: { readonly [Method in Name]?: (request: never, caller: Caller) => Promise<unknown> },
  backlogs?: AnswerBacklogs,
): UntypedServiceImplementation {
  const present = names.filter((name) => calls[name] !== undefined);
  return Object.fromEntries(
    present.map((name) => [
      name,
      unaryHandler(name, (request: unknown, caller) => calls[name]!(request as never, caller), backlogs),
    ]),
  );
}

async function answer<Response>(
  method: string,
  handle: () => Promise<Response>,
  callback: sendUnaryData<Response>,
): Promise<void> {
  const outcome = await outcomeOf(method, handle);
  if ('response' in outcome) callback(null, outcome.response);
  else callback(statusOfError(outcome.error));
}

/** Runs a handler. Never rejects. */
export async function outcomeOf<Response>(method: string, handle: () => Promise<Response>): Promise<Outcome<Response>> {
  try {
    const response: unknown = await handle();
    if (typeof response === 'object' && response !== null) return { response: response as Response };
    return { error: new Error(`${method} completed with ${String(response)} instead of a response`) };
  } catch (error) {
    return { error };
  }
}

/** A gRPC status, in the form that a callback of grpc-js takes. */
interface ErrorStatus {
  readonly code: status;
  readonly details: string;
}

/** A status is sent in a header, and clients reject headers of more than 8 KiB. */
const MAX_DETAILS_CHARACTERS = 1000;

/**
 * The status for a value that a handler has thrown: UNIMPLEMENTED for a stub, UNAVAILABLE if the handler does not know
 * the outcome, INVALID_ARGUMENT if the request is invalid in every state of the server, INTERNAL for everything else.
 */
export function statusOfError(error: unknown): ErrorStatus {
  if (isInvalidRequest(error)) return { code: status.INVALID_ARGUMENT, details: headerText(errorText(error)) };
  // Compares the name instead of using instanceof: a solution can be loaded with another instance of kit.
  const code = (error instanceof Error ? CODES[error.name] : undefined) ?? status.INTERNAL;
  return { code, details: headerText(describeError(error)) };
}

const CODES: Readonly<Record<string, status>> = {
  [NotImplemented.name]: status.UNIMPLEMENTED,
  [Unavailable.name]: status.UNAVAILABLE,
  [AnswerTooLarge.name]: status.RESOURCE_EXHAUSTED,
};

const INVALID_REQUEST: readonly ErrorCode[] = ['InvalidArgument', 'KeyTooLarge', 'UnknownColumnFamily'];

function isInvalidRequest(error: unknown): error is TypeKVError {
  return (
    error instanceof Error && error.name === TypeKVError.name && INVALID_REQUEST.includes((error as TypeKVError).code)
  );
}

/** The text of a thrown value. Never throws, because an exception here would be unhandled and end the process. */
function describeError(error: unknown): string {
  try {
    return error instanceof Error ? String(error.message || error.name) : String(error);
  } catch {
    return 'the handler threw a value that cannot be converted to text';
  }
}

/**
 * Makes a text safe for a header: truncates it, and replaces lone surrogates. They have no UTF-8 form, and would make
 * grpc-js throw outside of any handler.
 */
function headerText(text: string): string {
  return text.slice(0, MAX_DETAILS_CHARACTERS).replace(/\p{Surrogate}/gu, '\ufffd');
}
