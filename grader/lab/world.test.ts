/** Goal: the sentences of `api.ts` and `kit/node.ts` hold. Each test runs tiny nodes in a real simulation. */
import type { Node } from '#kit/node';

import { FAULTS, NO_ANSWER, type World } from './api';
import { passes, runInWorld } from './testing/run-in-world';

type Ping = { type: 'ping'; number: number };

/** Keeps the numbers that it has received. */
function peer(node: Node<Ping>) {
  const got: number[] = [];
  node.onMessage((_, { number }) => void got.push(number));
  const send = ({ to, number = 1 }: { to: string; number?: number }): void => node.send(to, { type: 'ping', number });
  return { got: () => got, send, now: () => node.runtime.now() };
}

async function peers(world: World) {
  const [a, b, c] = ['a', 'b', 'c'].map((name) => world.node(name, peer));
  await world.sleep(0);
  return { a: a!, b: b!, c: c! };
}

describe('the disk', () => {
  test('keeps a prefix of the writes in flight at a crash, and all that have resolved', async () => {
    const lengths = new Set<number>();
    const keys = ['a', 'b', 'c', 'd'];
    const body = async (world: World): Promise<void> => {
      let done = 0;
      const node = world.node('n', async ({ disk }) => {
        const found = await disk.entries();
        return { found: () => found, write: () => keys.forEach((key) => void disk.put(key, [key]).then(() => done++)) };
      });
      await world.sleep(0);
      node.inspect('write');
      await world.sleep(world.random(40) / 10);
      await node.restart();
      const found = node.inspect('found') as unknown[];
      expect(found).toEqual(keys.slice(0, Math.max(done, found.length)).map((key) => [key, [key]]));
      lengths.add(found.length);
    };
    await passes(body, { seeds: 40 });
    expect(lengths.size).toBeGreaterThan(2);
  });

  test('applies writes in the order of their calls, and returns false values as they are', () =>
    passes(async (world) => {
      world.node('n', async ({ disk }) => {
        await Promise.all([disk.put('é', 1), disk.put('z', 1), disk.put('é', 0), disk.put('x', 1), disk.delete('x')]);
        expect([await disk.get('é'), await disk.get('x')]).toEqual([0, undefined]);
        expect((await disk.entries()).map(([key]) => key)).toEqual(['z', 'é']);
        for (const value of [new Map(), NaN, [undefined], undefined])
          expect(() => disk.put('k', value)).toThrow('the disk stores JSON');
      });
      await world.sleep(0);
    }));
});

describe('messages', () => {
  test('wait for onMessage, in their order', () =>
    passes(async (world) => {
      const late = world.node('late', async (node) => {
        await node.runtime.sleep(50);
        return peer(node);
      });
      world.node('early', (node) => [1, 2, 3].forEach((number) => peer(node).send({ to: 'late', number })));
      await world.sleep(0);
      expect(late.inspect('got')).toEqual([1, 2, 3]);
    }));

  test('reach an interceptor as they were sent, whatever the sender changes later', () =>
    passes(async (world) => {
      const seen: Ping[] = [];
      world.intercept<Ping>((message) => void seen.push(message));
      world.node('n', (node) => {
        const message = { type: 'ping', number: 1 };
        node.send('n', message);
        message.number = 2;
      });
      await world.sleep(10);
      expect(seen).toEqual([{ type: 'ping', number: 1 }]);
    }));

  test('are dropped or delayed by an interceptor until it is stopped, and do not leave if it crashes the sender', () =>
    passes(async (world) => {
      const { a, b } = await peers(world);
      const stop = world.intercept<Ping>(({ number }) => (number === 1 ? 'drop' : { delayMs: 20 }));
      for (const number of [1, 2]) a.inspect('send', { to: 'b', number });
      stop();
      a.inspect('send', { to: 'b', number: 3 });
      world.intercept(() => a.crash());
      a.inspect('send', { to: 'b', number: 4 });
      await world.sleep(30);
      expect(b.inspect('got')).toEqual([3, 2]);
    }));
});

describe('scripted faults', () => {
  test('a partition separates a side only from others, also if others includes the side', () =>
    passes(async (world) => {
      const { a, b, c } = await peers(world);
      const [cut, free] = [world.client(), world.client()];
      world.partition([a], [a, b, cut]);
      for (const to of ['b', 'c']) await free.call(a, 'send', { to });
      expect([await cut.call(a, 'got'), b.inspect('got'), c.inspect('got')]).toEqual([NO_ANSWER, [], [1]]);
    }));

  test('heal ends partitions and pauses, and restarts the nodes that are down', () =>
    passes(async (world) => {
      const { a, b, c } = await peers(world);
      const client = world.client();
      const answers = () => Promise.all([a, b, c].map((node) => client.call(node, 'got')));
      world.partition([a]);
      b.pause();
      c.crash();
      c.pause();
      expect(await answers()).toEqual([NO_ANSWER, NO_ANSWER, NO_ANSWER]);
      await world.heal();
      expect(await answers()).toEqual([[], [], []]);
    }));

  test('a restart resolves when the node has started, or has crashed again', () =>
    passes(async (world) => {
      const node = world.node('n', async (own) => {
        await own.runtime.sleep(10);
        return peer(own);
      });
      const first = node.restart();
      const second = node.restart();
      await first;
      expect(node.inspect('got')).toBe(NO_ANSWER);
      await second;
      expect(node.inspect('got')).toEqual([]);
    }));

  test('a node that is paused during its first start does not block the test', () =>
    passes(async (world) => {
      const node = world.node('n', async (own) => {
        await own.runtime.sleep(10);
        return peer(own);
      });
      node.pause();
      await world.sleep(50);
      node.resume();
      expect(await world.client().call(node, 'got')).toEqual([]);
    }));
});

