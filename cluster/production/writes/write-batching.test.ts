import { bytesOf } from '#kit/bytes';
import type { WriteBatch } from '#kit/engine';
import { success, writeCommand } from '#kit/store/command';
import type { RaftCmdRequest } from '#kit/wire/raft-command';

import type { CommandAnswer } from '#cluster/services/command-answer';
import { SteppedStores } from '#harness/scenario/testing/stepped-stores';
import { WriteBatcher } from './write-batcher';
import { headerOf, putOf, without } from '#cluster/store/testing/driven-cluster';

const REGION = 7;

async function started(): Promise<SteppedStores> {
  const cluster = await SteppedStores.withLeader(3, { profile: 'production' });
  await cluster.put(REGION, 'a', '1');
  return cluster;
}

/**
 * Executes commands that arrive together on store 1.
 * @returns for each of them the reason of its refusal, its error, or `ok`
 */
async function outcomes(cluster: SteppedStores, ...commands: readonly RaftCmdRequest[]): Promise<string[]> {
  const answers = commands.map((command) =>
    cluster
      .store(1)
      .execute(command)
      .then(
        ({ response }) =>
          Object.entries(response.header!.error ?? {}).find(([name, reason]) => name !== 'message' && reason)?.[0] ??
          'ok',
      )
      .catch((error) => error.code ?? error.name),
  );
  await cluster.settle();
  return Promise.all(answers);
}

const entriesOf = (cluster: SteppedStores): number => cluster.leader(REGION)!.status().lastIndex;

test('writes that arrive together have one entry in the log, and each gets its answer', async () => {
  const cluster = await started();
  const before = entriesOf(cluster);
  const { region } = cluster.peer(1, REGION)!;
  const two: WriteBatch = [
    { type: 'put', cf: 'default', key: bytesOf('c'), value: bytesOf('3') },
    { type: 'delete', cf: 'default', key: bytesOf('a') },
  ];
  const answers = [putOf(region, 'b', '2'), writeCommand(headerOf(region), two), putOf(region, 'd', '4')].map(
    (command) => cluster.store(1).execute(command),
  );
  await cluster.settle();
  const responses = (await Promise.all(answers)).map(({ response }) =>
    response.responses.map(({ put }) => (put ? 'put' : 'delete')),
  );
  expect(responses).toEqual([['put'], ['put', 'delete'], ['put']]);
  expect(entriesOf(cluster)).toBe(before + 1);
  expect(await cluster.data(1)).toEqual(['default/b=2', 'default/c=3', 'default/d=4']);
});

test('a write that is refused does not affect those that arrived with it', async () => {
  const cluster = await started();
  await cluster.split(REGION, 'm', 8);
  const { region } = cluster.peer(1, REGION)!;
  const unknown = writeCommand(headerOf(region), [{ type: 'delete', cf: 'no-such-family', key: bytesOf('b') }]);
  expect(await outcomes(cluster, putOf(region, 'b', '2'), putOf(region, 'z', '2'), putOf(region, 'c', '3'))).toEqual([
    'ok',
    'keyNotInRegion',
    'ok',
  ]);
  expect(await outcomes(cluster, putOf(region, 'd', '4'), unknown, putOf(region, 'e', '5'))).toEqual([
    'ok',
    'UnknownColumnFamily',
    'ok',
  ]);
  expect(await cluster.data(1)).toEqual(['a=1', 'b=2', 'c=3', 'd=4', 'e=5'].map((entry) => `default/${entry}`));
});

test('a write for an older region or an older term does not share the entry of others', async () => {
  const cluster = await started();
  const older = cluster.peer(1, REGION)!.region;
  await cluster.split(REGION, 'm', 8);
  const { region } = cluster.peer(1, REGION)!;
  const olderTerm = putOf(region, 'd', '4');
  const { term } = cluster.leader(REGION)!.status();
  const found = outcomes(cluster, putOf(region, 'b', '2'), putOf(older, 'c', '3'), {
    ...olderTerm,
    header: { ...olderTerm.header!, term: term - 1 },
  });
  expect(await found).toEqual(['ok', 'epochNotMatch', 'staleCommand']);
});

test('a leader that was replaced before the entry was committed refuses each of the writes', async () => {
  const cluster = await started();
  cluster.passes = without(1);
  const { region } = cluster.peer(1, REGION)!;
  const answers = ['b', 'c'].map((key) => cluster.store(1).execute(putOf(region, key, '2')));
  await cluster.settle();
  await cluster.elect(2);
  cluster.passes = () => true;
  let answered = 0;
  for (const answer of answers) void answer.then(() => answered++);
  await cluster.until(() => answered === 2);
  const errors = (await Promise.all(answers)).map(({ response }) => response.header!.error);
  expect(errors).toEqual([
    expect.objectContaining({ notLeader: expect.anything() }),
    expect.objectContaining({ notLeader: expect.anything() }),
  ]);
  expect(await cluster.data(2)).toEqual(['default/a=1']);
});

test('an entry has at most 64 KiB of small writes, and larger writes have their own', async () => {
  const sizes: number[] = [];
  const batcher = new WriteBatcher((command) => {
    sizes.push(command.requests.length);
    return Promise.resolve({ response: success(1, []), reader: undefined });
  }, 256);
  const write = (bytes: number): Promise<CommandAnswer> => {
    const put = { type: 'put' as const, cf: 'default', key: bytesOf('k'), value: new Uint8Array(bytes - 1) };
    return batcher.add(writeCommand({ regionId: REGION, term: 0 }, [put]), bytes);
  };
  const answers = [
    write(5_000),
    ...Array.from({ length: 20 }, () => write(4_096)),
    ...Array.from({ length: 300 }, () => write(1)),
  ];
  expect(sizes).toEqual([1]);
  batcher.flush();
  await Promise.all(answers);
  expect(sizes).toEqual([1, 16, 256, 48]);
});

describe('a deferred write', () => {
  async function deferring() {
    const cluster = await started();
    const before = entriesOf(cluster);
    const { region } = cluster.peer(1, REGION)!;
    const answer = cluster.store(1).execute(putOf(region, 'b', '2'), { isBackground: true });
    await cluster.settle();
    return { cluster, region, answer, added: () => entriesOf(cluster) - before };
  }

  test('waits for the next write, and shares its entry', async () => {
    const { cluster, region, answer, added } = await deferring();
    expect(added()).toBe(0);
    expect(await outcomes(cluster, putOf(region, 'c', '3'))).toEqual(['ok']);
    expect([(await answer).response.header!.error, added()]).toEqual([undefined, 1]);
    expect(await cluster.data(1)).toEqual(['default/a=1', 'default/b=2', 'default/c=3']);
  });

  test('is written alone when a request needs it', async () => {
    const { cluster, added } = await deferring();
    cluster.optimizations(1).writes!.flushDeferred();
    await cluster.settle();
    expect(added()).toBe(1);
  });

  test('is written alone at its deadline', async () => {
    const { cluster, added } = await deferring();
    await cluster.tick(1);
    expect(added()).toBe(1);
  });
});
