import { describeRequest, isDescribed } from '#kit/mvcc/describe-requests';
import { describeResponse } from '#kit/mvcc/describe-responses';
import { composeTimestamp, printTimestamp } from '#kit/timestamp';
import type { TsoResponse } from '#kit/wire/scheduler';

import { printAnswer, printResult } from './print-answer';
import type { Call } from './printers';

/** Prints a request as one line. Transactional requests are described by their content. */
export function printRequest({ name, method, request }: Call): string {
  if (method === 'readPlaces' && Array.isArray(request)) return `read ${request.length} keys at once`;
  return isDescribed(method) ? (tryTo(() => describeRequest(method, request as never)) ?? name) : name;
}

/** A short name for a request, to print beside its response: `prewrite of transaction 1267.0`, `get "a" at 1267.0`. */
export function nameRequest(call: Call): string {
  return isDescribed(call.method) ? /^(?:[^",:]|"[^"]*")*/.exec(printRequest(call))![0] : printRequest(call);
}

/** Describes the response to a request in one short line. */
export function printResponse({ method }: Pick<Call, 'method'>, response: unknown): string {
  if (method === 'tso') return tryTo(() => printAllocated(response as TsoResponse)) ?? printAnswer(response);
  const described = isDescribed(method) ? tryTo(() => describeResponse(method, response as never)) : undefined;
  return described ?? printResult(response, method);
}

/** Prints the last of the timestamps that the scheduler has allocated. */
function printAllocated({ timestamp }: TsoResponse): string | undefined {
  return timestamp && printTimestamp(composeTimestamp({ physicalMs: timestamp.physical, logical: timestamp.logical }));
}

/** Calls `describe` and ignores its exceptions: a response may come from a solution, so any field may be missing. */
function tryTo(describe: () => string | undefined): string | undefined {
  try {
    return describe();
  } catch {
    return undefined;
  }
}
