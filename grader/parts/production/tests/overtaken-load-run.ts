/**
 * A write overtakes a scan that loads the same key into the table in memory. The table must not keep the old value.
 * Then a second write changes a later key of the scan, which is in the table already. The scan must not see only that
 * one. Random faults rarely reach this, because the table must also have room for the pages.
 */
import { productionConfig, raftFeatures } from '#cluster/profiles';
import { startRegions } from '#grader/parts/scenarios/regions/simulate-regions';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { StoreClient } from '#harness/scenario/store/store-client';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { bytesOf, equalBytes } from '#kit/bytes';

const TABLE_BYTES = 32_000;
/** It is larger than a page, so writing it removes its key from the table. */
const OLD_VALUE = new Uint8Array(TABLE_BYTES / 10);
const NEW_VALUE = bytesOf('new');
const KEY = bytesOf('k');
const LATER_KEY = bytesOf('m');
const OLD_LATER_VALUE = bytesOf('old');

/** With this factor, a read from a disk takes longer than a write to normal disks. */
const SLOW_DISK_FACTOR = 3_000;
/** After this time, a scan has reached the disk. */
const LOAD_BEGUN_MS = 45;
/** The time in which all writes of the stores end, so that the slow disk delays only the scan. */
const QUIET_MS = 300;
const ROUNDS = 4;
const ROUND_MS_MAX = 30_000;

export async function runOvertakenLoad(context: ScenarioContext): Promise<void> {
  const { simulation } = context;
  const readsWithoutLog = context.hasPart('lab5b');
  const parts = { changesRegions: true, preVote: false, readsWithoutLog, jointConsensus: false };
  const config = productionConfig(raftFeatures('production', parts));
  const group = await startRegions(context, { stores: 3, config, storage: { tableBytes: TABLE_BYTES } });
  const [reader, writer] = [1, 2].map(() => new StoreClient(simulation, context.client(), group));
  const put = async (key: Uint8Array, value: Uint8Array): Promise<void> => {
    while ((await writer!.put(key, value)).kind !== 'answered') continue;
  };
  const round = async (): Promise<void> => {
    await put(LATER_KEY, OLD_LATER_VALUE);
    await put(KEY, OLD_VALUE);
    await reader!.scan(LATER_KEY, 1);
    await reader!.get(KEY);
    await simulation.sleep(QUIET_MS);
    const store = group.leader()?.id ?? 1;
    const recover = context.startFault({ kind: 'slow disk', store, factor: SLOW_DISK_FACTOR });
    const scanned = reader!.scan(KEY, 2);
    await simulation.sleep(LOAD_BEGUN_MS);
    recover();
    await put(KEY, NEW_VALUE);
    await put(LATER_KEY, NEW_VALUE);
    const scan = await scanned;
    const [isFirstNew, isSecondNew] =
      scan.kind === 'answered' ? scan.response.map(({ value }) => equalBytes(value, NEW_VALUE)) : [];
    check(
      isFirstNew === true || isSecondNew !== true,
      'linearizability',
      () => 'A scan has found the second of two consecutive writes. Expected the first one too, found the old value.',
      alwaysUnsafe,
    );
    const result = await reader!.get(KEY);
    check(
      result.kind !== 'answered' || equalBytes(result.response ?? OLD_VALUE, NEW_VALUE),
      'linearizability',
      () => 'A write was acknowledged during a scan of its key. Expected its value in a later read, found the old one.',
      alwaysUnsafe,
    );
  };
  for (let i = 0; i < ROUNDS; i++) await context.within(ROUND_MS_MAX, 'A scan and two writes are answered', round());
}
