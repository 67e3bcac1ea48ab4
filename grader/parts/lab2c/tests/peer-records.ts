/** Compares the records and the data of a peer with the expected ones. */
import {
  type DataOnDisk,
  printDatum,
  printRegion,
  readData,
  readRegion,
} from '#grader/parts/scenarios/store/read-disk';
import { compareValues } from '#harness/checkers/compare';
import { check, checkSame } from '#harness/scenario/check';
import type { Property } from '#harness/verdict/property';
import { printBytes } from '#kit/bytes';
import { MemTree } from '#kit/engines/mem-tree';
import { RAFT_COLUMN_FAMILY, regionStateKey } from '#kit/store/layout';
import { decodeRegion } from '#kit/store/records';
import type { StorePeer } from '#kit/store/store-peer';
import type { Region } from '#kit/wire/meta';
import type { Position } from '#grader/parts/lab2a/tests/log-settings';
import { printPosition } from '#grader/parts/lab2a/tests/read-log';
import { isHarmfulLog, isHarmfulRegion } from '#harness/checkers/store/harm';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { contains } from '#kit/store/key-range';
import { rangeOf } from '#kit/store/snapshot-data';
import { equalValues } from '#harness/checkers/difference';
import { printEnds } from '#kit/print-ends';

export interface PeerRecords extends Pick<StorePeer, 'raftState' | 'applyState'> {
  readonly region: Region | undefined;
  /** Only a disk has them. */
  readonly entries?: readonly Position[];
}

export function readRecords(tree: MemTree, regionId: number): Required<PeerRecords> {
  const record = tree.get(RAFT_COLUMN_FAMILY, regionStateKey(regionId));
  return { ...readRegion(tree, regionId), region: record && decodeRegion(record) };
}

/** A part of a peer's records, as messages name it. */
export interface RecordItem {
  readonly name: string;
  read(records: PeerRecords): unknown;
  print(value: unknown): string;
}

function item<Value>(name: string, read: (records: PeerRecords) => Value, print: (value: Value) => string): RecordItem {
  return { name, read, print };
}

export const RECORD_ITEMS: readonly RecordItem[] = [
  item('the entries', ({ entries = [] }) => entries.map(({ index, term }) => ({ index, term })), printPositions),
  item('the applied index', ({ applyState }) => applyState.appliedIndex, String),
  item(
    'the truncated entry',
    ({ applyState }) => ({ index: applyState.truncatedIndex, term: applyState.truncatedTerm }),
    printPosition,
  ),
  item(
    'the last entry in RaftLocalState',
    ({ raftState }) => ({ index: raftState.lastIndex, term: raftState.lastTerm }),
    printPosition,
  ),
  item(
    'term and vote in RaftLocalState',
    ({ raftState: { hardState } }) => [hardState.term, hardState.vote],
    (both) => both.join(' and '),
  ),
  item('the commit index in RaftLocalState', ({ raftState }) => raftState.hardState.commit, String),
  item(
    'the region',
    ({ region }) => region,
    (region) => (region === undefined ? 'none' : printRegion(region)),
  ),
];

const POSITIONS_MAX = 20;

/** `11@2 12@2`, or `none`. A long list is shortened: `11@2 to 1110@3, 1100 entries`. */
export function printPositions(positions: readonly Position[]): string {
  const { length } = positions;
  if (length <= POSITIONS_MAX) return positions.map(printPosition).join(' ') || 'none';
  return `${printPosition(positions[0]!)} to ${printPosition(positions.at(-1)!)}, ${length} entries`;
}

/** @param lead gives the words before the expected value, for the name of an item */
export function checkRecords(
  found: PeerRecords,
  expected: PeerRecords,
  property: Property,
  lead: (item: string) => string,
): void {
  const hasHarmfulRecord = (): boolean =>
    isHarmfulLog(expected, found) || isHarmfulRegion(expected.region!, found.region);
  for (const { name, read, print } of RECORD_ITEMS)
    checkSame(read(found), read(expected), property, {
      print,
      message: (wanted, yours) => `${lead(name)}: ${wanted}. Found: ${yours}.`,
      about: () => ({ unsafe: hasHarmfulRecord() }),
    });
}

/** Checks the records of a peer after an installation, on its disk and in its fields. */
export function checkInstalled(
  tree: MemTree,
  peer: StorePeer,
  installed: { readonly before: PeerRecords; readonly snapshot: Position; readonly region: Region },
  what: string,
): void {
  const {
    before,
    snapshot: { index, term },
    region,
  } = installed;
  // Term and vote stay. The new hard state is persisted later, with the ready that contains the snapshot.
  const old = before.raftState.hardState;
  const hardState = peer.raftState.hardState.commit === index ? { ...old, commit: index } : old;
  const expected = {
    region,
    raftState: { hardState, lastIndex: index, lastTerm: term },
    applyState: { appliedIndex: index, truncatedIndex: index, truncatedTerm: term },
  };
  checkRecords(readRecords(tree, peer.regionId), expected, INSTALLING, (name) => `${what}. On disk, expected ${name}`);
  checkRecords(
    peer,
    expected,
    INSTALLING,
    (name) => `${what}. In the peer's raftState, applyState and region, expected ${name}`,
  );
}

const INSTALLING = 'installing a snapshot';

/**
 * Checks that a disk has exactly these data after an installation.
 * @param region the region of the snapshot. An extra key outside of it is garbage that no reader sees
 */
export function checkData(tree: MemTree, data: readonly DataOnDisk[], what: string, region?: Region): void {
  const expected = MemTree.empty().apply(data.map((datum) => ({ type: 'put', ...datum })));
  const extras = readData(tree).filter(({ cf, key }) => expected.get(cf, key) === undefined);
  const [extra] = extras;
  const servesWrongData = (): boolean =>
    extras.some(({ key }) => region !== undefined && contains(rangeOf(region), key)) ||
    data.some(({ cf, key, value }) => !equalValues(tree.get(cf, key), value));
  check(
    extra === undefined,
    INSTALLING,
    () => `${what}. Expected only the data of the snapshot and of other regions, found ${printDatum(extra!)} as well.`,
    () => ({ comparison: compareValues('nothing', printDatum(extra!), 'data'), unsafe: servesWrongData() }),
  );
  for (const { cf, key, value } of data) {
    const found = tree.get(cf, key);
    check(
      found !== undefined,
      INSTALLING,
      () =>
        `${what}. Expected ${printDatum({ cf, key, value })}, which the snapshot or another region has; ` +
        `the store does not have it.`,
      () => ({ comparison: compareValues(printDatum({ cf, key, value }), 'nothing', 'data'), unsafe: true }),
    );
    checkSame(found, value, INSTALLING, {
      print: (bytes) => printBytes(bytes),
      message: (wanted, yours) => `${what}. Expected ${cf}/${printEnds(key)}=${wanted}, found ${yours}.`,
      about: alwaysUnsafe,
    });
  }
}
