import { setTimeout as sleep } from 'node:timers/promises';

export interface Tally {
  /** Acknowledged operations. One that was only partly within a window counts as that part. */
  operations: number;
  /** For each acknowledged operation, the time from the call to the answer, in milliseconds. */
  readonly times: number[];
  /** Why operations were not acknowledged. On a busy machine, a leader may be late. */
  readonly failures: string[];
  /** The duration of all windows, in milliseconds. */
  measuredMs: number;
}

export const emptyTally = (): Tally => ({ operations: 0, times: [], failures: [], measuredMs: 0 });

/** The beginning of a window is not measured: regions that hibernate wake up. */
const LEAD_IN_SHARE = 0.2;

/** After a failure, so that a client that always fails does not keep the process busy. */
const PAUSE_MS = 10;

/**
 * Clients that each start an operation as soon as their last one has ended, for `durationMs`. Completes when the last
 * operation has ended.
 *
 * @param operate the operation with this number of this client, both from 0 on
 */
export async function closedLoop(
  clients: number,
  durationMs: number,
  operate: (client: number, i: number) => Promise<void>,
  tally: Tally,
): Promise<void> {
  const begin = performance.now() + LEAD_IN_SHARE * durationMs;
  const end = begin + (1 - LEAD_IN_SHARE) * durationMs;
  const count = (begun: number, ended: number): void => {
    const measuredMs = Math.min(end, ended) - Math.max(begin, begun);
    if (measuredMs <= 0) return;
    tally.operations += measuredMs / (ended - begun);
    tally.times.push(ended - begun);
  };
  const work = async (client: number): Promise<void> => {
    for (let i = 0; performance.now() < end; i++) {
      const begun = performance.now();
      try {
        await operate(client, i);
        count(begun, performance.now());
      } catch (error) {
        tally.failures.push((error as Error).message);
        await sleep(PAUSE_MS);
      }
    }
  };
  await Promise.all(Array.from({ length: clients }, (_, client) => work(client)));
  tally.measuredMs += end - begin;
}
