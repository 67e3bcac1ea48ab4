import type { ScenarioContext } from '#harness/scenario/context';
import { maxEventsOf, runScenario } from '#harness/scenario/run-scenario';
import { runStores } from '#harness/simulation/testing/run-stores';
import { violation } from '#harness/verdict/verdict';
import { NotImplemented } from '#kit/errors';

async function callStub(): Promise<void> {
  await Promise.resolve();
  throw new NotImplemented('lab1: stop');
}

test('a stub that was called explains a failure, also if the error of the stub has reached nobody', async () => {
  const run = await runStores(async () => {
    callStub().catch(() => undefined);
    await Promise.resolve();
    throw violation('named errors', 'expected an error, found none');
  });
  expect(run.failure).toMatchObject({
    verdict: 'crash',
    property: 'not implemented',
    message: 'not implemented yet: lab1: stop',
  });
});

test('only a run with padding has the higher limit of events', () => {
  const limits = { maxEvents: 10, maxPaddedEvents: 50 };
  const settings: Record<string, number>[] = [{}, { padding: 0 }, { padding: 3 }];
  expect(settings.map((drawn) => maxEventsOf(limits, drawn))).toEqual([10, 10, 50]);
});

test('a stub whose error is expected is no failure', async () => {
  expect((await runStores(() => callStub().catch(() => undefined))).failure).toBeUndefined();
});

test('fresh modules leave the trace unchanged, and count as progress for the watchdog', async () => {
  const reloading = async (times: number): Promise<{ traceHash: string; beats: number }> => {
    const run = async (context: ScenarioContext): Promise<void> => {
      await context.store(async (_, code) => Array.from({ length: times }, () => code.fresh())).start();
    };
    const code = { instance: () => ({ load: () => undefined as never }) };
    const beats = [0];
    const result = await runScenario({ id: 'reloads', faults: [], run }, { seed: 1, code, keepEvents: false, beats });
    return { traceHash: result.traceHash, beats: beats[0]! };
  };
  const { traceHash, beats } = await reloading(0);
  expect(await reloading(3)).toEqual({ traceHash, beats: beats + 3 });
});

test('work that takes longer than `within` allows is stuck, and the message names what waits', async () => {
  const { failure } = await runStores(async (context) => {
    const store = context.store(async () => ({ answer: () => new Promise<never>(() => undefined) }));
    await store.start();
    await context.within(1000, 'recovery', context.client().call(store, 'get x', 'answer', undefined));
  });
  expect(failure?.verdict).toBe('stuck');
  expect(failure?.message.split('\n')).toEqual([
    'recovery: not done after 1000 ms of virtual time without faults.',
    '  still waiting: client 1: get x on store 1',
    expect.stringMatching(/^ {2}store 1 last did: start /),
  ]);
});
