/**
 * Goal: a healthy leader keeps its term: large writes do not delay its heartbeats too much, and a returning store does
 * not disrupt it. Method: run real processes, and check that each region keeps its term and leader, and that the
 * scheduler stays on the same store.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { storeProgram } from '#operations/store-program';
import type { RaftKind } from '#cluster/profiles';
import { bytesOf } from '#kit/bytes';
import { ClusterClient } from '#server/connect/cluster-client';
import type { ClusterStatus, RegionStatus } from '#server/supervisor/cluster-status';
import { freePorts } from '#server/supervisor/free-ports';
import { LocalCluster } from '#server/supervisor/local-cluster';

const MINUTE = 60_000;
const CLIENTS = 8;
const VALUE_BYTES = 8 * 1024 * 1024;
const PAUSE_MS = 30_000;
/** How long to watch a returning store. It would campaign after an election timeout, and its messages may be late. */
const RETURN_MS = 10_000;

let directory: string;
let cluster: LocalCluster;

async function start(raft: RaftKind = 'production'): Promise<void> {
  directory = mkdtempSync(join(tmpdir(), 'typekv-steady-'));
  cluster = new LocalCluster({
    directory,
    stores: 3,
    basePort: await freePorts(3),
    program: storeProgram('reference'),
    raft,
  });
  await cluster.start();
}

afterEach(async () => {
  await cluster.stop();
  rmSync(directory, { recursive: true, force: true });
});

interface Leaders {
  readonly scheduler: number;
  readonly regions: readonly Pick<RegionStatus, 'id' | 'leader' | 'term'>[];
}

/**
 * Waits until every region has a leader, and one store is the scheduler.
 * @param away the id of an absent store. The wait continues while this store is reported as a leader or as the
 *   scheduler
 */
async function leaders(away = 0): Promise<Leaders> {
  for (;;) {
    const { scheduler, regions }: ClusterStatus = await cluster.status();
    const isLed = regions.length > 0 && regions.every(({ leader }) => leader !== null && leader !== away);
    if (scheduler !== null && scheduler !== away && isLed)
      return { scheduler, regions: regions.map(({ id, leader, term }) => ({ id, leader, term })) };
    await sleep(200);
  }
}

test('eight clients that put 8 MB again and again for a minute cause no election', async () => {
  await start();
  const client = new ClusterClient(cluster.record);
  const kv = client.keys({ timeoutMs: MINUTE, tryTimeoutMs: MINUTE });
  const value = new Uint8Array(VALUE_BYTES).fill(7);
  await kv.put({ key: bytesOf('first'), value: bytesOf('1') });
  const before = await leaders();
  const end = Date.now() + MINUTE;
  let puts = 0;
  // Each client overwrites a single key, so that the region stays below the size at which it would be split.
  const load = async (name: string): Promise<void> => {
    while (Date.now() < end) if ((await kv.put({ key: bytesOf(name), value })).kind === 'answered') puts++;
  };
  await Promise.all(Array.from({ length: CLIENTS }, (_, i) => load(`client ${i}`)));
  client.close();
  expect(await leaders()).toEqual(before);
  expect(puts).toBeGreaterThan(CLIENTS);
});

test('a follower that is paused for 30 s and returns causes no election', async () => {
  await start();
  const before = await leaders();
  const follower = [1, 2, 3].find(
    (id) => id !== before.scheduler && before.regions.every(({ leader }) => leader !== id),
  )!;
  cluster.pause(follower);
  await sleep(PAUSE_MS);
  expect(await leaders()).toEqual(before);
  cluster.resume(follower);
  await sleep(RETURN_MS);
  expect(await leaders()).toEqual(before);
});

test('after the pause of a leader there is one election, and none when it returns', async () => {
  await start();
  const [{ leader, term }] = (await leaders()).regions as [Leaders['regions'][number]];
  cluster.pause(leader!);
  const after = await leaders(leader!);
  expect(after.regions[0]!.term).toBe(term + 1);
  await sleep(PAUSE_MS);
  cluster.resume(leader!);
  await sleep(RETURN_MS);
  expect(await leaders()).toEqual(after);
});

test.each([
  ['production', false],
  ['basic', true],
] as const)('with --raft %s, a store that was alone ends the term of the leader: %s', async (raft, isEnded) => {
  await start(raft);
  const before = await leaders();
  const { leader, term } = before.regions[0]!;
  const away = [leader!, [1, 2, 3].find((id) => id !== leader)!];
  for (const id of away) cluster.pause(id);
  await sleep(RETURN_MS);
  for (const id of away) cluster.resume(id);
  await sleep(RETURN_MS);
  const after = await leaders();
  expect(after.regions[0]!.term > term + 1).toBe(isEnded);
  if (!isEnded) expect(after).toEqual(before);
});
