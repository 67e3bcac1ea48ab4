/** Goal: a client on a node calls that node without the network, and is like any other client otherwise. */
import { NO_ANSWER, type World } from './api';
import { brokenProperty, passes, runInWorld } from './testing/run-in-world';

function start(world: World) {
  let count = 0;
  const clerk = world.node('clerk', (node) => ({ add: () => ++count, wait: () => node.runtime.sleep(20) }));
  const server = world.node('server', () => ({ add: () => 0 }));
  return { clerk, server, client: world.client({ on: clerk, timeoutMs: 50 }) };
}

test('no fault of the network drops, delays or duplicates a call or its answer', () =>
  passes(
    async (world) => {
      const { clerk, client } = start(world);
      world.network({ loss: 1, latencyMs: 500 });
      if (world.random(2) === 0) world.partition([clerk]);
      await world.underFaults({ forMs: 60 }, () =>
        client.repeat(30, async (step) => {
          const before = world.now;
          expect(await client.call(clerk, 'add')).toBe(step);
          expect(world.now - before).toBeCloseTo(2);
        }),
      );
    },
    { seeds: 30, faults: ['loss', 'duplication', 'reordering', 'delay', 'cut', 'partition'] },
  ));

test('a call leaves the same kinds of events as one over the network', async () => {
  const { trace } = await runInWorld(async (world) => {
    const { clerk, client } = start(world);
    await client.call(clerk, 'add');
  });
  expect(trace.map(({ kind }) => kind).join()).toContain('invoke,send,receive,send,receive,return');
});

test('checkLinearizable sees the calls', async () => {
  const property = await brokenProperty(async (world) => {
    const { clerk, client } = start(world);
    await client.call(clerk, 'add');
    world.checkLinearizable('Order', [clerk], { initial: 0, writes: { add: (state) => ({ state, response: 7 }) } });
  });
  expect(property).toBe('Order');
});

test('a call has no answer if the node crashes or is down, and a loop of such calls lets time pass', () =>
  passes(async (world) => {
    const { clerk, client } = start(world);
    const call = client.call(clerk, 'wait');
    await world.sleep(5);
    clerk.crash();
    expect(await call).toBe(NO_ANSWER);
    while (world.now < 100) expect(await client.call(clerk, 'add')).toBe(NO_ANSWER);
    await clerk.restart();
    expect(await client.call(clerk, 'add')).toBe(1);
  }));

test('a call waits during a pause, and its timeout still runs', () =>
  passes(async (world) => {
    const { clerk, client } = start(world);
    await world.sleep(0);
    clerk.pause();
    expect(await client.call(clerk, 'add')).toBe(NO_ANSWER);
    clerk.resume();
    expect(await client.call(clerk, 'add')).toBe(2);
  }));

test.each<[string, (world: World, started: ReturnType<typeof start>) => unknown]>([
  ['on must be a node', (world) => world.client({ on: 'clerk' as never })],
  ['on must be a node, but is undefined', (world) => world.client({ on: undefined })],
  ['client 1 runs on clerk, so it cannot call server', (_, { client, server }) => client.call(server, 'add')],
  ['Name clerk instead', (world, { client }) => world.partition([client])],
  ['Name clerk instead', (world, { client, server }) => world.partition([server], [client])],
])('a mistake of the test gives no verdict: %s', async (message, act) => {
  const { failure } = await runInWorld(async (world) => void (await act(world, start(world))));
  expect(failure).toMatchObject({ verdict: 'unknown', message: expect.stringContaining(message) });
});
