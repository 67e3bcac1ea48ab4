/**
 * Names the waits of given code that a solution can make endless. Given code ends all its other waits by itself: a disk
 * always answers, and a request has a deadline.
 */
import type * as LatchesFile from '#cluster/transactions/latches';
import { printEnds } from '#kit/print-ends';
import { withSlashes } from '#server/system/paths';

import type { PendingWaits } from './pending-waits';

/** Call it with each new instance of a given module. */
export function watchGivenWaits(file: string, exports: unknown, waits: PendingWaits): void {
  if (!withSlashes(file).endsWith('cluster/transactions/latches.ts')) return;
  const { prototype } = (exports as typeof LatchesFile).Latches;
  const acquire = Reflect.get(prototype, 'acquire');
  prototype.acquire = function (keys, options) {
    const acquired = acquire.call(this, keys, options);
    waits.addGiven(acquired, () => describeLatches(keys));
    return acquired;
  };
}

function describeLatches(keys: readonly Uint8Array[]): string {
  const which = keys.length === 1 ? `the key ${printEnds(keys[0]!)}` : `one of its ${keys.length} keys`;
  return `the latch of ${which}, which an unfinished \`update\` holds`;
}
