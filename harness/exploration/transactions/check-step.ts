import type { Property } from '#harness/verdict/property';
import { printBytes } from '#kit/bytes';
import type { MemTree } from '#kit/engines/mem-tree';
import { decodeLockKey } from '#kit/mvcc/keys';
import { decodeLock } from '#kit/mvcc/lock';

import type { Step } from './step';

export interface Problem {
  readonly property: Property;
  readonly message: string;
  /** See `Diagnosis.unsafe`. */
  readonly unsafe?: boolean;
}

/** Checks the response of one step for violations that do not depend on how the transactions end. */
export function checkStep(step: Step, hasExpired: boolean): Problem | undefined {
  if (step.kind !== 'call' || step.data === undefined) return undefined;
  const { actor, call, response, data, copy } = step;
  const hasError = (response as { error?: unknown }).error !== undefined;
  if (call.method === 'kvCommit' && hasError && !hasExpired && copy !== 'second') {
    const message =
      `The commit of ${actor} was refused before its locks have expired. Until then nobody may roll back its ` +
      'transaction, and a key that is committed already can be committed again.';
    return { property: 'commit of a transaction', message };
  }
  if (call.method !== 'kvResolveLock' || hasError) return undefined;
  const left = lockedKeys(data, call.request.startVersion);
  if (left.length === 0) return undefined;
  const message =
    `The locks of a transaction in region ${call.region} were resolved, but its lock of ${left.join(', ')} is ` +
    'still there.';
  return { property: 'resolving locks', message };
}

function lockedKeys(data: MemTree, startTimestamp: bigint): string[] {
  const locks = data.cursor('lock');
  const keys: string[] = [];
  for (let lock = locks.next(); lock !== undefined; lock = locks.next())
    if (decodeLock(lock.value).startTimestamp === startTimestamp) keys.push(printBytes(decodeLockKey(lock.key)));
  return keys;
}
