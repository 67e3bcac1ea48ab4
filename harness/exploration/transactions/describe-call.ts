/**
 * The requests of an exploration and their responses in words, with the names of the clients instead of their start
 * timestamps.
 */
import type { StoreMethods } from '#cluster/services/store-methods';
import { printResult } from '#harness/trace/print-answer';
import { equalBytes, printBytes } from '#kit/bytes';
import { decomposeTimestamp } from '#kit/timestamp';
import type { KeyError, Mutation } from '#kit/wire/kvrpc';

import type { StoreCall } from './client-run';

/** Maps a start timestamp to the client that owns the transaction: `client 1`. */
export type OwnerOf = (startTimestamp: bigint) => string;

/** Prints only the logical counter, because the timestamps of an exploration differ only there. */
export function printTimestamp(timestamp: bigint): string {
  return String(decomposeTimestamp(timestamp).logical);
}

/** Describes a request: `prewrite "x" (primary)`. */
export function describeStoreCall({ method, request, region }: StoreCall, ownerOf: OwnerOf): string {
  switch (method) {
    case 'kvGet':
      return `get ${printBytes(request.key)}`;
    case 'kvScan':
      return `scan region ${region}`;
    case 'kvPrewrite':
      return (
        'prewrite ' +
        `${request.mutations.map((mutation) => describeMutation(mutation, request.primaryLock)).join(', ')}`
      );
    case 'kvCommit':
      return `commit ${printKeys(request.keys)} at ${printTimestamp(request.commitVersion)}`;
    case 'kvBatchRollback':
      return `roll back ${printKeys(request.keys)}`;
    case 'kvCheckTxnStatus':
      return `ask ${printBytes(request.primaryKey)} for the status of ${ownerOf(request.lockTs)}`;
    case 'kvResolveLock': {
      const end = request.commitVersion === 0n ? 'roll back' : `commit at ${printTimestamp(request.commitVersion)}`;
      return `resolve the locks of ${ownerOf(request.startVersion)} in region ${region}: ${end}`;
    }
    default:
      return method;
  }
}

function describeMutation({ key }: Mutation, primary: Uint8Array): string {
  return `${printBytes(key)}${equalBytes(key, primary) ? ' (primary)' : ''}`;
}

function printKeys(keys: readonly Uint8Array[]): string {
  return keys.map((key) => printBytes(key)).join(', ');
}

/** Describes a response: `locked`, or `refused, "x" has a lock of client 2`. A solution may have returned any value. */
export function describeResponse({ method }: StoreCall, response: unknown, ownerOf: OwnerOf): string {
  try {
    return RESPONSES[method]?.(response as never, ownerOf) ?? printResult(response, method);
  } catch {
    return printResult(response, method);
  }
}

const RESPONSES: {
  readonly [Method in keyof StoreMethods]?: (response: StoreMethods[Method]['response'], ownerOf: OwnerOf) => string;
} = {
  kvGet: ({ error, notFound, value }, ownerOf) =>
    describeRead(error, notFound ? 'nothing' : printBytes(value), ownerOf),
  kvScan: ({ pairs }, ownerOf) =>
    pairs
      .map(({ key, value, error }) => `${printBytes(key)}: ${describeRead(error, printBytes(value), ownerOf)}`)
      .join(', ') || 'nothing',
  kvPrewrite: ({ errors }, ownerOf) => errors.map((error) => describeError(error, ownerOf)).join(', ') || 'locked',
  kvCommit: ({ error }, ownerOf) => (error === undefined ? 'committed' : describeError(error, ownerOf)),
  kvBatchRollback: ({ error }, ownerOf) => (error === undefined ? 'rolled back' : describeError(error, ownerOf)),
  kvResolveLock: ({ error }, ownerOf) => (error === undefined ? 'done' : describeError(error, ownerOf)),
  kvCheckTxnStatus: ({ lockTtl, commitVersion }) => {
    if (lockTtl > 0) return 'its lock has not expired';
    return commitVersion > 0n ? `committed at ${printTimestamp(commitVersion)}` : 'rolled back';
  },
};

function describeRead(error: KeyError | undefined, value: string, ownerOf: OwnerOf): string {
  return error === undefined ? value : describeError(error, ownerOf);
}

function describeError({ locked, conflict, abort, retryable }: KeyError, ownerOf: OwnerOf): string {
  if (locked !== undefined) return `refused, ${printBytes(locked.key)} has a lock of ${ownerOf(locked.lockVersion)}`;
  if (conflict !== undefined)
    return `refused, ${printBytes(conflict.key)} was written at ${printTimestamp(conflict.conflictTs)}`;
  return `refused: ${abort || retryable}`;
}
