/**
 * Goal: a service on `startRaft` keeps its state with a short log, whatever the faults are. Method: run a replicated
 * list with the loader of a grade, on two correct solutions of Raft. `SEEDS` sets the number of random runs.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';

import { FAULTS, NO_ANSWER, type World } from '#grader/lab/api';
import type { LabNode } from '#grader/lab/node';
import { passes, runInWorld } from '#grader/lab/testing/run-in-world';
import { temporarySecondSolution } from '#grader/mutants/testing/second-solution';
import { PROJECT_ROOT } from '#grader/root';
import { ModuleLoader } from '#harness/workers/loader/module-loader';
import type { Node } from '#kit/node';
import type * as StartRaftFile from '#kit/raft/start-raft';

const SEEDS = Number(process.env['SEEDS'] ?? 10);
const REFERENCE = join(PROJECT_ROOT, 'reference');

type StartRaft = typeof StartRaftFile.startRaft;

function load(solution: string, names = ['lab2a', 'lab2c']): StartRaft {
  const parts = new Map(names.map((name) => [name, join(solution, name)]));
  const loader = new ModuleLoader({ root: PROJECT_ROOT, parts, requireShared: require });
  return loader
    .instance({ forbidden: assert.fail, output: assert.fail })
    .load<typeof StartRaftFile>('#kit/raft/start-raft').startRaft;
}

/** @param options replace fields of `snapshots`; `null` for a service without snapshots */
async function startList(startRaft: StartRaft, node: Node, options: object | null) {
  let items: number[] = [];
  let applies = 0;
  const snapshots = {
    save: () => items,
    restore(state: number[]) {
      // This throws if `startRaft` has not resolved.
      raft.status();
      assert.ok(state.length >= items.length);
      items = state;
    },
    ...options,
  };
  const raft = await startRaft<number>(node, {
    apply(item) {
      applies++;
      items.push(item);
    },
    ...(options && { snapshots }),
  });
  return {
    add: (item: number) => raft.propose(item),
    text: () => items.map((item) => `${item},`).join(''),
    applies: () => applies,
    disk: () => node.disk.entries(),
  };
}

function startGroup(world: World, startRaft: StartRaft, options: object | null = { everyEntries: 3 }, size = 3) {
  const nodes = world.nodes(size, 'server', (node) => startList(startRaft, node, options));
  let [longest, last] = ['', 0];
  // No node ever contradicts a list that any node has had.
  world.invariant(() => {
    for (const text of nodes.map((node) => node.inspect('text'))) {
      if (typeof text !== 'string') continue;
      assert.ok(text.startsWith(longest) || longest.startsWith(text), `${text} contradicts ${longest}`);
      if (text.length > longest.length) longest = text;
    }
  });
  const client = world.client();
  const add = async (count: number, intervalMs = 15): Promise<void> => {
    for (let i = 0; i < count; i++) {
      for (const node of nodes) void client.call(node, 'add', ++last);
      await world.sleep(intervalMs);
    }
  };
  const expectAgreement = async (): Promise<void> => {
    await world.sleep(1500);
    await add(1, 200);
    assert.notEqual(longest, '');
    for (const node of nodes) assert.equal(node.inspect('text'), longest);
  };
  return { nodes, client, add, expectAgreement };
}

describe.each([
  ['the reference', REFERENCE],
  ['the second solution', temporarySecondSolution()],
])('on the Raft of %s', (_, solution) => {
  const startRaft = load(solution);

  test('a lagging follower gets a snapshot, a restart restores it, and the disk stays small', () =>
    passes(async (world) => {
      const { nodes, client, add, expectAgreement } = startGroup(world, startRaft);
      world.partition([nodes[0]!]);
      await add(100);
      await world.heal();
      await expectAgreement();
      expect(world.countMessages('raft snapshot')).toBeGreaterThan(0);
      expect(nodes[0]!.inspect('applies')).toBeLessThan(5);

      await Promise.all(nodes.map((node) => node.restart()));
      await expectAgreement();
      for (const node of nodes) {
        expect(node.inspect('applies')).toBeLessThan(5);
        const disk = await client.call(node, 'disk');
        assert.ok(disk !== NO_ANSWER && disk.length < 10 && disk.every(([key]) => key.startsWith('raft ')));
      }
    }));

  test.each([
    [1, 2],
    [3, 1],
    [3, 4],
    [5, 7],
  ])('a group of %i with a snapshot every %i entries loses nothing under random faults', (size, everyEntries) =>
    passes(
      async (world) => {
        const { nodes, add, expectAgreement } = startGroup(world, startRaft, { everyEntries }, size);
        await world.underFaults({ forMs: 2000 }, () => add(100, 20));
        await Promise.all(nodes.map((node) => node.restart()));
        await expectAgreement();
      },
      { seeds: SEEDS, faults: FAULTS, keepEvents: false },
    ),
  );

  test('nodes that save and install snapshots can crash at each of their calls', async () => {
    for (let calls = 1; calls <= 80; calls++)
      await passes(
        async (world) => {
          const { nodes, add, expectAgreement } = startGroup(world, startRaft);
          await world.sleep(400);
          nodes[0]!.crash();
          await add(10, 50);
          await world.heal();
          for (const node of nodes) (node as unknown as LabNode).simulated.crashAfterCalls(calls);
          while (nodes.some(({ isUp }) => isUp)) await add(5, 4);
          await world.heal();
          await expectAgreement();
        },
        { keepEvents: false },
      );
  });
});

describe('the option snapshots', () => {
  const startRaft = load(REFERENCE);
  const run = (options: object | null, start = startRaft) =>
    runInWorld((world) => startGroup(world, start, options).add(150));

  test.each<readonly [object, string]>([
    [{ every: 3 }, "unknown key 'every' in snapshots"],
    [{ save: undefined }, 'snapshots.save must be a function'],
    [{ restore: 1 }, 'snapshots.restore must be a function'],
    ...[0, 1.5, '3', null].map((everyEntries) => [{ everyEntries }, 'snapshots.everyEntries must be'] as const),
    ...[new Map(), undefined, Promise.resolve(1)].map(
      (state) => [{ save: () => state }, 'the result of snapshots.save must be JSON'] as const,
    ),
  ])('%p is refused: %s', async (options, message) => {
    expect((await run(options)).failure?.message).toContain(message);
  });

  test('only a service with snapshots needs lab2c, and it fails at its start without it', async () => {
    const onLab2a = load(REFERENCE, ['lab2a']);
    expect((await run(null, onLab2a)).failure).toBeUndefined();
    expect((await run({}, onLab2a)).failure?.message).toContain('does not list lab2c under needs');
  });

  test('restore can declare the type of its state, with and without type arguments', () =>
    passes(async (world) => {
      const apply = (): void => undefined;
      const snapshots = { save: () => [1], restore: (state: number[]) => void state.length };
      world.node('one', (node) => startRaft<number>(node, { apply, snapshots }));
      world.node('two', (node) => startRaft<number, { type: 'ping' }>(node, { apply, snapshots }));
      // @ts-expect-error Without type arguments, save and restore must agree.
      world.node('none', (node) => startRaft(node, { apply, snapshots: { ...snapshots, save: () => 'text' } }));
      await world.sleep(1);
    }));

  test('a node without the option refuses the snapshot on its disk', async () => {
    const { failure } = await runInWorld(async (world) => {
      const options = [{ everyEntries: 1 }, null];
      const server = world.node('server', (node) => startList(startRaft, node, options.shift()!));
      await world.sleep(500);
      await server.restart();
      await world.sleep(500);
    });
    expect(failure?.message).toContain('Pass snapshots to startRaft');
  });
});
