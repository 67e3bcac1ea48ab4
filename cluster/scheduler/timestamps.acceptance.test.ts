/** Goal: timestamps stay unique and ascending when very many are requested. */
import type { SchedulerCalls } from '#cluster/services/scheduler-methods';
import { LOGICAL_LIMIT } from '#kit/timestamp';

import { Scheduler } from './scheduler';
import { SchedulerCallClient } from './scheduler-call-client';
import { CrashingEngine } from './testing/crashing-engine';
import { encodedCalls } from './testing/encoded-calls';
import { expectAscending, requestAll } from './testing/timestamp-clients';

/** A scheduler with a frozen clock, so that the logical counter of a millisecond gets exhausted. */
async function startedCalls(): Promise<SchedulerCalls> {
  const engine = await CrashingEngine.opened();
  return encodedCalls(await Scheduler.start({ clusterId: 1 }, { engine, runtime: { now: () => 7 } }));
}

test('a million timestamps of 50 concurrent clients are unique, and ascend per client and in real time', async () => {
  const found = await requestAll(new SchedulerCallClient(1, await startedCalls()), 50, 20_000);
  found.forEach(expectAscending);
  expect(new Set(found.flat()).size).toBe(1_000_000);
});

test('concurrent calls share as few requests as possible: one millisecond may not have enough timestamps', async () => {
  const calls = await startedCalls();
  const counts: number[] = [];
  const client = new SchedulerCallClient(1, {
    ...calls,
    tso: (request) => {
      counts.push(request.count);
      return calls.tso(request);
    },
  });
  const found = await Promise.all(Array.from({ length: LOGICAL_LIMIT + 3 }, () => client.timestamp()));
  expect(counts).toEqual([LOGICAL_LIMIT, 3]);
  expectAscending(found);
});
