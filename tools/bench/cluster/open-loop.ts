import { setTimeout as sleep } from 'node:timers/promises';

import { LEAD_IN_SHARE } from './closed-loop';

/**
 * If this process falls behind by more milliseconds, it skips the operations that were due. Otherwise it would spend
 * ever more time on starting operations, and none on their answers.
 */
const BACKLOG_MS_MAX = 20;

export interface OpenLoopResult {
  /** The operations that were started. It is below the wanted rate if this process is too slow. */
  readonly offeredPerSecond: number;
  /** The operations that were acknowledged while the load lasted. */
  readonly completedPerSecond: number;
}

/**
 * Starts operations at a fixed rate for `durationMs`, however many are still in flight. Completes when the last one has
 * ended.
 *
 * @param operate gets the 0-based number of the operation
 * @param failed is called with the error of each operation that rejects
 */
export async function openLoop(
  perSecond: number,
  durationMs: number,
  operate: (i: number) => Promise<unknown>,
  failed: (error: unknown) => void,
): Promise<OpenLoopResult> {
  let dueAt = performance.now();
  const begin = dueAt + LEAD_IN_SHARE * durationMs;
  const end = dueAt + durationMs;
  let [started, ended, completed] = [0, 0, 0];
  const acknowledge = (): void => {
    const now = performance.now();
    ended++;
    if (now >= begin && now < end) completed++;
  };
  const fail = (error: unknown): void => {
    ended++;
    failed(error);
  };
  for (let now = dueAt; now < end; now = performance.now()) {
    for (dueAt = Math.max(dueAt, now - BACKLOG_MS_MAX); dueAt <= now; dueAt += 1_000 / perSecond)
      operate(started++).then(acknowledge, fail);
    await sleep(1);
  }
  const isDrained = (): boolean => ended === started;
  while (!isDrained()) await sleep(10);
  return { offeredPerSecond: (1_000 * started) / durationMs, completedPerSecond: (1_000 * completed) / (end - begin) };
}
