import type { ScenarioContext } from '#harness/scenario/context';
import { WAIT_KINDS, type WaitKind } from '#harness/simulation/held-waits';
import type { NodeInterfaces } from '#harness/simulation/simulated-node';
import { runStores } from '#harness/simulation/testing/run-stores';
import { bytesOf } from '#kit/bytes';

const KEY = bytesOf('key');
const END_MS = 500;

/** What a request does on store 1. Each has one wait of its kind. */
const WORK: Record<WaitKind, (interfaces: NodeInterfaces) => Promise<unknown>> = {
  'disk read': ({ engine }) => engine.snapshot().get('default', KEY),
  'disk write': ({ engine }) => engine.write([{ type: 'delete', cf: 'default', key: KEY }], { sync: true }),
  timer: ({ runtime }) => new Promise<void>((resolve) => runtime.setTimer(1, resolve)),
  request: () => Promise.resolve(),
  answer: () => Promise.resolve(),
  reply: ({ call }) => call(2, 'work', {}, Infinity),
};

/** Sends a request every 20 ms. @returns for each, when it has ended and how */
async function ends(
  kind: WaitKind,
  methods: readonly ('work' | 'rare')[],
  { nthName = 1, meanwhile }: { nthName?: number; meanwhile?: (context: ScenarioContext) => void } = {},
): Promise<string[]> {
  let seen: string[] = [];
  const hold = { kind: 'hold', store: 1, wait: WAIT_KINDS.indexOf(kind), nthName, fromMs: 10, toMs: END_MS } as const;
  const script = async (context: ScenarioContext): Promise<void> => {
    const { simulation } = context;
    const store = context.store(async (interfaces) => {
      await interfaces.engine.open();
      const work = async (_: object): Promise<void> => void (await WORK[kind](interfaces));
      return { work, rare: work };
    });
    const other = context.store(async () => ({ work: () => 0 }));
    await Promise.all([store.start(), other.start()]);
    context.injectFaults([store], { untilMs: 0 });
    const client = context.client();
    const requests = methods.map(async (method, i) => {
      await simulation.sleep(20 * (i + 1));
      const outcome = await client.call(store, method, method, {});
      return `${outcome.kind} ${simulation.now < END_MS * 1_000 ? 'early' : 'late'}`;
    });
    await simulation.sleep(200);
    meanwhile?.(context);
    seen = await Promise.all(requests);
  };
  expect((await runStores(script, { faults: [hold] })).failure).toBeUndefined();
  return seen;
}

test.each(WAIT_KINDS)('one %s waits until the fault ends, and a later one overtakes it', async (kind) => {
  expect(await ends(kind, ['work', 'work'])).toEqual(['answered late', 'answered early']);
});

test('the second name is held, however often the first one comes before it', async () => {
  const found = await ends('request', ['work', 'work', 'rare'], { nthName: 2 });
  expect(found).toEqual(['answered early', 'answered early', 'answered late']);
});

test('healing releases a held wait', async () => {
  expect(await ends('timer', ['work'], { meanwhile: (context) => context.heal() })).toEqual(['answered early']);
});

test('a crash breaks the connection of a held answer', async () => {
  const meanwhile = (context: ScenarioContext): void => context.nodes.get(1)!.crash();
  expect(await ends('answer', ['work'], { meanwhile })).toEqual(['unknown early']);
});
