/**
 * Goal: timestamps are unique and ascending for all clients of a cluster, whatever happens to the clock, the disk and
 * the scheduler.
 */
import type { SchedulerCalls } from '#cluster/services/scheduler-methods';
import { decomposeTimestamp } from '#kit/timestamp';

import { Scheduler } from './scheduler';
import { SchedulerCallClient } from './scheduler-call-client';
import { CrashingEngine } from './testing/crashing-engine';
import { encodedCalls } from './testing/encoded-calls';
import { expectAscending, requestAll } from './testing/timestamp-clients';

const TODAY_MS = Date.UTC(2026, 0, 1);
const BATCH_MS = 10;

let clockMs = TODAY_MS;

beforeEach(() => void (clockMs = TODAY_MS));

async function callsOn(engine: CrashingEngine): Promise<SchedulerCalls> {
  const runtime = { now: () => clockMs };
  return encodedCalls(await Scheduler.start({ clusterId: 1, timestampBatchMs: BATCH_MS }, { engine, runtime }));
}

async function clientOn(engine: CrashingEngine): Promise<SchedulerCallClient> {
  return new SchedulerCallClient(1, await callsOn(engine));
}

test('a timestamp of today is greater than 2^53, and arrives exactly', async () => {
  const client = await clientOn(await CrashingEngine.opened());
  const [first, second] = [await client.timestamp(), await client.timestamp()];
  expect(first).toBeGreaterThan(2n ** 53n);
  expect(second - first).toBe(1n);
  expect(decomposeTimestamp(first)).toEqual({ physicalMs: TODAY_MS, logical: 0 });
});

test('timestamps ascend if the clock jumps both ways, and never stand still for longer than the clock', async () => {
  const client = await clientOn(await CrashingEngine.opened());
  const found: bigint[] = [];
  for (const jumpMs of [3, -3_600_000, 7, 86_400_000, -86_400_000, 0, -1, 5]) {
    clockMs += jumpMs;
    found.push(await client.timestamp());
    clockMs += 20;
    found.push(await client.timestamp());
    const [before, after] = found.slice(-2).map((timestamp) => decomposeTimestamp(timestamp).physicalMs);
    // Timestamps must advance with the clock. Otherwise the locks of crashed clients would not expire.
    expect(after! - before!).toBe(20);
  }
  expectAscending(found);
});

test('timestamps ascend over restarts with a clock that starts at 0 each time, and pass with that clock', async () => {
  let engine = await CrashingEngine.opened();
  const found: bigint[] = [];
  for (let restart = 0; restart < 5; restart++) {
    const client = await clientOn(engine);
    for (let i = 0; i < 30; i++) {
      found.push(await client.timestamp());
      clockMs += 1;
    }
    engine = engine.restarted();
    clockMs = 0;
  }
  expectAscending(found);
  expect(decomposeTimestamp(found.at(-1)!).physicalMs).toBeGreaterThanOrEqual(TODAY_MS + 5 * 29);
});

test.each([1, 2, 3, 4].flatMap((atWrite) => [true, false].map((isWritten) => ({ atWrite, isWritten }))))(
  'no timestamp is repeated if the scheduler crashes between the write to its disk and the answer: %j',
  async (crash) => {
    const engine = (await CrashingEngine.opened()).restarted(crash);
    const found: bigint[] = [];
    const allocate = async (from: CrashingEngine): Promise<void> => {
      const client = await clientOn(from);
      for (let i = 0; i < 40; i++) {
        found.push(await client.timestamp());
        clockMs += 1;
      }
    };
    void allocate(engine);
    await new Promise((resolve) => setImmediate(resolve));
    clockMs = TODAY_MS;
    await allocate(engine.restarted());
    expectAscending(found);
  },
);

test('timestamps of 50 concurrent clients are unique, and ascend for each client and in real time', async () => {
  const calls = await callsOn(await CrashingEngine.opened());
  let requests = 0;
  const tso: SchedulerCalls['tso'] = (request) => {
    if (requests % 3 === 0) clockMs++;
    requests++;
    return calls.tso(request);
  };
  const found = await requestAll(new SchedulerCallClient(1, { ...calls, tso }), 50, 200);
  found.forEach(expectAscending);
  expect(new Set(found.flat()).size).toBe(10_000);
  // Calls at the same moment share a request.
  expect(requests).toBe(200);
});

test('a call does not wait for the answer to an earlier request', async () => {
  const calls = await callsOn(await CrashingEngine.opened());
  let requests = 0;
  const never = new Promise<never>(() => undefined);
  const client = new SchedulerCallClient(1, {
    ...calls,
    tso: (request) => (++requests === 1 ? never : calls.tso(request)),
  });
  void client.timestamp();
  await Promise.resolve();
  expect(await client.timestamp()).toBeGreaterThan(0n);
});

test('if a request fails, all calls that share it fail, and later ones do not', async () => {
  const calls = await callsOn(await CrashingEngine.opened());
  let requests = 0;
  const tso: SchedulerCalls['tso'] = (request) =>
    ++requests === 1 ? Promise.reject(new Error('lost')) : calls.tso(request);
  const client = new SchedulerCallClient(1, { ...calls, tso });
  const outcomes = await Promise.allSettled([client.timestamp(), client.timestamp()]);
  expect(outcomes.map(({ status }) => status)).toEqual(['rejected', 'rejected']);
  expect(await client.timestamp()).toBeGreaterThan(0n);
});
