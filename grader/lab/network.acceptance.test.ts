/** Goal: a test controls the whole network, and calls between nodes behave as `api.ts` says. */
/* eslint-disable @typescript-eslint/no-explicit-any -- the tests and solutions are wrong on purpose */
import type { Node } from '#kit/node';

import type { NodeHandle, World } from './api';
import { ofSolution, passes, runInWorld } from './testing/run-in-world';

type Ping = { type: 'ping' | 'pong'; number: number };

async function link(world: World) {
  const arrivals: { number: number; at: number }[] = [];
  world.node('to', (node: Node<Ping>) =>
    node.onMessage((_, { number }) => void arrivals.push({ number, at: world.now })),
  );
  const from = world.node('from', (node: Node<Ping>) => ({
    send(count: number) {
      for (let number = 0; number < count; number++) node.send('to', { type: 'ping', number });
    },
  }));
  await world.sleep(0);
  return { from, arrivals };
}

test('the latency is within its bounds, and clients keep theirs', () =>
  passes(async (world) => {
    const { from, arrivals } = await link(world);
    world.network({ latencyMs: [300, 400] });
    const start = world.now;
    expect(await world.client().call(from, 'send', 20)).toBeUndefined();
    await world.sleep(500);
    expect(arrivals.filter(({ at }) => at - start >= 301 && at - start <= 405)).toHaveLength(20);
  }));

test('about the given share of messages is lost, until the test sets the network again', () =>
  passes(async (world) => {
    const { from, arrivals } = await link(world);
    world.network({ loss: 0.25 });
    await world.heal();
    from.inspect('send', 1000);
    await world.sleep(10);
    expect(Math.abs(arrivals.splice(0).length - 750)).toBeLessThan(50);
    world.network({});
    from.inspect('send', 100);
    await world.sleep(10);
    expect([arrivals.length, world.countMessages(), world.countMessages('pong')]).toEqual([100, 1100, 0]);
  }));

test.each([
  [10_000, undefined],
  [10_001, { kind: 'endless messages' }],
])('a burst of %d messages has the cause %j', async (count, cause) => {
  const body = async (world: World): Promise<void> => {
    const { from } = await link(world);
    await world.client().call(from, 'send', count);
    await world.sleep(10);
  };
  const { failure } = await runInWorld(body, { keepEvents: false });
  expect([failure !== undefined, failure?.cause]).toEqual([cause !== undefined, cause]);
});

test('each interceptor sees the replacement of the one before, and a delay applies to it', () =>
  passes(async (world) => {
    const { from, arrivals } = await link(world);
    world.intercept<Ping>((message) => ({ replace: { ...message, number: 5 }, delayMs: 100 }));
    world.intercept<Ping>(({ number }) => ({ replace: { type: 'pong', number: number + 1 } }));
    from.inspect('send', 1);
    await world.sleep(200);
    expect(arrivals.map(({ number, at }) => [number, at > 100])).toEqual([[6, true]]);
  }));

test.each<[string, (world: any) => unknown]>([
  ['a loss in percent', (world) => world.network({ loss: 10 })],
  ['a latency in the wrong order', (world) => world.network({ latencyMs: [5, 1] })],
  ['a misspelled option', (world) => world.network({ latency: 5 })],
  ['a replacement without a type', (world) => world.intercept(() => ({ replace: { number: 1 } }))],
  ['a connection from a handle', (world) => world.node('n', () => ({})).connect(world.node('m', () => ({})))],
  ['a clock without a time', (world) => world.node('n', () => ({})).setClock()],
])('%s gives no verdict', async (_, mistake) => {
  const { failure } = await runInWorld(async (world) => {
    const { from } = await link(world);
    mistake(world);
    from.inspect('send', 1);
    await world.sleep(10);
  });
  expect(failure?.verdict).toBe('unknown');
});

describe('a connection', () => {
  const echo = async ({ runtime }: Node) => {
    await runtime.sleep(50);
    return { echo: (value: { text: string }) => value.text.toUpperCase() };
  };

  test('waits for the first start of the other node, and has no answer while that node is down', () =>
    passes(async (world) => {
      const answers: unknown[] = [];
      const server = world.node('server', echo);
      const caller = world.node('caller', async (node) => {
        answers.push(await server.connect(node).echo({ text: 'a' }));
      });
      await world.sleep(0);
      server.crash();
      await caller.restart();
      expect(answers).toEqual(['A', undefined]);
    }));

  test('ends with its timeout if two nodes call each other while they start', () =>
    passes(async (world) => {
      const answers: unknown[] = [];
      const peers: NodeHandle<{ ask(): string }>[] = world.nodes(2, 'peer', async (node) => {
        answers.push(
          await peers
            .find(({ name }) => name !== node.name)!
            .connect(node, 20)
            .ask(),
        );
        return { ask: () => 'ok' };
      });
      await world.sleep(0);
      expect(answers).toEqual([undefined, undefined]);
    }));

  test.each([
    ['the solution', 'echo', 'malformed message', ofSolution],
    ['the solution', 'ecco', 'malformed message', ofSolution],
    ['the test', 'echo', 'exception', <Start>(start: Start) => start],
  ])('a wrong request of %s to %s is reported as a %s', async (_, method, property, from) => {
    const start = from((_node: Node, server: any) => server[method]({ txt: 'a' }));
    const { failure } = await runInWorld(async (world) => {
      const server = world.node('server', echo);
      world.node('caller', (node) => start(node, server.connect(node)));
      await world.sleep(0);
    });
    expect(failure?.property).toBe(property);
  });
});
