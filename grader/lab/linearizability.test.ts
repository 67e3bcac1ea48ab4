/** Goal: the checker gets the right history. A fake server answers each read with the value that the test chooses. */
import type { Client, Model, NodeHandle, World } from './api';
import { runInWorld } from './testing/run-in-world';

interface Registers {
  put(request: { key: string; value: number; answer?: string; afterMs?: number }): Promise<string>;
  get(request: { key: string; answer: number }): number;
}

type Script = (client: Client, node: NodeHandle<Registers>, world: World) => Promise<unknown>;

async function failureOf(script: Script) {
  const { failure } = await runInWorld(async (world) => {
    const node = world.node<Registers>('n', ({ runtime }) => ({
      put: ({ answer = 'ok', afterMs = 0 }) => runtime.sleep(afterMs).then(() => answer),
      get: ({ answer }) => answer,
    }));
    await script(world.client(), node, world);
    world.checkLinearizable('Atomicity', [node], {
      initial: 0,
      reads: { get: (state) => state },
      writes: { put: (_, { value }) => ({ state: value, response: 'ok' }) },
      key: ({ key }) => key,
      isRefusal: (response) => response === 'busy',
    });
  });
  return failure;
}

async function verdictOf(script: Script): Promise<string> {
  return (await failureOf(script))?.property ?? 'pass';
}

test.each([
  ['a read after a write must see it', {}, [1], [0]],
  ['a write without an answer may take effect later, but only once', { afterMs: 999 }, [0, 1], [1, 0]],
  ['a write without an answer may never take effect', { afterMs: 999 }, [0, 0], [2]],
  ['a refused write has no effect', { answer: 'busy' }, [0], [1]],
  ['a write to another key has no effect', { key: 'y' }, [0], [1]],
])('%s', async (_, write, legal, illegal) => {
  const verdictOfReads = (answers: number[]) =>
    verdictOf(async (client, node) => {
      await client.call(node, 'put', { key: 'x', value: 1, ...write });
      for (const answer of answers) await client.call(node, 'get', { key: 'x', answer });
    });
  expect([await verdictOfReads(legal), await verdictOfReads(illegal)]).toEqual(['pass', 'Atomicity']);
});

test('a write to a node that is down has no effect', async () => {
  const verdict = await verdictOf(async (client, node, world) => {
    await world.sleep(0);
    node.crash();
    await client.call(node, 'put', { key: 'x', value: 1 });
    await node.restart();
    await client.call(node, 'get', { key: 'x', answer: 1 });
  });
  expect(verdict).toBe('Atomicity');
});

test.each([1, 2])('concurrent writes of one client may take effect in any order, so that %i stays', async (answer) => {
  const verdict = await verdictOf(async (client, node) => {
    await Promise.all([1, 2].map((value) => client.call(node, 'put', { key: 'x', value })));
    await client.call(node, 'get', { key: 'x', answer });
  });
  expect(verdict).toBe('pass');
});

test('the message has every result that the model allows, and blames no call for an invented value', async () => {
  const failure = await failureOf(async (client, node) => {
    await Promise.all([1, 2].map((value) => client.call(node, 'put', { key: 'x', value })));
    await client.call(node, 'get', { key: 'x', answer: 3 });
  });
  expect(failure!.message).toMatch(/: expected 1 or 2, found 3\. No order of the calls gives that result\.$/);
});

test('a model fits a service that has further methods and responses', async () => {
  const model: Model<{ put(value: number): 'ok' }, number> = {
    initial: 0,
    writes: { put: (_, value) => ({ state: value, response: 'ok' }) },
    isRefusal: (response) => response === 'refused',
  };
  const { failure } = await runInWorld(async (world) => {
    const node = world.node('n', () => ({ put: (_: number): 'ok' | 'refused' => 'refused', size: () => 0 }));
    await world.client().call(node, 'put', 1);
    world.checkLinearizable('Order', [node], model);
  });
  expect(failure).toBeUndefined();
});
