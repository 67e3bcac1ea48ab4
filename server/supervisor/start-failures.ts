import { join } from 'node:path';
import { diskRemedy, withRemedy } from '#kit/engines/level-error';
import { ClusterError } from '#server/system/cluster-error';
import type { StoreFailure } from '#server/store-process/store-messages';
import type { StoreEnd } from './supervised-store';

/**
 * A store does not start, because its data are gone, damaged or cannot be reached. The other stores can start without
 * it.
 */
export class StoreUnusable extends ClusterError {
  constructor(
    readonly storeId: number,
    reason: string,
  ) {
    super(`store ${storeId} does not start: ${reason}`);
  }
}

/** A store could not start because of an error in its code. */
export class StartFailed extends Error {
  override readonly name = 'StartFailed';

  /** @param failure undefined if the process ended without reporting an error */
  constructor(
    message: string,
    readonly storeId: number,
    readonly failure: StoreFailure | undefined,
  ) {
    super(message);
  }
}

/** The error for a store process that ended before it accepted requests. */
export function explainStart(
  storeId: number,
  directory: string,
  { failure, code, signal }: StoreEnd,
): ClusterError | StartFailed {
  if (failure?.isLocked === true) {
    return new ClusterError(
      `${directory} is in use: another process has the data of store ${storeId} open. ` +
        'Stop that process, or use another directory with --directory.',
    );
  }
  if (failure?.name === 'ClusterError') return new ClusterError(failure.message);
  if (failure?.name === 'ListenError') return new ClusterError(`store ${storeId}: ${failure.message}`);
  const folder = join(directory, `store-${storeId}`);
  const replaceCommand = `npx typekv cluster replace-store ${storeId}`;
  const replace = `If there is none, replace the store while the others run: ${replaceCommand}`;
  if (failure?.name === 'DiskLost')
    return new StoreUnusable(
      storeId,
      `${folder} has no data, but the store existed before. Without its log and its vote it could break promises ` +
        `that it made, and acknowledged writes could be lost. Move the folder back. ${replace}`,
    );
  if (failure?.code === 'DiskError')
    return new StoreUnusable(
      storeId,
      withRemedy(failure.message, `Correct the cause, or move an intact folder back. ${replace}`),
    );
  const what = failure?.message ?? `its process ended with ${signal ?? `status ${code}`}`;
  return new StartFailed(`store ${storeId} cannot start: ${what}`, storeId, failure);
}

/**
 * Decides whether a machine can run although some of its stores have not started.
 * @param stores the number of stores on this machine, and in the whole cluster
 * @returns the error that ends the start, if there is one
 */
export function fatalError(errors: readonly Error[], stores: { local: number; all: number }): Error | undefined {
  const hasMajority = errors.length * 2 < stores.all;
  if (hasMajority && errors.length < stores.local) return errors.find((error) => !concernsOneStore(error));
  return !hasMajority && errors.every((error) => error instanceof StoreUnusable)
    ? noMajority(errors, stores.all)
    : errors[0];
}

/** The error for a cluster in which too few stores start. A recovery can lose writes, so it is the last resort. */
function noMajority(errors: readonly StoreUnusable[], stores: number): ClusterError {
  const reasons = errors.map(({ message }) => message);
  const lost = reasons.filter((reason) => diskRemedy(reason) === undefined).length;
  const advice =
    lost * 2 < stores
      ? 'Correct the causes above, then start the cluster again.'
      : 'If you cannot repair more of them, make a new cluster from what is left: npx typekv cluster recover';
  const count = `Only ${stores - errors.length} of ${stores} stores can start. This is no majority.`;
  return new ClusterError([...reasons, `${count} ${advice}`].join('\n'));
}

/**
 * Whether the error affects only one store, so that the others can start without it. An unimplemented function affects
 * all stores.
 */
export function concernsOneStore(error: unknown): error is StoreUnusable | StartFailed {
  return error instanceof StoreUnusable || (error instanceof StartFailed && error.failure?.name !== 'NotImplemented');
}
