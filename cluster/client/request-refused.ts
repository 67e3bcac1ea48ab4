/** The request is invalid in every state of the cluster. The message starts with the error's code: `KeyTooLarge: …`. */
export class RequestRefused extends Error {
  override readonly name = 'RequestRefused';
}

/** The response to a read is too large for one message. A request for fewer entries can succeed. */
export class ResponseTooLarge extends RequestRefused {}

/** The store does not support the method, or the computation that the request asks for. */
export class NotOffered extends RequestRefused {}

/** The store refuses the caller instead of the request: its token, its user, or the cluster that it names. */
export class CallerRefused extends RequestRefused {
  readonly isCallerRefused = true;
}

/** Use this instead of `instanceof`: code that is loaded with a solution has its own copies of the classes. */
export function isCallerRefused(error: unknown): error is CallerRefused {
  return (error as Partial<CallerRefused> | undefined)?.isCallerRefused === true;
}

/** The words by which clients of all later releases recognize the refusal of `SafePointGuard`. Never change them. */
export const BELOW_SAFE_POINT = 'is below the safe point of garbage collection';

/** Use this instead of `instanceof`: code that is loaded with a solution has its own copies of the classes. */
export function isBelowSafePoint(error: unknown): error is Error {
  return error instanceof Error && error.message.includes(BELOW_SAFE_POINT);
}
