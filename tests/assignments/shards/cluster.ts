/** The nodes of every test: the given controller, two groups of three replicas, and clerks with their users. */
import { type Model, NO_ANSWER, type NodeHandle, type World, check } from 'typekv/lab';

import { type Clerk, startClerk } from './solution/clerk';
import { type Configuration, SHARDS } from './solution/configuration';
import { startReplica } from './solution/replica';

/** The time limit that the page states under "Progress" and "Migration". */
const LIMIT_MS = 5000;

/** One key per shard. */
const KEYS = ['x', 'y', 'z'];

const MODEL: Model<Clerk, string> = {
  initial: '',
  key: ({ key }) => key,
  reads: { get: (state) => state },
  writes: {
    put: (_, { value }) => ({ state: value, response: 'ok' }),
    append: (state, { value }) => ({ state: state + value, response: 'ok' }),
  },
};

type Group = 'east' | 'west';

/** At first, east owns `x` and `y`, and west owns `z`. */
export function startCluster(world: World, { snapshotEntries = 1000 } = {}) {
  const configurations: Configuration[] = [{ number: 1, owners: ['east', 'east', 'west'] }];
  const latest = (): Configuration => configurations.at(-1)!;
  const controller = world.node('controller', (node) => {
    node.onDescribe(() => ({ configuration: latest().number, owners: latest().owners.join(', ') }));
    return { latest, query: (number: number) => configurations[number - 1] ?? null };
  });
  const startGroup = (group: Group) =>
    world.nodes(3, group, (node) =>
      startReplica(node, { group, controller: controller.connect(node), snapshotEntries }),
    );
  const groups = { east: startGroup('east'), west: startGroup('west') };
  const clerks = world.nodes(2, 'clerk', (node) => startClerk(node, controller.connect(node)));
  const [alice, bob] = [createUser(world, clerks[0]!, 'a'), createUser(world, clerks[1]!, 'b')];
  const operator = world.client();

  /** Adds a configuration in which the other group owns this key's shard. */
  function move(key: string): void {
    const { number, owners } = latest();
    const shard = KEYS.indexOf(key);
    configurations.push({ number: number + 1, owners: owners.with(shard, owners[shard] === 'east' ? 'west' : 'east') });
  }

  /** Both users work on random keys while random shards move. */
  function workDuringMoves(): Promise<unknown> {
    const moves = operator.repeat(4, async (_, random) => {
      await world.sleep(random(400));
      move(KEYS[random(KEYS.length)]!);
    });
    return Promise.all([moves, alice.work(12), bob.work(12)]);
  }

  async function expectMigrated(): Promise<void> {
    const { number, owners } = latest();
    for (const [group, replicas] of Object.entries(groups))
      for (const at of replicas)
        await world.eventually('Migration', {
          what: `the configuration and the shards of ${at.name}`,
          expected: { configuration: number, shards: SHARDS.filter((shard) => owners[shard] === group) },
          found: () => at.inspect('stored'),
          withinMs: LIMIT_MS,
          at,
        });
  }

  /** Reads every key first, so that a lost or repeated write shows. */
  async function checkHistory(): Promise<void> {
    for (const key of KEYS) await alice.get(key);
    world.checkLinearizable('Linearizability', clerks, MODEL);
  }

  const replicas = [...groups.east, ...groups.west];
  return { ...groups, controller, replicas, alice, bob, move, workDuringMoves, expectMigrated, checkHistory };
}

/** A user calls its own clerk, and requires an answer to every call. */
function createUser(world: World, clerk: NodeHandle<Clerk>, initial: string) {
  const client = world.client({ on: clerk, timeoutMs: LIMIT_MS });

  async function answered<Answer>(call: string, answer: Promise<Answer>): Promise<Answer> {
    const found = await answer;
    const [what, expected] = [`the result of ${call}`, `an answer within ${LIMIT_MS} ms`];
    check('Progress', { what, expected, found, holds: (value) => value !== NO_ANSWER, at: clerk });
    return found;
  }

  const get = (key: string) => answered(`get(${key})`, client.call(clerk, 'get', { key }));
  const put = (key: string, value: string) => answered(`put(${key})`, client.call(clerk, 'put', { key, value }));
  const append = (key: string, value: string) =>
    answered(`append(${key})`, client.call(clerk, 'append', { key, value }));

  async function expectValue(property: string, { key, value }: { key: string; value: string }): Promise<void> {
    check(property, { what: `the value of ${key}`, expected: value, found: await get(key), at: clerk });
  }

  /** Puts are rare, because they erase the evidence of earlier mistakes. */
  function work(steps: number): Promise<void> {
    const operations = [get, get, append, append, append, put];
    return client.repeat(steps, (step, random) =>
      operations[random(operations.length)]!(KEYS[random(KEYS.length)]!, `${initial}${step}`),
    );
  }

  return { clerk, get, put, append, expectValue, work };
}
