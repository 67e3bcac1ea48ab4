import { describeRequest, isDescribed } from '#kit/mvcc/describe-requests';
import { describeResponse } from '#kit/mvcc/describe-responses';
import { composeTimestamp, printTimestamp } from '#kit/timestamp';
import type { TsoResponse } from '#kit/wire/scheduler';

import { printAnswer } from './print-answer';

/** A call of a node's method: what the trace needs of it. */
interface Call {
  /** Names the call if nothing better is known. */
  readonly name: string;
  readonly method: string;
  readonly request: unknown;
}

/** A request as one line for people. The requests of transactions are described by their content. */
export function printRequest({ name, method, request }: Call): string {
  return isDescribed(method) ? (tryTo(() => describeRequest(method, request as never)) ?? name) : name;
}

/**
 * A request without its details, to name it beside its response: `prewrite of transaction 1267.0`, `get "a" at 1267.0`.
 */
export function nameRequest(call: Call): string {
  return isDescribed(call.method) ? /^(?:[^",:]|"[^"]*")*/.exec(printRequest(call))![0] : call.name;
}

/** The response to a request as one short line for people. */
export function printResponse({ method }: Pick<Call, 'method'>, response: unknown): string {
  if (method === 'tso') return tryTo(() => printAllocated(response as TsoResponse)) ?? printAnswer(response);
  const described = isDescribed(method) ? tryTo(() => describeResponse(method, response as never)) : undefined;
  return described ?? printAnswer(response);
}

/** The last of the timestamps that the scheduler has allocated. */
function printAllocated({ timestamp }: TsoResponse): string | undefined {
  return timestamp && printTimestamp(composeTimestamp({ physicalMs: timestamp.physical, logical: timestamp.logical }));
}

/** The code of a solution may have made the response, so it may lack anything. */
function tryTo(describe: () => string | undefined): string | undefined {
  try {
    return describe();
  } catch {
    return undefined;
  }
}
