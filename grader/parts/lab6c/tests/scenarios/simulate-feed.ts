import { awkwardKeys, awkwardValues } from '#grader/parts/scenarios/awkward-data';
import { RegionOperator } from '#grader/parts/scenarios/regions/region-operator';
import { HEALED_WITHIN_MS, waitUntil } from '#grader/parts/scenarios/store/simulate-cluster';
import { startTransactions } from '#grader/parts/scenarios/transactions/transaction-cluster';
import { ALL_KINDS, type TransactionKind } from '#grader/parts/scenarios/transactions/transaction-kinds';
import { TransactionWorkload } from '#grader/parts/scenarios/transactions/transaction-workload';
import type { ScenarioContext } from '#harness/scenario/context';
import { checkSnapshotIsolation } from '#harness/scenario/transactions/check-snapshot-isolation';
import type { TransactionCluster } from '#harness/scenario/transactions/transaction-cluster';
import { TransactionSession } from '#harness/scenario/transactions/transaction-session';
import { EMPTY_BYTES, bytesOf } from '#kit/bytes';
import { lockKey } from '#kit/mvcc/keys';
import { committedTransactions } from '#grader/parts/scenarios/changes/committed-changes';

import { SimulatedReader } from './simulated-reader';

const BOUNDS = ['e', 'm', 't'];

/** The keys at which regions are split. Some lie between two keys of the workload. */
const SPLIT_KEYS = [
  ...['a/list', 'ab', 'e/row 2', 'm/m', 't/row 1'].map(bytesOf),
  Uint8Array.of(0x81),
  Uint8Array.of(0xff, 0x00),
].map(lockKey);

/**
 * Writes binary keys and values. The snapshot isolation checker handles only text, so these writes are not recorded for
 * it.
 */
const writeAnyBytes: TransactionKind = {
  name: 'write keys and values with any bytes',
  async run({ transaction }, draw) {
    const [keys, values] = [awkwardKeys(), awkwardValues()];
    // Choose adjacent keys, because similar keys are adjacent in the list.
    const first = draw(keys.length);
    for (const key of [...keys.slice(first, first + 2), keys[draw(keys.length)]!]) {
      // The last value is large, so draw it rarely.
      const value = values[draw(draw(8) === 0 ? values.length : values.length - 1)]!;
      if (draw(4) === 0) transaction.delete(key);
      else transaction.put(key, value);
    }
  },
};

/** Scans are excluded: they would find the keys of `writeAnyBytes`, whose writes the checker does not know. */
const KINDS = [...ALL_KINDS.filter(({ name }) => name !== 'scan'), writeAnyBytes, writeAnyBytes, writeAnyBytes];

export interface FeedSimulation {
  readonly clients: number;
  /** Virtual time after which clients begin no transaction. */
  readonly untilMs: number;
  /** How transactions commit. */
  readonly options: TransactionCluster['options'];
  /** The client crashes in a transaction with probability 1 / `crashOneOf`. 0 means never. */
  readonly crashOneOf: number;
  /**
   * The reader crashes in a round of requests to the regions with probability 1 / `readerCrashOneOf`. 0 means never.
   */
  readonly readerCrashOneOf: number;
  readonly changesRegions: boolean;
}

/**
 * Runs a reader that follows the change feed of a cluster while clients run transactions. Then all faults end, and the
 * feed must catch up completely. The delivered changes are compared with the records on the disks.
 */
export async function simulateFeed(context: ScenarioContext, run: FeedSimulation): Promise<void> {
  const { clients, untilMs, options, crashOneOf, readerCrashOneOf, changesRegions } = run;
  const stores = changesRegions ? context.storeCount(4, 2) : context.storeCount(3, 1);
  const cluster = await startTransactions(context, { stores, bounds: BOUNDS, options, changes: true });
  const reader = new SimulatedReader(context, cluster, readerCrashOneOf);
  const workload = new TransactionWorkload(context, cluster, { clients, untilMs, crashOneOf, kinds: KINDS });
  await workload.open();
  const operator = new RegionOperator(context, cluster.group, {
    untilMs: changesRegions ? untilMs : 0,
    mix: ['change peer', 'split', 'transfer', 'transfer'],
    splitKeys: SPLIT_KEYS,
    everyMs: 250,
  });
  context.injectFaults(cluster.group.nodes, { untilMs, longestMs: untilMs / 4 });
  let isOver = false;
  const changing = Promise.all([workload.run(), operator.run()]).then(() => (isOver = true));
  await Promise.all([changing, reader.run(() => isOver)]);
  await finish(context, cluster);
  const committed = committedTransactions(cluster.group);
  const end = committed.at(-1)?.commitTimestamp ?? 0n;
  const complete = reader.run(() => reader.delivered.position >= end);
  await context.within(HEALED_WITHIN_MS, 'The feed delivers all changes after all faults have ended', complete);
  reader.delivered.check(committed, reader.answers);
}

/**
 * Ends all faults. Then a client reads all keys, so that no lock of a crashed client stays, and every peer catches up.
 */
async function finish(context: ScenarioContext, cluster: TransactionCluster): Promise<void> {
  const { group } = cluster;
  const session = new TransactionSession(context, cluster);
  const read = (): Promise<string> =>
    session.run({ what: 'read all keys', number: 1 }, async ({ transaction }) => {
      await transaction.scan({ start: EMPTY_BYTES, limit: 1_000 });
    });
  const untilRead = async (): Promise<void> => {
    while ((await read()) !== 'committed') continue;
  };
  context.heal();
  await context.within(HEALED_WITHIN_MS, 'A client reads all keys after all faults have ended', untilRead());
  await waitUntil(context, 'Every peer applies the committed entries', () => group.isCaughtUp(), HEALED_WITHIN_MS);
  for (const store of group.stores) group.checkDisk(store.id, `${store.actor} at the end`);
  checkSnapshotIsolation(cluster);
}
