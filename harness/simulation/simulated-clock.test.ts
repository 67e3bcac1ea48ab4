import type { Fault } from '#harness/simulation/faults/kinds';

import { runStores } from './testing/run-stores';

const CLOCK: Fault = { kind: 'clock', store: 1, offsetMs: -3000, driftPpm: 10_000 };

/**
 * Reads a store's clock every 10 virtual milliseconds. The clock fault begins before the first reading if `before` is
 * true, and otherwise after it.
 */
async function readings(before: boolean): Promise<number[]> {
  const seen: number[] = [];
  await runStores(
    async (context) => {
      const store = context.store(async ({ runtime }) => {
        seen.push(runtime.now());
        return runtime;
      });
      const startFaults = (): void => context.injectFaults([store], { untilMs: 0 });
      if (before) startFaults();
      await store.start();
      if (!before) startFaults();
      for (let i = 0; i < 3; i++) {
        await context.simulation.sleep(10);
        seen.push(store.service!.now());
      }
    },
    { faults: [CLOCK] },
  );
  return seen.map((reading) => Math.round(reading * 1000) / 1000);
}

test('a clock has an offset and a drift', async () => {
  expect(await readings(true)).toEqual([-3000, -2989.9, -2979.8, -2969.7]);
});

test('a clock that the store has read does not go backwards', async () => {
  expect(await readings(false)).toEqual([0, 10.1, 20.2, 30.3]);
});

test('a pause that stops the clock also stops the timers, and the clock never makes up for it', async () => {
  const woke: [clockMs: number, virtualMs: number][] = [];
  await runStores(
    async (context) => {
      const store = context.store(async ({ runtime }) => runtime);
      await store.start();
      context.injectFaults([store], { untilMs: 200 });
      const runtime = store.service!;
      const note = (): void => void woke.push([runtime.now(), context.simulation.now / 1_000]);
      runtime.setTimer(30, note);
      const cancelled = runtime.setTimer(40, note);
      void context.simulation.sleep(115).then(() => cancelled.cancel());
      await runtime.sleep(150).then(note);
    },
    { faults: [{ kind: 'pause', store: 1, stopsClock: true, fromMs: 10, toMs: 110 }] },
  );
  expect(woke).toEqual([
    [30, 130],
    [150, 250],
  ]);
});
