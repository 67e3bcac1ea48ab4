import { RequestRefused } from '#cluster/client/request-refused';
import { TypeKVError } from '#kit/errors';

/**
 * Runs best-effort work of a transaction, such as committing secondary keys, without waiting for it. A refused request
 * or a closed client is ignored, because other clients resolve the remaining locks when they meet them.
 */
export function inBackground(work: Promise<unknown>): void {
  work.catch((error: unknown) => {
    if (!(error instanceof RequestRefused || error instanceof TypeKVError)) throw error;
  });
}
