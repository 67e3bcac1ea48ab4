import { gradedTest } from '#grader/catalogue/define-test';
import { ALL_FAULTS, withFurtherFaults } from '#grader/parts/scenarios/store/faults';
import { simulateCluster, startCluster, waitUntil } from '#grader/parts/scenarios/store/simulate-cluster';
import { LINEARIZABILITY, STORE_DEFAULTS } from '#grader/parts/scenarios/store/store-defaults';
import { thesis } from '#grader/parts/scenarios/references';
import { check, checkBytes } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { StoreClient } from '#harness/scenario/store/store-client';
import type { StoreGroup } from '#harness/scenario/store/store-group';
import { purpose } from '#harness/simulation/choices/choices';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { bytesOf } from '#kit/bytes';

import { describeReadMode } from './read-group';

const LEASES = purpose('reads of stores: with leases');

const REPLACED_WITHIN_MS = 60_000;

const READ_INDEX = { readsWithoutLog: true } as const;
/** The store configuration with leases. Its `maxClockDrift` equals the largest drift that the `clock` fault injects. */
const WITH_LEASES = { ...READ_INDEX, maxClockDrift: 0.01 } as const;

/** Half of the runs have leases. */
function drawConfig({ simulation: { choices } }: ScenarioContext): typeof READ_INDEX {
  return choices.choose(LEASES, 0, 0, 2) === 1 ? WITH_LEASES : READ_INDEX;
}

export const linearizableReads = gradedTest('lab5b', 'linearizable-reads', {
  ...STORE_DEFAULTS,
  title:
    'Requests are linearizable under all faults of lab2b if reads do not go through the log, with and without leases',
  points: 12,
  ...withFurtherFaults(20, 6),
  faults: ALL_FAULTS,
  coveragePoints: ['a store crashed', 'a node restarted', 'a leader was deposed', 'an outcome was unknown'],
  references: `${thesis('section 6.4')}; ${LINEARIZABILITY}`,
  docsAnchor: 'linearizability',
  async run(context) {
    const config = drawConfig(context);
    let stores: StoreGroup | undefined;
    await simulateCluster(context, {
      untilMs: 2_500,
      config,
      beside(_, group) {
        stores = group;
        context.describe = () => `${describeReadMode(config === WITH_LEASES)}\n${group.describe()}`;
        return Promise.resolve();
      },
    });
    await context.within(
      REPLACED_WITHIN_MS,
      'The stores replace a paused leader',
      readAtReplacedLeader(context, stores!),
    );
  },
});

/**
 * Pauses the leader until it is replaced, resumes it in isolation, and reads from it. Random faults rarely produce such
 * a stale leader, because its quorum check makes it step down first. A paused leader runs no check.
 */
async function readAtReplacedLeader(context: ScenarioContext, group: StoreGroup): Promise<void> {
  const newClient = (): StoreClient => new StoreClient(context.simulation, context.client(), group);
  const [reader, writer] = [newClient(), newClient()];
  const key = bytesOf('paused');
  // Now the reader knows the leader, and the leader has a lease if the run has leases.
  await reader.get(key);
  await waitUntil(context, 'The stores have a leader', () => group.leader() !== undefined);
  const leader = group.leader()!;
  for (const { id } of group.stores.filter((store) => store !== leader)) {
    context.startFault({ kind: 'cut', from: id, to: leader.id });
    context.startFault({ kind: 'cut', from: leader.id, to: id });
  }
  leader.pause();
  while ((await writer.put(key, bytesOf('new'))).kind !== 'answered') continue;
  leader.resume();
  const result = await reader.get(key);
  if (result.kind !== 'answered') return;
  const what =
    `${leader.actor} led, and was paused. The next leader acknowledged a put. ` +
    `Then ${leader.actor} resumed, and a get of this key began`;
  checkBytes(result.response ?? undefined, bytesOf('new'), 'linearizability', what, alwaysUnsafe);
}

const READS = 20;
/** Enough for several heartbeats: all stores know what is committed. */
const QUIET_MS = 1_000;

export const readsWithoutWrites = gradedTest('lab5b', 'reads-write-nothing', {
  ...STORE_DEFAULTS,
  title: 'Reads add no entries to the log, and no store writes to its disk because of them',
  points: 6,
  references: thesis('section 6.4'),
  docsAnchor: 'writes',
  seeds: 4,
  run: readsWriteNothing,
});

async function readsWriteNothing(context: ScenarioContext): Promise<void> {
  const group = await startCluster(context, { stores: 3, config: drawConfig(context) });
  const clients = Array.from({ length: 5 }, () => new StoreClient(context.simulation, context.client(), group));
  const key = bytesOf('k');
  await clients[0]!.put(key, bytesOf('v'));
  await waitUntil(context, 'All stores have applied the write', () => group.isCaughtUp());
  await context.simulation.sleep(QUIET_MS);
  const before = group.stores.map(({ disk }) => disk.tree);
  const { lastIndex } = group.statuses()[0]!;
  await Promise.all(
    clients.map(async (client) => {
      for (let i = 0; i < READS; i++) await client.get(key);
    }),
  );
  const what = `${clients.length} clients read ${READS} times each, and nobody writes`;
  const added = group.statuses()[0]!.lastIndex - lastIndex;
  check(
    added === 0,
    'reads that write',
    () => `${what}. Expected no entries for the reads in the log, found ${added}.`,
  );
  const writing = group.stores.filter(({ disk }, i) => disk.tree !== before[i]).map(({ actor }) => actor);
  check(
    writing.length === 0,
    'reads that write',
    () => `${what}. Expected no writes to a disk, found some of ${writing.join(', ')}.`,
  );
}
