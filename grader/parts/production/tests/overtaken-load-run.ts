/**
 * A write overtakes a scan that loads the same key into the table in memory. The table must not keep the old value.
 * Random faults rarely reach this, because the table must also have room for the page.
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
  const put = async (value: Uint8Array): Promise<void> => {
    while ((await writer!.put(KEY, value)).kind !== 'answered') continue;
  };
  const round = async (): Promise<void> => {
    await put(OLD_VALUE);
    await reader!.get(KEY);
    await simulation.sleep(QUIET_MS);
    const store = group.leader()?.id ?? 1;
    const recover = context.startFault({ kind: 'slow disk', store, factor: SLOW_DISK_FACTOR });
    const scanned = reader!.scan(KEY, 1);
    await simulation.sleep(LOAD_BEGUN_MS);
    recover();
    await Promise.all([scanned, put(NEW_VALUE)]);
    const result = await reader!.get(KEY);
    check(
      result.kind !== 'answered' || equalBytes(result.response ?? OLD_VALUE, NEW_VALUE),
      'linearizability',
      () => 'A write was acknowledged during a scan of its key. Expected its value in a later read, found the old one.',
      alwaysUnsafe,
    );
  };
  for (let i = 0; i < ROUNDS; i++) await context.within(ROUND_MS_MAX, 'A scan and a write are answered', round());
}
