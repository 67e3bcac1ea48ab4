/**
 * Lets the simulation wait for the code that it runs. This is the only place where the simulation uses the real event
 * loop. A browser has its own version, `browser/host/yield.ts`.
 */

/**
 * A turn of Node's event loop takes five times as long as an immediate that is already queued. So immediates are
 * queued in advance, this many at a time. The number affects only the speed.
 */
const IMMEDIATES_PER_LOOP = 64;

const waiting: (() => void)[] = [];
let queued = 0;

function wakeNext(): void {
  queued--;
  waiting.shift()?.();
}

/**
 * Resolves when the microtask queue is empty, and all unhandled rejections have been reported. Node does both between
 * any two immediates.
 */
export function hostTurn(): Promise<void> {
  return new Promise((resolve) => {
    if (waiting.push(resolve) <= queued) return;
    for (let i = 0; i < IMMEDIATES_PER_LOOP; i++) setImmediate(wakeNext);
    queued += IMMEDIATES_PER_LOOP;
  });
}
