/** The end of a gRPC call: its response, or the reason why there is none. */
export type Outcome<Response, Reason = unknown> = { readonly response: Response } | { readonly error: Reason };
