/** The request is invalid in every state of the cluster. The message starts with the error's code: `KeyTooLarge: …`. */
export class RequestRefused extends Error {
  override readonly name = 'RequestRefused';
}

/** The response to a read is too large for one message. A request for fewer entries can succeed. */
export class ResponseTooLarge extends RequestRefused {}

/** The store does not support the method, or the computation that the request asks for. */
export class NotOffered extends RequestRefused {}
