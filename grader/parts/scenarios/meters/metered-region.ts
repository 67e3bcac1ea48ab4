import { committedPut, lockedBy, storedValue } from '#grader/parts/scenarios/mvcc/records';
import { type TransactionRequests, loadHandler, makeRequests } from '#grader/parts/scenarios/mvcc/transaction-requests';
import type { ScenarioContext } from '#harness/scenario/context';
import type { NodeCode } from '#harness/scenario/node-code';
import type { WriteBatch } from '#kit/engine';
import type { MvccStore, MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import { composeTimestamp } from '#kit/timestamp';
import { retention } from '#grader/costs/retention/retention';
import type { Counts } from '#grader/costs/units';
import { VALUE, type WorkloadDefinition, numberedKeys, rowKey, times } from '#grader/costs/workload';

import type { DiskMeter } from './disk-meter';
import { MeteredStore } from './metered-store';

/** The measured keys. Each has a value that was committed at `COMMITTED`. */
export const KEYS: readonly string[] = numberedKeys(rowKey('k'), 20);

/** `KEYS`, divided between two requests. */
export const HALVES = [KEYS.slice(0, 10), KEYS.slice(10)];

/** The keys that have older versions. The first has the most. */
export const FEW_KEYS: readonly string[] = KEYS.slice(0, 8);

export const COMMITTED = 1_001n;

/** The start timestamp of the measured transaction. */
export const START = 2_000n;

/** A key that also has versions after `START`. It comes after `KEYS`. */
export const REWRITTEN = rowKey('m');

export const UNRELATED = 'older versions, other keys and other locks';

export interface MeteredRegion {
  readonly code: NodeCode;
  readonly meter: DiskMeter;
  readonly store: MvccStore;
  readonly requests: TransactionRequests;
  transaction(startTimestamp: bigint): MvccTransaction;
}

/** Runs a workload on a region with the measured keys, the unrelated data, and `records`. */
export function onRegion(
  records: WriteBatch,
  use: (region: MeteredRegion) => Promise<Counts>,
): WorkloadDefinition['run'] {
  return async (context, size) => use(await startRegion(context, [...historyOf(size), ...records]));
}

/**
 * Defines a workload that looks for kept objects in a region that is empty at first.
 * @param round gets a new key, and a timestamp that is a second later than the last, so a cache may expire by age
 */
export function regionRetention(
  about: Parameters<typeof retention>[0],
  round: (region: MeteredRegion, key: string, start: bigint) => Promise<unknown>,
): WorkloadDefinition {
  return retention(about, async (context) => {
    const region = await startRegion(context, []);
    return {
      code: [region.code],
      state: () => [region.store],
      round: (number) =>
        round(region, rowKey(String(number)), composeTimestamp({ physicalMs: 1_000 * (1 + number), logical: 0 })),
    };
  });
}

async function startRegion(context: ScenarioContext, records: WriteBatch): Promise<MeteredRegion> {
  const metered = await MeteredStore.start(context, records);
  const { code, engine, meter } = metered;
  const store = latchedStore(metered);
  return {
    code,
    meter,
    store,
    requests: makeRequests((name, request) => loadHandler(code, name)(store, request)),
    transaction: (startTimestamp) => ({ reader: engine.snapshot(), startTimestamp, batch: [] }),
  };
}

/** What a prewrite of these keys leaves. */
export function prewritten(keys: readonly string[], start = START): WriteBatch {
  return keys.flatMap((key) => [lockedBy(key, start, { primary: keys[0]! }), storedValue(key, VALUE, start)]);
}

const histories = new Map<number, WriteBatch>();

function historyOf(size: number): WriteBatch {
  const versions = (key: string, count: number, first: bigint): WriteBatch =>
    times(count, (i) => committedPut(key, 'old', first + BigInt(2 * i), first + BigInt(2 * i + 1))).flat();
  const others = (count: number): string[] => [
    ...numberedKeys(rowKey('a'), count),
    ...numberedKeys(rowKey('z'), count),
  ];
  const history = histories.get(size) ?? [
    ...[...KEYS, REWRITTEN].flatMap((key) => committedPut(key, VALUE, COMMITTED - 1n, COMMITTED)),
    ...versions(KEYS[0]!, size, 10n),
    ...FEW_KEYS.slice(1).flatMap((key) => versions(key, Math.ceil(size / 10), 10n)),
    ...versions(REWRITTEN, size, 2n * START),
    ...others(size / 2).flatMap((key) => [...versions(key, 1, 10n), lockedBy(key, 3n * START)]),
  ];
  histories.set(size, history);
  return history;
}

function latchedStore({ code, engine, meter }: MeteredStore): MvccStore {
  const { Latches } = code.load('#cluster/transactions/latches');
  const { LatchedStore } = code.load('#cluster/transactions/latched-store');
  const write = (batch: WriteBatch): Promise<void> => engine.write(batch, { sync: true });
  const store = new LatchedStore(new Latches(), () => Promise.resolve({ reader: engine.snapshot(), write }));
  return {
    read: (startTimestamp, request) => store.read(startTimestamp, request),
    update(startTimestamp, keys, request) {
      meter.add('latches', keys.length);
      return store.update(startTimestamp, keys, request);
    },
  };
}
