/** Goal: what a test passes to the solution carries no state between nodes, and lets no crashed node run on. */
/* eslint-disable @typescript-eslint/no-explicit-any -- the solutions ignore the types of their arguments */
import type { Node } from '#kit/node';

import { NO_ANSWER, type World } from './api';
import { ofSolution, passes, runInWorld } from './testing/run-in-world';

class Files {
  readonly #names: string[] = [];
  constructor(private readonly world?: World) {}
  async wait(): Promise<void> {
    await this.world!.sleep(10);
  }
  add(name: string): number {
    return this.#names.push(name);
  }
}

function declared(): void {}
const arrow = (): void => {};

test.each<[string, unknown, (argument: any) => any]>([
  ['a function', arrow, (given) => given],
  ["a function's prototype", declared, (given) => given.prototype],
  ['a class', Files, (given) => given],
  ['a function in an object', { inner: { arrow } }, (given) => given.inner.arrow],
  ['a function in a frozen list', Object.freeze([arrow]), ([given]) => given],
  ['a function in a descriptor', { arrow }, (given) => Object.getOwnPropertyDescriptor(given, 'arrow')!.value],
  ['a function in a map', new Map([['f', arrow]]), (given) => [...given.values()][0]],
  ['the result of a function', () => arrow, (given) => given()],
  ['a method', new Files(), (given) => given.add],
])('%s carries no state between nodes or starts', async (_, argument, carrierIn) => {
  const start = ofSolution((_node: Node, given: unknown) => {
    const carrier = carrierIn(given);
    carrier.starts = (carrier.starts ?? 0) + 1;
    return { starts: () => carrierIn(given).starts as number };
  });
  await passes(async (world) => {
    const [a, b] = world.nodes(2, 'n', (node) => start(node, argument));
    await world.sleep(0);
    await a!.restart();
    expect([a!.inspect('starts'), b!.inspect('starts')]).toEqual([1, 1]);
  });
});

test('the arguments of a test still work as they are written', async () => {
  const start = ofSolution((_: Node, files: Files, Kind: typeof Files, settings: any) => {
    class Special extends Kind {}
    const kinds = [files instanceof Kind, new Kind() instanceof Kind, Array.isArray(settings.steps)];
    const steps = () => settings.steps.map((step: (value: number) => number) => step(settings.limit));
    return { found: () => [files.add('x'), new Special().add('y'), kinds, Object.keys(settings), steps()] };
  });
  await passes(async (world) => {
    const settings = { limit: 1, steps: [(value: number) => value * 2] };
    const node = world.node('n', (node) => start(node, new Files(), Files, settings));
    await world.sleep(0);
    settings.limit = 4;
    expect(node.inspect('found')).toEqual([1, 1, [true, true, true], ['limit', 'steps'], [8]]);
  });
});

describe('an object of the solution keeps its identity', () => {
  test('if the test passes the result of an async start to the next layer', async () => {
    let made: unknown;
    const startLower = ofSolution(async (_: Node) => (made = new Files()));
    const startUpper = ofSolution((_: Node, lower: unknown) => ({ isSame: () => lower === made }));
    await passes(async (world) => {
      const node = world.node('n', async (node) => startUpper(node, await startLower(node)));
      await world.sleep(0);
      expect(node.inspect('isSame')).toBe(true);
    });
  });

  test('if a function of the test returns it', async () => {
    const start = ofSolution((_: Node, pick: (all: Files[]) => Files) => {
      const all = [new Files(), new Files()];
      return { picked: () => all.indexOf(pick(all)) };
    });
    await passes(async (world) => {
      const node = world.node('n', (node) => start(node, (all) => all[1]!));
      await world.sleep(0);
      expect(node.inspect('picked')).toBe(1);
    });
  });
});

class Settings {
  readonly limit = 3;
}

test.each<[string, unknown, (given: any) => unknown]>([
  ['clone an instance without methods', new Settings(), (given) => structuredClone(given).limit],
  ['freeze an object with a function', { limit: () => 3 }, (given) => ({ ...Object.freeze(given) }).limit()],
  ['freeze a list of functions', [arrow, () => 3], (given) => Object.freeze(given)[1]() * (given.length - 1)],
  ['freeze an instance', new Files(), (given) => Object.freeze(given).add('a') + 2],
])('a solution can %s', async (_, argument, use) => {
  const start = ofSolution((_node: Node, given: unknown) => ({ use: () => use(given) }));
  await passes(async (world) => {
    const node = world.node('n', (node) => start(node, argument));
    await world.sleep(0);
    expect(node.inspect('use')).toBe(3);
  });
});

