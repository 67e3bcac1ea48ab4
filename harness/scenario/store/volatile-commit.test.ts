/**
 * Goal: in the production profile, the invariants allow a leader to count its own unwritten copy of an entry towards a
 * commit, but forbid it to announce that commit. Method: give the leader a slow disk, and let it reach only one
 * follower. The leader commits an entry in its memory and crashes, and the other two stores write another entry at that
 * index.
 */
import { productionConfig } from '#cluster/profiles';
import { Store, type StoreEnvironment } from '#cluster/store/store';
import type { StoreConfig } from '#cluster/store/store-config';
import type { ScenarioContext } from '#harness/scenario/context';
import { type RunResult, runScenario } from '#harness/scenario/run-scenario';
import { requireModule } from '#harness/testing/require-module';
import { bytesOf } from '#kit/bytes';
import type { RaftMessage } from '#kit/wire/raft-server';

import { StoreClient } from './store-client';
import { StoreGroup } from './store-group';

async function script(context: ScenarioContext): Promise<void> {
  const { simulation } = context;
  const group = new StoreGroup(context, { stores: 3, config: productionConfig() });
  await group.start();
  const client = new StoreClient(simulation, context.client(), group);
  await client.put(bytesOf('a'), bytesOf('first'));
  await simulation.sleep(200);
  const leader = group.leader()!;
  const [near, far] = group.stores.filter((store) => store !== leader);
  const ends = [
    context.startFault({ kind: 'cut', from: leader.id, to: far!.id }),
    context.startFault({ kind: 'slow disk', store: leader.id, factor: 2_000 }),
  ];
  const lost = client.put(bytesOf('b'), bytesOf('lost'));
  await simulation.sleep(400);
  const { log } = leader.service!.store.peer(1)!.inspect();
  expect(log.committed).toBeGreaterThan(log.stable);

  leader.crash('lost');
  near!.crash();
  for (const end of ends) end();
  await leader.start();
  expect(await lost).toEqual({ kind: 'unknown' });
  expect(await client.get(bytesOf('b'))).toEqual({ kind: 'answered', response: null });
  await client.put(bytesOf('a'), bytesOf('second'));
  await near!.start();
  while (!group.isCaughtUp()) await simulation.sleep(50);
  for (const { id } of group.stores) group.checkDisk(id, `store ${id} at the end`);
}

function run(StoreClass: typeof Store): Promise<RunResult> {
  const load = <Module>(name: string): Module =>
    name === '#cluster/store/store' ? ({ Store: StoreClass } as Module) : (requireModule<object>(name) as Module);
  const code = { instance: () => ({ load }) };
  return runScenario({ id: 'volatile commit', faults: [], run: script }, { seed: 1, code, keepEvents: false });
}

/** Bug: sends the commit index that its peer has in memory, even if the entries are not durable yet. */
class BoastingStore extends Store {
  constructor(config: StoreConfig, environment: StoreEnvironment) {
    const { transport } = environment;
    const send = ({ message, ...envelope }: RaftMessage): void =>
      transport.send({ ...envelope, message: message && { ...message, commit: this.peer(1)!.status().commit } });
    super(config, { ...environment, transport: { send, sendSnapshot: (...all) => transport.sendSnapshot(...all) } });
  }
}

test('a crash may lose an entry that the leader has committed only in its memory', async () => {
  expect((await run(Store)).failure).toBeUndefined();
});

test('a message must not carry the commit index of an entry that only a minority has on disk', async () => {
  expect((await run(BoastingStore)).failure).toMatchObject({ property: 'commit index of a message' });
});