describe('random faults', () => {
  /** For 100 ms, node a writes and sends a number per millisecond. Returns what the test can observe. */
  async function observe(world: World, seen: Set<string>): Promise<void> {
    let [last, starts, ticks] = [0, 0, 0];
    const got = new Set<number>();
    world.node('b', (node: Node<Ping & { at: number }>) =>
      node.onMessage((_, { number, at }) => {
        if (got.has(number)) seen.add('twice');
        else if (number < last) seen.add('overtaken');
        else if (number > last + 1) seen.add('gap');
        if (world.now - at > 5.001) seen.add('late');
        got.add(number);
        last = Math.max(last, number);
      }),
    );
    world.node('a', async (node) => {
      if (++starts > 1) seen.add('restart');
      void (async () => {
        for (;;) {
          const at = world.now;
          node.send('b', { type: 'ping', number: ++ticks, at });
          await node.disk.put('key', ticks);
          if (world.now - at > 3.5) seen.add('slow');
          if (Math.abs(node.runtime.now() - world.now) > 1.5) seen.add('wrong time');
        }
      })();
    });
    await world.underFaults({ forMs: 100 }, () => world.sleep(120));
  }

  const EFFECTS: Record<(typeof FAULTS)[number], string> = {
    crash: 'restart',
    'crash after send': 'restart',
    pause: 'slow',
    'slow disk': 'slow',
    clock: 'wrong time',
    loss: 'gap',
    duplication: 'twice',
    reordering: 'overtaken',
    delay: 'late',
    cut: 'gap',
    partition: 'gap',
  };

  test.each(FAULTS)('the fault %s happens', async (kind) => {
    const seen = new Set<string>();
    for (let seed = 1; seed <= 30 && !seen.has(EFFECTS[kind]); seed++)
      await runInWorld((world) => observe(world, seen), { faults: [kind], seed, keepEvents: false });
    expect([...seen]).toContain(EFFECTS[kind]);
  });

  test('late in a run, they crash only the given nodes, and all have started when underFaults resolves', () =>
    passes(
      async (world) => {
        const starts: string[] = [];
        const [a, b] = world.nodes(2, 'n', async (node) => {
          if (world.now > 1) starts.push(`${node.name} ${world.now > 1_000 ? 'late' : 'early'}`);
          await node.runtime.sleep(30);
          return peer(node);
        });
        await world.sleep(1_000);
        await world.underFaults({ forMs: 40, nodes: [a!] }, async () => {});
        expect([a!.inspect('got'), b!.inspect('got')]).toEqual([[], []]);
        expect(starts.filter((start) => start !== 'n 1 late')).toEqual([]);
      },
      { faults: ['crash'], seeds: 10 },
    ));

  test('they also partition nodes that cannot crash, and clients that the work creates', async () => {
    const separated = new Set<number>();
    const body = async (world: World): Promise<void> => {
      const { a } = await peers(world);
      await world.underFaults({ forMs: 10, nodes: [a] }, async () => world.client());
    };
    for (let seed = 1; seed <= 10; seed++)
      for (const fault of (await runInWorld(body, { faults: ['partition'], seed })).faults)
        if (fault.kind === 'partition') fault.side.forEach((address) => separated.add(address));
    expect(separated.size).toBe(4);
  });
});

describe('clients', () => {
  test('a call sends the request as it was at the call, and inspect shares no object with the node', () =>
    passes(async (world) => {
      const kept: object[] = [];
      const node = world.node('n', () => ({
        keep: (request: object) => {
          kept.push(request);
          return kept;
        },
      }));
      const request = { number: 1 };
      const call = world.client().call(node, 'keep', request);
      request.number = 2;
      await call;
      const found = node.inspect('keep', request);
      request.number = 3;
      kept.push({});
      expect(found).toEqual([{ number: 1 }, { number: 2 }]);
      expect(kept[1]).toEqual({ number: 2 });
    }));

  test('a step of repeat draws the same numbers if shrinking leaves out other steps', async () => {
    const draws = async (operations?: Record<string, number>): Promise<string[]> => {
      const all: string[] = [];
      const body = async (world: World): Promise<void> => {
        const clients = [world.client(), world.client()];
        await Promise.all(
          clients.map((each) =>
            each.repeat(3, async (step, random) => all.push(`${each.name}.${step} ${random(1e6)}`)),
          ),
        );
      };
      await passes(body, { variation: { operations } });
      return all;
    };
    const all = await draws();
    expect(new Set(all.map((draw) => draw.split(' ')[2])).size).toBe(6);
    expect(await draws({ '2.3': 0 })).toEqual(all.filter((draw) => draw.startsWith('client 2.3')));
  });
});

describe('checks', () => {
  test('eventually ends as soon as the value is right, and fails only at its deadline', async () => {
    const run = (fromMs: number) =>
      runInWorld((world) =>
        world.eventually('Soon', { what: 'it', expected: true, found: () => world.now >= fromMs, withinMs: 100 }),
      );
    expect(await run(10)).toMatchObject({ failure: undefined, virtualMs: 10 });
    expect(await run(100)).toMatchObject({ failure: undefined });
    expect(await run(101)).toMatchObject({ failure: { verdict: 'violation', property: 'Soon' }, virtualMs: 100 });
  });

  test('an invariant sees no answer while a node starts, and then each state', () =>
    passes(async (world) => {
      const seen = new Set<unknown>();
      const node = world.node('n', async ({ runtime }) => {
        await runtime.sleep(1);
        return { isLate: () => world.now > 2 };
      });
      world.invariant(() => void seen.add(node.inspect('isLate')));
      await world.sleep(5);
      await world.sleep(1);
      expect([...seen]).toEqual([NO_ANSWER, false, true]);
    }));
});
