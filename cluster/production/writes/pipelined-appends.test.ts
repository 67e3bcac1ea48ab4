import type { Peer } from '#cluster/store/peer';
import type { StorePolicies } from '#cluster/store/policies';
import type { Engine, WriteBatch, WriteOptions } from '#kit/engine';
import { makeMessage } from '#kit/raft/message';
import { MessageType } from '#kit/wire/raft';
import type { RaftMessage } from '#kit/wire/raft-server';
import { SteppedStores } from '#harness/scenario/testing/stepped-stores';

import { ALL, putOf } from '#cluster/store/testing/driven-cluster';
import { withPipelinedAppends } from './pipelined-appends';

const REGION = 7;

async function started(): Promise<SteppedStores> {
  const cluster = await SteppedStores.withLeader(3, { profile: 'production' });
  await cluster.put(REGION, 'a', '1');
  return cluster;
}

/** Calls `before` before each write of a store. */
function watch(cluster: SteppedStores, storeId: number, before: (options: WriteOptions) => Promise<void> | void): void {
  const disk = cluster.disk(storeId);
  const write = disk.write.bind(disk) as (batch: WriteBatch, options: WriteOptions) => Promise<void>;
  disk.write = async (batch: WriteBatch, options?: WriteOptions) => {
    await before(options!);
    return write(batch, options!);
  };
}

test('for a put, each store syncs once', async () => {
  const cluster = await started();
  const syncs = [0, 0, 0];
  for (const storeId of [1, 2, 3]) watch(cluster, storeId, ({ sync }) => void (sync && syncs[storeId - 1]!++));
  await cluster.put(REGION, 'b', '2');
  for (let i = 0; i < 5; i++) await cluster.tick();
  expect(syncs).toEqual([1, 1, 1]);
  expect(await cluster.data(3)).toEqual(['default/a=1', 'default/b=2']);
});

test('followers write an entry while the leader does, and the answer waits for the write of the leader', async () => {
  const cluster = await started();
  const last = (storeId: number): number => cluster.peer(storeId, REGION)!.raftState.lastIndex;
  const before = last(2);
  const { promise: finished, resolve: finish } = Promise.withResolvers<void>();
  watch(cluster, 1, () => finished);
  let isAnswered = false;
  const answer = cluster.store(1).execute(putOf(cluster.peer(1, REGION)!.region, 'b', '2'));
  void answer.then(() => (isAnswered = true));
  await cluster.settle();
  expect([last(2), last(3), isAnswered]).toEqual([before + 1, before + 1, false]);
  finish();
  await cluster.settle();
  expect(isAnswered).toBe(true);
});

test('proposals that arrive together are written in one round, and leave in one append per follower', async () => {
  const cluster = await started();
  const appends: number[] = [];
  cluster.passes = (message: RaftMessage) => {
    if (message.message?.msgType === MessageType.MsgAppend) appends.push(message.message.entries.length);
    return ALL(message);
  };
  const { region } = cluster.peer(1, REGION)!;
  // Use large values, because small writes would be batched into one log entry.
  const value = 'v'.repeat(5_000);
  const answers = Array.from({ length: 10 }, (_, i) => cluster.store(1).execute(putOf(region, `b${i}`, value)));
  await cluster.settle();
  await Promise.all(answers);
  expect(appends).toEqual([10, 10]);
});

test('lab2b does not get a leader whose only work was to send appends', async () => {
  const state = { role: 'leader', term: 1, persisted: { term: 1 }, config: {}, log: { stable: 0 } };
  const [done, busy] = [false, true].map((hasReady) => {
    const appends = [makeMessage(MessageType.MsgAppend, 12)];
    const raft = { inspect: () => state, takeAppends: () => appends, hasReady: () => hasReady };
    return { raft, outbox: { send: () => undefined } } as unknown as Peer;
  });
  const process = jest.fn();
  const { rounds } = withPipelinedAppends({ rounds: { process } } as unknown as StorePolicies);
  await rounds.process({} as Engine, [done!]);
  await rounds.process({} as Engine, [done!, busy!]);
  expect(process.mock.calls).toEqual([[{}, [busy]]]);
});
