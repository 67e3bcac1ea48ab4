/** Goal: a caller learns that a node is down, although that node receives and sends nothing. */
import { runStores } from '#harness/simulation/testing/run-stores';

test('a crash breaks a connection and refuses the next one, and the node does nothing', async () => {
  const outcomes: string[] = [];
  const { trace } = await runStores(async (context) => {
    const store = context.store(async () => ({ wait: (_: null) => new Promise<void>(() => undefined) }));
    const client = context.client();
    await store.start();
    context.simulation.schedule(5_000, () => store.crash());
    for (let i = 0; i < 2; i++) outcomes.push((await client.call(store, 'wait', 'wait', null)).kind);
  });
  const kindsAt = (name: string): string[] => trace.filter(({ actor }) => actor === name).map(({ kind }) => kind);
  expect(outcomes).toEqual(['unknown', 'refused']);
  expect(kindsAt('store 1')).toEqual(['start', 'receive', 'crash', 'drop']);
  expect(kindsAt('client 1')).toEqual(['invoke', 'send', 'return', 'invoke', 'send', 'return']);
});
