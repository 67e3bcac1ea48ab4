/** The requests of lab4b as data. */
import { describeRequest as describe } from '#kit/mvcc/describe-requests';
import type { CommitRequest, GetRequest, PrewriteRequest } from '#kit/wire/kvrpc';

export type AnyRequest =
  | { readonly kind: 'get'; readonly request: GetRequest }
  | { readonly kind: 'prewrite'; readonly request: PrewriteRequest }
  | { readonly kind: 'commit'; readonly request: CommitRequest };

/** The handler of each kind of request. */
export const HANDLER_OF = { get: 'kvGet', prewrite: 'kvPrewrite', commit: 'kvCommit' } as const;

export function describeRequest({ kind, request }: AnyRequest): string {
  return describe(HANDLER_OF[kind], request);
}

/** The user keys that the request names. */
export function keysOf({ kind, request }: AnyRequest): readonly Uint8Array[] {
  if (kind === 'get') return [request.key];
  return kind === 'prewrite' ? request.mutations.map(({ key }) => key) : request.keys;
}
