/** Reads the records on a disk through the given key layout, and prints them for messages. */
import { countArray } from '#harness/simulation/milestones';
import { printBytes } from '#kit/bytes';
import { COLUMN_FAMILIES, type ColumnFamily, DATA_COLUMN_FAMILIES } from '#kit/column-family';
import type { Engine, IteratorRange, KeyValue, WriteBatch, WriteOperation } from '#kit/engine';
import { MemTree } from '#kit/engines/mem-tree';
import { describeCommand } from '#kit/store/describe-command';
import { RAFT_COLUMN_FAMILY, applyStateKey, entryRange, raftStateKey, regionStateKey } from '#kit/store/layout';
import {
  type DurableApplyState,
  type DurableRaftState,
  decodeApplyState,
  decodeEntry,
  decodeRaftState,
  decodeRegion,
} from '#kit/store/records';
import type { Region } from '#kit/wire/meta';
import { type Entry, EntryType } from '#kit/wire/raft';
import { isHarmfulValue } from '#harness/checkers/store/harm';
import { printEnds } from '#kit/print-ends';

export interface RegionOnDisk {
  readonly raftState: DurableRaftState;
  readonly applyState: DurableApplyState;
  readonly entries: readonly Entry[];
}

export interface DataOnDisk extends KeyValue {
  readonly cf: string;
}

/** The records of a region on a disk, without its data. */
export function readRegion(tree: MemTree, regionId: number): RegionOnDisk {
  const raftState = decodeRaftState(tree.get(RAFT_COLUMN_FAMILY, raftStateKey(regionId)));
  const applyState = decodeApplyState(tree.get(RAFT_COLUMN_FAMILY, applyStateKey(regionId)));
  const entries = readRange(tree, RAFT_COLUMN_FAMILY, entryRange(regionId)).map(({ value }) => decodeEntry(value));
  return { raftState, applyState, entries };
}

/** The data of all clients, one column family after the other. */
export function readData(tree: MemTree): readonly DataOnDisk[] {
  return DATA_COLUMN_FAMILIES.flatMap((cf) => readRange(tree, cf).map((pair) => ({ cf, ...pair })));
}

/** Whether some key has a harmful value: see `isHarmfulValue`. */
export function hasHarmfulData(expected: MemTree, found: MemTree, later: WriteBatch = []): boolean {
  return [found, expected]
    .flatMap(readData)
    .some(({ cf, key }) => isHarmfulValue({ cf, key, value: found.get(cf, key) }, expected.get(cf, key), later));
}

function readRange(tree: MemTree, cf: ColumnFamily, range?: IteratorRange): KeyValue[] {
  const pairs: KeyValue[] = [];
  const cursor = tree.cursor(cf, range);
  for (let pair = cursor.next(); pair !== undefined; pair = cursor.next()) {
    countArray(pair.key);
    countArray(pair.value);
    pairs.push(pair);
  }
  return pairs;
}

/** The current content of an engine. */
export async function readEngine(engine: Engine): Promise<MemTree> {
  const reader = engine.snapshot();
  const puts: WriteOperation[] = [];
  for (const cf of COLUMN_FAMILIES) {
    const iterator = reader.iterator(cf);
    for (let next = await iterator.next(); next !== undefined; next = await iterator.next())
      puts.push({ type: 'put', cf, ...next });
  }
  reader.close();
  return MemTree.empty().apply(puts);
}

/** Formats all data on a disk: `default/"k"="v" lock/"k"="w"`. */
export function printData(tree: MemTree): string {
  return readData(tree).map(printDatum).join(' ') || 'nothing';
}

/** Formats one key and its value: `default/"k"="v"`. */
export function printDatum({ cf, key, value }: DataOnDisk): string {
  return `${cf}/${printEnds(key)}=${printBytes(value)}`;
}

/** Formats the index, term and command of each entry: `3@1 put "3"="of term 1"; 4@2 no-op`. */
export function printCommands(entries: readonly Entry[]): string {
  return (
    entries
      .map(
        ({ index, term, data, entryType }) =>
          `${index}@${term} ${entryType === EntryType.EntryConfChange ? 'conf change, ' : ''}${describeCommand(data)}`,
      )
      .join('; ') || 'no entries'
  );
}

/**
 * Formats the index and term of each entry on disk: `11@2 12@2`, or `none`. A long log is shortened:
 * `11@2 to 1110@3, 1100 entries`.
 */
export function printEntriesOf(tree: MemTree, regionId: number): string {
  const places = readRegion(tree, regionId).entries.map(({ index, term }) => `${index}@${term}`);
  if (places.length > ENTRIES_MAX) return `${places[0]} to ${places.at(-1)}, ${places.length} entries`;
  return places.join(' ') || 'none';
}

const ENTRIES_MAX = 20;

/**
 * Formats each record of a region, keyed by the record's name, so that two disks can be compared and a message can name
 * the difference.
 */
export function printRecords(tree: MemTree, regionId: number): Readonly<Record<string, string>> {
  const { raftState, applyState } = readRegion(tree, regionId);
  const { appliedIndex, truncatedIndex, truncatedTerm } = applyState;
  const { hardState, lastIndex, lastTerm } = raftState;
  const region = tree.get(RAFT_COLUMN_FAMILY, regionStateKey(regionId));
  return {
    'the applied index': String(appliedIndex),
    'the truncated entry': `${truncatedIndex}@${truncatedTerm}`,
    'the last entry in RaftLocalState': `${lastIndex}@${lastTerm}`,
    'term and vote in RaftLocalState': `${hardState.term} and ${hardState.vote}`,
    'the entries': printEntriesOf(tree, regionId),
    'the region': region === undefined ? 'none' : printRegion(decodeRegion(region)),
  };
}

export function printRegion({ id, startKey, endKey, regionEpoch, peers }: Region): string {
  const where = peers.map((peer) => `${peer.id} on store ${peer.storeId}`).join(', ');
  return (
    `${id} from ${printEnds(startKey)} to ${printEnds(endKey)}, confVer ${regionEpoch?.confVer}, version ` +
    `${regionEpoch?.version}, peers ${where || 'none'}`
  );
}
