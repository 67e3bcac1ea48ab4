/** The records that the tests of splits expect. */
import { printRecords, readRegion } from '#grader/parts/scenarios/store/read-disk';
import { compareValues } from '#harness/checkers/compare';
import { equalValues } from '#harness/checkers/difference';
import { check } from '#harness/scenario/check';
import type { Property } from '#harness/verdict/property';
import { MemTree } from '#kit/engines/mem-tree';
import { type InitialPeer, initialLog, putInitialPeer } from '#kit/store/initial-peer';
import { unknownRegion } from '#kit/store/region';
import type { Peer, Region } from '#kit/wire/meta';
import type { HardState } from '#kit/wire/raft';
import type { SplitRequest } from '#kit/wire/raft-command';
import { isHarmfulLog } from '#harness/checkers/store/harm';

import { expectHosted, regionRecord } from './expectations';
import { copyRegion } from './regions';

/** The term and the commit index of `initialLog`, with which the right half starts. */
export const INITIAL = { term: 5, commit: 5 };

/** The halves of a region. New peers are in the order of the old ones. */
export function halvesOf(region: Region, request: SplitRequest): readonly [Region, Region] {
  const { splitKey, newRegionId, newPeerIds } = request;
  const { confVer, version } = region.regionEpoch!;
  const regionEpoch = { confVer, version: version + 1 };
  const peers = region.peers.map(({ storeId }, i): Peer => ({ id: newPeerIds[i]!, storeId }));
  const left = { ...copyRegion(region), endKey: splitKey, regionEpoch };
  return [left, { id: newRegionId, startKey: splitKey, endKey: region.endKey, regionEpoch, peers }];
}

/** Checks that a new region has the log that `initialLog` describes, with this term and vote. */
export function expectInitialLog(
  tree: MemTree,
  regionId: number,
  { term, vote }: Pick<HardState, 'term' | 'vote'>,
  property: Property,
  what: string,
): void {
  const initial = initialLog();
  const hardState = { ...initial.raftState.hardState, term, vote };
  const region = unknownRegion(regionId, { version: 0, confVer: 0 });
  const expected = MemTree.empty().apply(
    putInitialPeer({ ...initial, region, raftState: { ...initial.raftState, hardState } }),
  );
  expectLog(
    tree,
    expected,
    regionId,
    property,
    (name, wanted, found) => `${what}. Region ${regionId}, ${name}: expected ${wanted}, found ${found}.`,
  );
}

/** Checks that a new peer is started with the same state as is on disk. */
export function expectStarted(started: InitialPeer, disk: MemTree, property: Property, what: string): void {
  const { region } = started;
  expectLog(
    MemTree.empty().apply(putInitialPeer(started)),
    disk,
    region.id,
    property,
    (name, wanted, found) => `${what}. Expected startPeer with ${name} as on disk, ${wanted}; found ${found}.`,
  );
  expectHosted(
    region,
    regionRecord(disk, region.id)!.region,
    property,
    `${what}. The region for startPeer, as on disk`,
  );
  const [wanted, found] = [readRegion(disk, region.id), started].map(({ raftState }) => raftState.hardState.commit);
  check(
    found === wanted,
    property,
    () => `${what}. Expected startPeer with the commit index ${wanted}, as on disk; found ${found}.`,
  );
}

function expectLog(
  tree: MemTree,
  expected: MemTree,
  regionId: number,
  property: Property,
  message: (name: string, wanted: string, found: string) => string,
): void {
  const [wanted, found] = [logOf(expected, regionId), logOf(tree, regionId)];
  for (const name of Object.keys(wanted)) {
    const print = (disk: MemTree): string => printRecords(disk, regionId)[name]!;
    check(
      equalValues(wanted[name], found[name]),
      property,
      () => message(name, print(expected), print(tree)),
      () => ({
        comparison: compareValues(print(expected), print(tree)),
        unsafe: isHarmfulLog(readRegion(expected, regionId), readRegion(tree, regionId)),
      }),
    );
  }
}

/** The state of a region's log, by the names of `printRecords`. */
function logOf(tree: MemTree, regionId: number): Readonly<Record<string, unknown>> {
  const { raftState, applyState, entries } = readRegion(tree, regionId);
  return {
    'the applied index': applyState.appliedIndex,
    'the truncated entry': [applyState.truncatedIndex, applyState.truncatedTerm],
    'the last entry in RaftLocalState': [raftState.lastIndex, raftState.lastTerm],
    'term and vote in RaftLocalState': [raftState.hardState.term, raftState.hardState.vote],
    'the entries': entries,
  };
}

/** A response may have the halves in any order. This puts the left half first. */
export function leftFirst(regions: readonly Region[] | undefined, left: Region): readonly Region[] {
  if (regions === undefined) return [];
  return regions[1]?.id === left.id ? [...regions].reverse() : regions;
}
