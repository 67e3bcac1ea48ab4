/**
 * Goal: well-known assignments that need a model fit `typekv/lab`. Each test shows the hard point of one assignment,
 * with a tiny right solution and a wrong one.
 */
import { type Model, NO_ANSWER, type Node } from '#grader/lab/index';
import { brokenProperty } from '#grader/lab/testing/run-in-world';

test('a log may choose any offsets that grow, also after an append without an answer', async () => {
  type Log = { append(text: string): number };
  const model: Model<Log, number> = {
    initial: -1,
    writes: {},
    steps: { append: (last, _, offset) => (offset === NO_ANSWER ? last + 1 : offset > last ? offset : undefined) },
  };
  const run = (offsets: number[]) =>
    brokenProperty(async (world) => {
      const log = world.node('log', (): Log => ({ append: () => offsets.shift()! }));
      const client = world.client();
      await client.call(log, 'append', 'a');
      await world.client({ timeoutMs: 1 }).call(log, 'append', 'b');
      await world.sleep(10);
      await client.call(log, 'append', 'c');
      world.checkLinearizable('Order', [log], model);
    });
  const results = [await run([0, 1, 2]), await run([100, 250, 7000]), await run([5, 6, 5])];
  expect(results).toEqual([undefined, undefined, 'Order']);
});

test('a versioned store may always answer "maybe", but "conflict" only if it has not written', async () => {
  type Store = { put(version: number): 'ok' | 'conflict' | 'maybe'; get(): number };
  const model: Model<Store, number> = {
    initial: 0,
    reads: { get: (version) => version },
    writes: {
      put: (state, version) =>
        version === state ? { state: state + 1, response: 'ok' } : { state, response: 'conflict' },
    },
    isUnknown: (response) => response === 'maybe',
  };
  const run = (answer: ReturnType<Store['put']>, versionAfter: number) =>
    brokenProperty(async (world) => {
      const store = world.node('store', (): Store => ({ put: () => answer, get: () => versionAfter }));
      await world.client().call(store, 'put', 0);
      await world.client().call(store, 'get');
      world.checkLinearizable('Versions', [store], model);
    });
  const results = [await run('maybe', 0), await run('maybe', 1), await run('maybe', 2), await run('conflict', 1)];
  expect(results).toEqual([undefined, undefined, 'Versions', 'Versions']);
});

test('transactions on registers are strictly serializable unless they interleave', async () => {
  type Registers = Record<string, number>;
  type Transaction = { read: string; write: string };
  const model: Model<{ run(transaction: Transaction): Promise<number> }, Registers> = {
    initial: { x: 0, y: 0 },
    writes: { run: (state, { read, write }) => ({ state: { ...state, [write]: 1 }, response: state[read]! }) },
  };
  const run = (isAtomic: boolean) =>
    brokenProperty(async (world) => {
      const store = world.node('store', ({ runtime }: Node) => {
        const registers: Registers = { x: 0, y: 0 };
        const run = async ({ read, write }: Transaction): Promise<number> => {
          const value = registers[read]!;
          if (!isAtomic) await runtime.sleep(10);
          registers[write] = 1;
          return value;
        };
        return { run };
      });
      const skew = [
        { read: 'x', write: 'y' },
        { read: 'y', write: 'x' },
      ];
      await Promise.all(skew.map((transaction) => world.client().call(store, 'run', transaction)));
      world.checkLinearizable('Serializability', [store], model);
    }, 5);
  expect([await run(true), await run(false)]).toEqual([undefined, 'Serializability']);
});
