import type { WriteBatch, WriteOperation } from '#kit/engine';
import { RAFT_COLUMN_FAMILY, parseRecordKey } from '#kit/store/layout';

import type { RegionStates } from './disk-change';
import type { RegionRecord } from './store-records';

/** The changes that a batch made to one region. */
export interface RegionStep {
  readonly regionId: number;
  readonly before: RegionStates;
  readonly after: RegionStates;
  /** For each log index of the region that the batch wrote, the type of the last write. */
  readonly entries: ReadonlyMap<number, WriteOperation['type']>;
  readonly recordBefore: RegionRecord | undefined;
  readonly record: RegionRecord | undefined;
}

export interface DividedBatch {
  /** The batch's writes to the log of each region, keyed by region id. */
  readonly logs: ReadonlyMap<number, RegionStep['entries']>;
  readonly data: readonly WriteOperation[];
  /** The ids of the regions whose records have changed. */
  readonly changedRecords: ReadonlySet<number>;
}

export function divideBatch(batch: WriteBatch): DividedBatch {
  const logs = new Map<number, Map<number, WriteOperation['type']>>();
  const data: WriteOperation[] = [];
  const changedRecords = new Set<number>();
  for (const operation of batch) {
    if (operation.cf !== RAFT_COLUMN_FAMILY) {
      data.push(operation);
      continue;
    }
    const { kind, regionId, index } = parseRecordKey(operation.key) ?? {};
    if (regionId === undefined) continue;
    let entries = logs.get(regionId);
    if (entries === undefined) logs.set(regionId, (entries = new Map()));
    if (index !== undefined) entries.set(index, operation.type);
    if (kind === 'region') changedRecords.add(regionId);
  }
  return { logs, data, changedRecords };
}

/** Whether the record describes a region with a peer on this store. */
export function isHosted(record: RegionRecord | undefined): boolean {
  return record !== undefined && !record.isTombstone;
}
