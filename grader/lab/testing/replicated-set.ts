/**
 * A tiny protocol for the tests of the simulator and the debugger. Clients add keys to a set on `store 1`, which writes
 * each key to its disk and copies it to two other stores.
 */
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { collectTests, declareTest } from '#grader/lab/declare-test';
import { NO_ANSWER, type Node, type TestOptions, type World, check } from '#grader/lab/index';
import type { CodeSource } from '#harness/simulation/code-source';

export interface ReplicatedSetOptions extends Pick<TestOptions, 'faults'> {
  /** Whether a store answers before the key is on its disk. This is a bug that only a crash reveals. Default: false. */
  readonly answersEarly?: boolean;
}

interface Copy {
  readonly type: 'copy';
  readonly key: string;
}

interface SetService {
  add(key: string): Promise<void>;
  has(key: string): Promise<boolean>;
}

const CLIENTS = 4;
const KEYS_PER_CLIENT = 5;
const FAULTS_MS = 50;

/** The test starts its nodes itself, so it loads no solution. */
export const NO_SOLUTION: CodeSource = { instance: () => ({ load: () => undefined as never }) };

/** The test violates "Durability" if the set lacks a key whose addition was answered. */
export function replicatedSet({ faults = [], answersEarly = false }: ReplicatedSetOptions = {}): SimulatedTest {
  const run = (world: World): Promise<void> => addAndCheck(world, faults.length > 0, answersEarly);
  const [declared] = collectTests('lab1', () => declareTest('A replicated set keeps its keys', { faults }, run));
  return declared!.test;
}

async function addAndCheck(world: World, hasFaults: boolean, answersEarly: boolean): Promise<void> {
  const primary = world.nodes(3, 'store', (node) => startStore(node, answersEarly))[0]!;
  const clients = Array.from({ length: CLIENTS }, () => world.client());
  const added: string[] = [];
  const addKeys = (): Promise<unknown> =>
    Promise.all(
      clients.map((client) =>
        client.repeat(KEYS_PER_CLIENT, async (number) => {
          const key = `${client.name}.${number}`;
          if ((await client.call(primary, 'add', key)) !== NO_ANSWER) added.push(key);
        }),
      ),
    );
  await (hasFaults ? world.underFaults({ forMs: FAULTS_MS }, addKeys) : addKeys());

  for (const key of added) {
    const found = await clients[0]!.call(primary, 'has', key);
    if (found !== NO_ANSWER) check('Durability', { what: `whether the set has ${key}`, expected: true, found });
  }
}

function startStore(node: Node<Copy>, answersEarly: boolean): SetService {
  node.onMessage((_from, { key }) => node.disk.put(key, true));
  return {
    async add(key) {
      for (const to of node.group) if (to !== node.name) node.send(to, { type: 'copy', key });
      const written = node.disk.put(key, true);
      if (!answersEarly) await written;
    },
    has: async (key) => (await node.disk.get(key)) === true,
  };
}
