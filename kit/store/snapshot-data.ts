/**
 * The data of a snapshot: the region, and all entries of its range in the data column families.
 *
 * On the wire it is `RaftSnapshotData`, whose pairs have keys of the single key space (kit/codec/column-family-key). In
 * protobuf, concatenated messages decode to one merged message. So a snapshot is sent in pieces and decoded as a whole.
 */
import { assert } from '#kit/assert';
import { copyBytes } from '#kit/bytes';
import { decodeColumnFamilyKey, encodeColumnFamilyKey, columnFamilyOf } from '#kit/codec/column-family-key';
import type { KeyRange, KeyValue } from '#kit/engine';
import type { Region } from '#kit/wire/meta';
import { RaftSnapshotData } from '#kit/wire/raft-server';

/** A key with its value and its column family. */
export interface SnapshotEntry extends KeyValue {
  readonly cf: string;
}

export interface SnapshotData {
  readonly region: Region;
  /** Ordered by column family, and by key within a family. */
  readonly entries: readonly SnapshotEntry[];
}

/** The first piece of a snapshot: the region. */
export function encodeSnapshotRegion(region: Region): Uint8Array {
  return RaftSnapshotData.encode(RaftSnapshotData.create({ region })).finish();
}

/** A piece of a snapshot with some of its entries. */
export function encodeSnapshotEntries(entries: readonly SnapshotEntry[]): Uint8Array {
  const data = entries.map(({ cf, key, value }) => ({ key: encodeColumnFamilyKey(cf, key), value }));
  return RaftSnapshotData.encode(RaftSnapshotData.create({ data })).finish();
}

/**
 * Decodes the `data` of a `Snapshot`: its region, and all keys and values.
 * @param data all pieces of a snapshot, concatenated
 */
export function decodeSnapshotData(data: Uint8Array): SnapshotData {
  const { region, data: pairs } = RaftSnapshotData.decode(data);
  assert(region !== undefined, 'the data of a snapshot has no region');
  // Copy the bounds, because the peer keeps its region. Decoded keys are views, which would keep the whole snapshot in
  // memory.
  const { startKey, endKey } = region;
  const own: Region = { ...region, startKey: copyBytes(startKey), endKey: copyBytes(endKey) };
  const entries = pairs.map(({ key, value }) => ({ cf: columnFamilyOf(key), key: decodeColumnFamilyKey(key), value }));
  return { region: own, entries };
}

/** The key range of a region. An empty end key means no end. */
export function rangeOf({ startKey, endKey }: Pick<Region, 'startKey' | 'endKey'>): KeyRange {
  return endKey.length === 0 ? { start: startKey } : { start: startKey, end: endKey };
}
