import type { SchedulerCalls } from '#cluster/services/scheduler-methods';
import { requestedRegion } from '#cluster/scheduler/check-request';
import { DurableBound } from '#cluster/scheduler/durable-bound';
import { GcSafePoint } from '#cluster/scheduler/gc-safe-point';
import { SchedulerDisk } from '#cluster/scheduler/scheduler-disk';
import { answerOf, invalidRequest } from '#cluster/scheduler/scheduler-refusal';
import { TimestampOracle } from '#cluster/scheduler/timestamp-oracle';
import { versionOf } from '#kit/store/region';
import type { Region } from '#kit/wire/meta';
import * as wire from '#kit/wire/scheduler';
import type { ScenarioContext } from '#harness/scenario/context';

import { CLUSTER_ID, type SimulatedScheduler, schedulerOn } from './scheduler-access';

/** The model scheduler's view of the regions, which is always up to date. */
export interface KnownRegions {
  newestRegions(): readonly Region[];
  /** The newest state of the region that contains `key`. */
  regionOf(key: Uint8Array): Region;
  allocateId(): number;
}

const TIMEOUT_MS = 500;

/**
 * The time span of timestamps that the scheduler reserves per disk write. It is short, so that a run has several such
 * writes.
 */
const TIMESTAMP_BATCH_MS = 300;

/**
 * Creates a model of the scheduler that needs no code of lab3c, without starting it. It knows the newest state of every
 * region and allocates ids, but schedules nothing: the scenario orders the moves. It can crash, but loses no state.
 */
export function modelScheduler(context: ScenarioContext, known: () => KnownRegions): SimulatedScheduler {
  return schedulerOn(
    context.scheduler(async () => answers(known)),
    TIMEOUT_MS,
  );
}

/**
 * Like `modelScheduler`, but with the real code for timestamps and the safe point, which persists them on the node's
 * disk. A restart must not repeat a timestamp.
 */
export function timestampScheduler(context: ScenarioContext, known: () => KnownRegions): SimulatedScheduler {
  const node = context.scheduler(async ({ engine, runtime }) => {
    await engine.open();
    const disk = new SchedulerDisk(engine);
    const { timestampBoundMs } = await disk.load({ id: CLUSTER_ID, maxPeerCount: 3 });
    const bound = new DurableBound(timestampBoundMs, (boundMs) => disk.putTimestampBound(boundMs));
    const oracle = new TimestampOracle(bound, TIMESTAMP_BATCH_MS, () => runtime.now());
    const gcSafePoint = new GcSafePoint(disk);
    return {
      ...answers(known),
      tso: (request: wire.TsoRequest) => allocate(oracle, request),
      getGCSafePoint: async ({ header }: wire.GetGCSafePointRequest) =>
        wire.GetGCSafePointResponse.create(
          await answerOf(CLUSTER_ID, header, async () => ({ safePoint: await gcSafePoint.current() })),
        ),
      updateGCSafePoint: (request: wire.UpdateGCSafePointRequest) => raise(gcSafePoint, request),
    };
  });
  return schedulerOn(node, TIMEOUT_MS);
}

async function allocate(oracle: TimestampOracle, { header, count }: wire.TsoRequest): Promise<wire.TsoResponse> {
  const fields = await answerOf(CLUSTER_ID, header, async () => {
    const { physicalMs: physical, logical } = await oracle.allocate(count);
    return { count, timestamp: { physical, logical } };
  });
  return wire.TsoResponse.create(fields);
}

async function raise(
  current: GcSafePoint,
  { header, safePoint }: wire.UpdateGCSafePointRequest,
): Promise<wire.UpdateGCSafePointResponse> {
  const fields = await answerOf(CLUSTER_ID, header, async () => ({ newSafePoint: await current.raiseTo(safePoint) }));
  return wire.UpdateGCSafePointResponse.create(fields);
}

function answers(known: () => KnownRegions): SchedulerCalls {
  const some: Partial<SchedulerCalls> = {
    getRegion: async ({ header, regionKey }) =>
      wire.GetRegionResponse.create(
        await answerOf(CLUSTER_ID, header, () => ({ region: known().regionOf(regionKey) })),
      ),
    getRegionByID: async ({ header, regionId }) =>
      wire.GetRegionResponse.create(await answerOf(CLUSTER_ID, header, () => ({ region: find(known(), regionId) }))),
    askSplit: async ({ header, region }) =>
      wire.AskSplitResponse.create(
        await answerOf(CLUSTER_ID, header, () => splitIds(known(), requestedRegion(region))),
      ),
    regionHeartbeat: async ({ header, region }) =>
      wire.RegionHeartbeatResponse.create(await answerOf(CLUSTER_ID, header, () => ({ regionId: region?.id ?? 0 }))),
    storeHeartbeat: async ({ header }) => answerOf(CLUSTER_ID, header, () => ({})),
    bootstrap: async ({ header }) => answerOf(CLUSTER_ID, header, () => ({})),
    putStore: async ({ header }) => answerOf(CLUSTER_ID, header, () => ({})),
  };
  return some as SchedulerCalls;
}

function find(known: KnownRegions, regionId: number): Region | undefined {
  return known.newestRegions().find(({ id }) => id === regionId);
}

function splitIds(known: KnownRegions, region: Region): { newRegionId: number; newPeerIds: number[] } {
  const newest = find(known, region.id);
  if (newest === undefined || versionOf(newest) > versionOf(region))
    throw invalidRequest(`region ${region.id} has a newer epoch`);
  return { newRegionId: known.allocateId(), newPeerIds: newest.peers.map(() => known.allocateId()) };
}
