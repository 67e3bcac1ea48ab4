/** Says why a store does not run. What to do about it depends on the other stores: see `diagnosis.ts`. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';

import type { ClusterFile } from '#server/directory/cluster-record';
import { UPGRADED } from '#cluster/cluster-identity';
import { isOldCopy } from '#server/directory/folder-generation';
import { checkFolder, hasData } from '#server/directory/folder-identity';
import { diskRemedy, withRemedy } from '#server/leveldb/level-error';
import type { StoreFailure } from '#server/store-process/store-messages';
import { ClusterError } from '#server/system/cluster-error';

import type { ClusterStatus, StoreProblem } from './cluster-status';
import type { StoreEnd } from './supervised-store';

/**
 * A store does not start, because its data are gone, damaged or cannot be reached. The other stores can start without
 * it.
 */
export class StoreUnusable extends ClusterError {
  constructor(
    readonly storeId: number,
    readonly kind: StoreProblem['kind'],
    reason: string,
  ) {
    super(`store ${storeId} does not start: ${reason}`);
  }
}

/** A store could not start because of an error in its code. */
export class StartFailed extends Error {
  override readonly name = 'StartFailed';
  readonly kind: StoreProblem['kind'];

  /** @param failure undefined if the process ended without reporting an error */
  constructor(
    message: string,
    readonly storeId: number,
    readonly failure: StoreFailure | undefined,
  ) {
    super(message);
    this.kind = problemKind(failure);
  }
}

/** So many stores have not started that the others were stopped again. */
export class TooFewStores extends ClusterError {
  /** @param status that of the moment before the other stores were stopped */
  constructor(
    readonly errors: readonly (StoreUnusable | StartFailed)[],
    readonly status: ClusterStatus,
  ) {
    super(errors.map(({ message }) => message).join('\n'));
  }
}

/** The errors that say what is wrong with a solution, and that no data can cause. */
const REFUSALS = ['NotImplemented', 'SolutionError', 'ForbiddenCall'];

export function problemKind(failure: StoreFailure | undefined): StoreProblem['kind'] {
  if (failure === undefined || failure.name === 'GaveUp') return 'stuck';
  if (failure.name === 'DiskLost' || isProvedOld(failure)) return 'damaged';
  if (failure.code === 'DiskError') return diskRemedy(failure.message) === undefined ? 'damaged' : 'blocked';
  return REFUSALS.includes(failure.name) ? 'blocked' : 'crashed';
}

/** Whether a store has stopped because another one has proved that its folders are an older copy. */
export function isProvedOld(failure: StoreFailure | undefined): boolean {
  return failure?.name === 'EntriesLost' || failure?.name === 'OlderCopy';
}

/**
 * Checks that a store still has the folders that it once had, and no older copies. Its process would notice a missing
 * folder too, but only after it has created a new one in the place to which the old one must be moved back.
 * @throws StoreUnusable
 */
export function checkFolders(storeId: number, directory: string, record: ClusterFile): void {
  const { initialized, scheduler } = record;
  const [store, member] = [join(directory, `store-${storeId}`), join(directory, `scheduler-${storeId}`)];
  if (initialized.has(storeId) && isEmpty(store)) throw new StoreUnusable(storeId, 'missing', hasNoData(store));
  if (scheduler?.initialized.has(storeId) === true && isEmpty(member))
    throw new StoreUnusable(storeId, 'damaged', hasNoData(member));
  const old = [store, member].find((folder) => isOwnOldCopy(folder, storeId, record));
  if (old !== undefined)
    throw new StoreUnusable(storeId, 'damaged', `${old} is an older copy: the store has run since. ${ABOUT_OLD_COPY}`);
}

const ABOUT_OLD_COPY =
  'With an older copy, a store could vote twice, and acknowledged writes could be lost. If you have its latest ' +
  'folders or directory, move them back. Otherwise, the store must be replaced. ' +
  'A backup works only if you restore the whole directories of all machines together.';

function isOwnOldCopy(folder: string, storeId: number, record: ClusterFile): boolean {
  try {
    checkFolder(folder, { cluster: record.identity ?? UPGRADED, storeId });
    return hasData(folder) && isOldCopy(folder, record);
  } catch {
    // The folder belongs to another store, or cannot be read. The start fails with that reason.
    return false;
  }
}

function isEmpty(folder: string): boolean {
  try {
    return readdirSync(folder).length === 0;
  } catch (error) {
    // The store's process explains all other errors.
    return (error as NodeJS.ErrnoException).code === 'ENOENT';
  }
}

function hasNoData(folder: string): string {
  return (
    `${folder} has no data, but the store existed before. Without its log and its vote it could break promises ` +
    'that it made, and acknowledged writes could be lost. If you have moved the folder, move it back.'
  );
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
  const unusable = (reason: string): StoreUnusable => new StoreUnusable(storeId, problemKind(failure), reason);
  if (failure?.name === 'DiskLost') return unusable(hasNoData(join(directory, `store-${storeId}`)));
  if (isProvedOld(failure)) return unusable(`${failure!.message}. ${ABOUT_OLD_COPY}`);
  if (failure?.code === 'DiskError')
    return unusable(withRemedy(failure.message, 'If you can, correct the cause, or move its own folder back.'));
  const what = failure?.message ?? `its process ended with ${signal ?? `status ${code}`}`;
  return new StartFailed(`store ${storeId} cannot start: ${what}`, storeId, failure);
}

/** The reason why a running store has ended by itself. */
export function explainEnd(storeId: number, { failure, code }: StoreEnd): string {
  const reason = `store ${storeId} has stopped: ${failure?.message ?? `exit code ${code}`}`;
  return isProvedOld(failure) ? `${reason}. ${ABOUT_OLD_COPY}` : reason;
}

/**
 * Whether the error affects only one store, so that the others can start without it. An unimplemented function affects
 * all stores.
 */
export function concernsOneStore(error: unknown): error is StoreUnusable | StartFailed {
  return error instanceof StoreUnusable || (error instanceof StartFailed && error.failure?.name !== 'NotImplemented');
}