describe.each<[string, (world: World) => unknown, (given: any) => unknown]>([
  ['a function', (world) => () => world.sleep(10), (wait) => wait()],
  ['a function in an object', (world) => ({ wait: () => world.sleep(10) }), (job) => job.wait()],
  ['a method', (world) => new Files(world), (files) => files.wait()],
  ['a promise', (world) => world.sleep(15), (promise) => promise],
  ['a rejection', (world) => () => world.sleep(10).then(() => Promise.reject(new Error())), (wait) => wait()],
])('a node that awaits %s of the test', (_, argumentIn, wait) => {
  async function startWaiting(world: World) {
    const ends: number[] = [];
    const start = ofSolution((_node: Node, given: unknown) => ({
      work: () => void Promise.allSettled([wait(given)]).then(() => ends.push(world.now)),
    }));
    const node = world.node('n', (node) => start(node, argumentIn(world)));
    await world.sleep(0);
    node.inspect('work');
    return { node, ends };
  }

  test('continues without a fault', () =>
    passes(async (world) => {
      const { ends } = await startWaiting(world);
      await world.sleep(50);
      expect(ends).toHaveLength(1);
    }));

  test('ends with a crash', () =>
    passes(async (world) => {
      const { node, ends } = await startWaiting(world);
      node.crash();
      await world.sleep(50);
      expect(ends).toEqual([]);
    }));

  test('continues only after a pause', () =>
    passes(async (world) => {
      const { node, ends } = await startWaiting(world);
      node.pause();
      await world.sleep(50);
      node.resume();
      const resumedAt = world.now;
      await world.sleep(1);
      expect(ends).toEqual([resumedAt]);
    }));
});

test('a node that crashes while it sends calls no function of the test afterwards', async () => {
  const start = ofSolution((node: Node, write: () => void) => {
    node.runtime.setTimer(5, () => {
      node.send('n', { type: 'done' });
      write();
    });
  });
  await passes(async (world) => {
    let writes = 0;
    const node = world.node('n', (node) => start(node, () => void writes++));
    world.intercept(() => node.crash());
    await world.sleep(50);
    expect([node.isUp, writes]).toEqual([false, 0]);
  });
});

test('an inspection during which the node crashes has no answer', async () => {
  const start = ofSolution((node: Node, deliver: () => void) => ({
    broadcast() {
      node.send('n', { type: 'news' });
      deliver();
    },
  }));
  await passes(async (world) => {
    const node = world.node('n', (node) => start(node, arrow));
    await world.sleep(0);
    world.intercept(() => node.crash());
    expect(node.inspect('broadcast')).toBe(NO_ANSWER);
  });
});

test('a callback of a crashed node is not called', async () => {
  const calls: string[] = [];
  const start = ofSolution((node: Node, subscribe: (listener: { hear(): void }) => void) =>
    subscribe({ hear: () => void calls.push(node.name) }),
  );
  await passes(async (world) => {
    const listeners: { hear(): void }[] = [];
    const [first] = world.nodes(2, 'n', (node) => start(node, (listener) => void listeners.push(listener)));
    await world.sleep(0);
    first!.crash();
    for (const listener of listeners) listener.hear();
  });
  expect(calls).toEqual(['n 2']);
});

test('a test that runs the code of a crashed node has no verdict, and does not pass', async () => {
  const start = ofSolution((_: Node, write: () => void) => ({ work: () => write() }));
  const { failure } = await runInWorld(async (world) => {
    let service!: { work(): void };
    const node = world.node('n', (node) => (service = start(node, arrow)));
    await world.sleep(0);
    node.crash();
    service.work();
  });
  expect(failure?.verdict).toBe('unknown');
});

describe('a shared object', () => {
  const start = ofSolution((_: Node, given: unknown) => void (typeof given === 'function' && given()));
  const names = ['a'];
  const frozen = Object.freeze({ names: Object.freeze(['a']) });
  const sharedIn = async (argument: () => unknown, nodes = 2) => {
    const { failure, sharedObject } = await runInWorld(async (world) => {
      const [first] = world.nodes(nodes, 'n', (node) => start(node, argument()));
      await world.sleep(0);
      if (nodes === 1) await first!.restart();
    });
    expect(failure).toBeUndefined();
    return sharedObject?.value;
  };

  test.each<[string, () => unknown]>([
    ['as an argument', () => names],
    ['inside of a copy', () => ({ all: [names] })],
    ['inside of a frozen object', () => Object.freeze({ names })],
    ['as the result of a function', () => () => names],
  ])('is noticed %s, at two nodes and after a crash', async (_, argument) => {
    expect([await sharedIn(argument), await sharedIn(argument, 1)]).toEqual(['["a"]', '["a"]']);
  });

  test.each<[string, () => unknown]>([
    ['a copy', () => [...names]],
    ['a frozen object', () => frozen],
    ['a function', () => arrow],
  ])('is not seen in %s', async (_, argument) => expect(await sharedIn(argument)).toBeUndefined());
});
