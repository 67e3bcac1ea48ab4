import { RequestRefused } from '#cluster/client/request-refused';
import { TypeKVError } from '#kit/errors';

/**
 * Nobody waits for this work of a transaction. If a store refuses it, or if the client is closed meanwhile, other
 * clients do it later, when they meet a lock.
 */
export function inBackground(work: Promise<unknown>): void {
  work.catch((error: unknown) => {
    if (!(error instanceof RequestRefused || error instanceof TypeKVError)) throw error;
  });
}
