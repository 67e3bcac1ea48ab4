import { productionConfig } from '#cluster/profiles';
import { ALL, headerOf, without } from '#cluster/store/testing/driven-cluster';
import { readCommand } from '#kit/store/command';
import { MessageType } from '#kit/wire/raft';
import { SteppedStores } from '#harness/scenario/testing/stepped-stores';

async function started(): Promise<SteppedStores> {
  const cluster = await SteppedStores.withLeader(3, productionConfig());
  await cluster.put(7, 'k', 'v');
  return cluster;
}

/**
 * Asks a store for a snapshot of region 7.
 * @returns the values of `k` that the answers have, and the errors, as they come
 */
function readOn(cluster: SteppedStores, storeId: number, answers: string[] = []): string[] {
  const region = cluster.peer(storeId, 7)!.region;
  void cluster
    .store(storeId)
    .execute(readCommand(headerOf(region)))
    .then(async ({ response, reader }) => {
      const value = await reader?.get('default', new TextEncoder().encode('k'));
      reader?.close();
      const { message: _, ...reasons } = { message: '', ...response.header!.error };
      answers.push(
        value
          ? new TextDecoder().decode(value)
          : Object.entries(reasons).find(([, reason]) => reason !== undefined)![0],
      );
    });
  return answers;
}

test('reads add nothing to the logs, and write nothing to the disks', async () => {
  const cluster = await started();
  // The followers learn the last commit index.
  for (let i = 0; i < 3; i++) await cluster.tick();
  const { lastIndex } = cluster.leader(7)!.status();
  const batches = [1, 2, 3].map((storeId) => cluster.disk(storeId).batches.length);
  const answers: string[] = [];
  for (let i = 0; i < 5; i++) readOn(cluster, 1, answers);
  await cluster.settle();
  expect(answers).toEqual(['v', 'v', 'v', 'v', 'v']);
  expect(cluster.leader(7)!.status().lastIndex).toBe(lastIndex);
  expect([1, 2, 3].map((storeId) => cluster.disk(storeId).batches.length)).toEqual(batches);
});

test('a leader that was cut off does not answer from its data, and says so when it hears of the new one', async () => {
  const cluster = await started();
  cluster.passes = without(1);
  const answers = readOn(cluster, 1);
  await cluster.settle();
  cluster.peer(3, 7)!.raft.forgetLeader();
  await cluster.elect(2);
  await cluster.put(7, 'k', 'new');
  expect(answers).toEqual([]);
  cluster.passes = ALL;
  await cluster.until(() => answers.length > 0);
  expect(answers).toEqual(['notLeader']);
  readOn(cluster, 2, answers);
  await cluster.settle();
  expect(answers).toEqual(['notLeader', 'new']);
});

test('a read that came before a split is refused if the split is applied before its answer', async () => {
  const cluster = await started();
  cluster.passes = without(1);
  const answers = readOn(cluster, 1);
  await cluster.settle();
  cluster.passes = ALL;
  await cluster.split(7, 'g', 8);
  await cluster.until(() => answers.length > 0);
  expect(answers).toEqual(['epochNotMatch']);
});

test('with members that do not confirm reads, they go through the log', async () => {
  const cluster = await SteppedStores.started(3, { ...productionConfig(), readsWithoutLog: false });
  cluster.configure(productionConfig());
  await cluster.restart(1);
  await cluster.elect(1);
  await cluster.put(7, 'k', 'v');
  const { lastIndex } = cluster.leader(7)!.status();
  const answers = readOn(cluster, 1);
  await cluster.until(() => answers.length > 0);
  expect(answers).toEqual(['v']);
  expect(cluster.leader(7)!.status().lastIndex).toBe(lastIndex + 1);
});

/** Makes reads on store 1, one after the other. Returns the stores that each of them has sent a heartbeat to. */
async function storesAsked(cluster: SteppedStores, reads: number, passes = ALL): Promise<number[][]> {
  const asked: number[][] = [];
  cluster.passes = (envelope) => {
    if (envelope.message?.msgType === MessageType.MsgHeartbeat) asked.at(-1)!.push(envelope.toPeer!.storeId);
    return passes(envelope);
  };
  for (let i = 0; i < reads; i++) {
    asked.push([]);
    const answers = readOn(cluster, 1);
    await cluster.settle();
    expect(answers).toEqual(['v']);
  }
  cluster.passes = passes;
  return asked;
}

test('the first read after a tick asks all members, and the next ones only the fastest majority', async () => {
  const cluster = await started();
  expect(await storesAsked(cluster, 3)).toEqual([[2, 3], [2], [2]]);
  await cluster.tick();
  expect(await storesAsked(cluster, 3, without(2))).toEqual([[2, 3], [3], [3]]);
});

test('if the only member that was asked falls silent, a read waits until the next tick', async () => {
  const cluster = await started();
  await storesAsked(cluster, 2);
  for (const silent of [2, 3, 2, 3]) {
    cluster.passes = without(silent);
    const answers = readOn(cluster, 1);
    await cluster.settle();
    expect(answers).toEqual([]);
    await cluster.tick();
    expect(answers).toEqual(['v']);
    await storesAsked(cluster, 1, without(silent));
  }
});
