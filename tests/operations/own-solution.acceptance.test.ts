/**
 * Goal: a correct solution of labs 1 to 4 works in a real cluster, even if it differs from the reference. Method: three
 * processes run variations that keep state in their modules, and the stubs of the optional labs.
 */
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { FAST_COMMITS } from '#cluster/profiles';
import { PROJECT_ROOT } from '#grader/root';
import { bytesOf, textOf } from '#kit/bytes';
import { COURSE_PARTS } from '#kit/parts';
import { storeProgram } from '#operations/store-program';
import { ClusterClient } from '#server/connect/cluster-client';
import { freePorts } from '#server/supervisor/free-ports';
import { type ClusterEvents, LocalCluster } from '#server/supervisor/local-cluster';
import { variationsNamed, withVariations } from '#tests/grader/variations';

const STORES = 3;
const TIMEOUT_MS = 60_000;
const PROTOCOLS = { 'one phase': FAST_COMMITS, async: { usesAsyncCommit: true }, 'two phases': {} };

const home = mkdtempSync(join(tmpdir(), 'typekv-own-solution-'));
let cluster: LocalCluster | undefined;
let client: ClusterClient | undefined;

afterAll(async () => {
  client?.close();
  await cluster?.stop();
  rmSync(home, { recursive: true, force: true });
});

async function writeSolution(): Promise<string> {
  const solution = join(home, 'labs');
  const own = [...new Set(COURSE_PARTS.map(({ folder }) => folder))];
  const ids = [...own.map((folder) => `${folder}/module-state`), 'lab4b/response-built-after-update'];
  cpSync(join(PROJECT_ROOT, 'labs'), solution, { recursive: true });
  await withVariations(variationsNamed(...ids), (folders) => {
    for (const folder of own) cpSync(folders[folder]!, join(solution, folder), { recursive: true });
  });
  return solution;
}

/** Commits one transaction with each protocol. Each key is its own value. @returns the keys */
async function commitAll(prefix: string): Promise<string[]> {
  const committed: string[] = [];
  for (const [name, protocol] of Object.entries(PROTOCOLS)) {
    const keys = ['a', 'b'].map((key) => `${prefix}/${name}/${key}`);
    await client!.transactions({ ...protocol, timeoutMs: TIMEOUT_MS }).run(async (transaction) => {
      for (const key of keys) transaction.put(bytesOf(key), bytesOf(key));
    }, TIMEOUT_MS);
    committed.push(...keys);
  }
  return committed;
}

test('a solution with state in its modules commits transactions, and keeps them if the leader is killed', async () => {
  const leaders = new Map<number, number>();
  const leader = (): number => leaders.get(Math.max(...leaders.keys()))!;
  const ended: unknown[] = [];
  const events: Partial<ClusterEvents> = {
    leads: (storeId, term) => void leaders.set(term, storeId),
    ended: (_, end) => void ended.push(end),
  };
  const program = storeProgram(await writeSolution());
  expect(program).toMatchObject({ changesRegions: true, preVote: false, readsWithoutLog: false });
  const basePort = await freePorts(STORES);
  cluster = new LocalCluster({ directory: join(home, 'data'), stores: STORES, basePort, program, events });
  await cluster.start();
  client = new ClusterClient(cluster.record);

  const before = await commitAll('before');
  const killed = leader();
  await cluster.kill(killed);
  const after = await commitAll('after');

  const reader = await client.transactions({ timeoutMs: TIMEOUT_MS, lockWaitMs: TIMEOUT_MS }).begin();
  const found = (await reader.scan({ limit: 100 })).map(({ key, value }) => [textOf(key), textOf(value)]);
  expect(found).toEqual([...before, ...after].sort().map((key) => [key, key]));
  expect(leader()).not.toBe(killed);
  expect(ended).toEqual([]);
});
