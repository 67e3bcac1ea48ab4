import { plainRegion } from '#grader/parts/scenarios/describe';
import { type DataOnDisk, printDatum, printRegion, readData } from '#grader/parts/scenarios/store/read-disk';
import type { FakeCallback } from '#grader/parts/scenarios/store/fake-callback';
import { compareValues } from '#harness/checkers/compare';
import { equalValues, printBoth } from '#harness/checkers/difference';
import { check, checkSame } from '#harness/scenario/check';
import type { Property } from '#harness/verdict/property';
import { printBytes } from '#kit/bytes';
import type { WriteBatch } from '#kit/engine';
import type { MemTree } from '#kit/engines/mem-tree';
import { RAFT_COLUMN_FAMILY, parseRecordKey, regionStateKey } from '#kit/store/layout';
import { decodeRegionState } from '#kit/store/records';
import type { Peer, Region } from '#kit/wire/meta';
import { withSubject } from '#harness/verdict/subject';
import { isHarmfulRegion } from '#harness/checkers/store/harm';
import { printEnds } from '#kit/print-ends';
import { quantity } from '#kit/quantity';

import type { FakeRegionPeer } from './fake-region-peer';

/** Checks that two regions are equal, including the order of their peers. */
export function expectRegion(found: Region | undefined, expected: Region, property: Property, what: string): void {
  check(
    found !== undefined,
    property,
    () => `${what}. Expected region ${printRegion(expected)}; found no region.`,
    () => ({ region: expected.id }),
  );
  const differing = FIELDS.filter(({ read }) => !equalValues(read(expected), read(found)));
  checkSame(plainRegion(found), plainRegion(expected), property, {
    print: printRegion,
    message: (wanted, yours) =>
      `${what}. Expected region ${wanted}; found ${yours}. ` +
      `They differ in: ${differing.map(({ name }) => name).join(', ')}.`,
    about: () => ({
      region: expected.id,
      comparison: differing.flatMap(({ name, read }) =>
        compareValues(...printBoth(read(expected), read(found), printField), name),
      ),
    }),
  });
}

/** Like `expectRegion`, for a region that a store serves: in a peer or in a record. A difference can be harm there. */
export function expectHosted(found: Region | undefined, expected: Region, property: Property, what: string): void {
  withSubject(
    () => ({ unsafe: isHarmfulRegion(expected, found) }),
    () => expectRegion(found, expected, property, what),
  );
}

/** Like `expectHosted`, but ignores the order of the peers. */
export function expectHostedInAnyOrder(
  found: Region | undefined,
  expected: Region,
  property: Property,
  what: string,
): void {
  expectHosted(found && sorted(found), sorted(expected), property, what);
}

type Field = number | undefined | Uint8Array | readonly Peer[];

const FIELDS: readonly { readonly name: string; readonly read: (region: Region) => Field }[] = [
  { name: 'id', read: ({ id }) => id },
  { name: 'start key', read: ({ startKey }) => startKey },
  { name: 'end key', read: ({ endKey }) => endKey },
  { name: 'confVer', read: ({ regionEpoch }) => regionEpoch?.confVer },
  { name: 'version', read: ({ regionEpoch }) => regionEpoch?.version },
  { name: 'peers', read: (region) => plainRegion(region).peers },
];

function printField(field: Field): string {
  if (field instanceof Uint8Array) return printBytes(field);
  return typeof field === 'object' ? field.map(({ id, storeId }) => `${id} on ${storeId}`).join() : String(field);
}

/** Like `expectRegion`, but ignores the order of the peers. */
export function expectRegionInAnyOrder(
  found: Region | undefined,
  expected: Region,
  property: Property,
  what: string,
): void {
  expectRegion(found && sorted(found), sorted(expected), property, what);
}

function sorted(region: Region): Region {
  return { ...region, peers: [...region.peers].sort((left, right) => left.id - right.id) };
}

export interface RegionRecord {
  readonly region: Region;
  readonly isTombstone: boolean;
}

/** The record of a region in `tree`. */
export function regionRecord(tree: MemTree, regionId: number): RegionRecord | undefined {
  const bytes = tree.get(RAFT_COLUMN_FAMILY, regionStateKey(regionId));
  return bytes && decodeRegionState(bytes);
}

/** @returns the region of the record */
export function expectRecord(
  tree: MemTree,
  regionId: number,
  kind: 'normal' | 'tombstone',
  property: Property,
  what: string,
): Region {
  const record = regionRecord(tree, regionId);
  const found = record === undefined ? 'none' : record.isTombstone ? 'a tombstone' : 'the region itself';
  const expected = kind === 'tombstone' ? 'a tombstone' : 'the region itself';
  // A missing tombstone is not harm by itself, because the store may have an earlier one.
  const losesOrRevivesPeer = kind === 'normal' || record !== undefined;
  check(
    record?.isTombstone === (kind === 'tombstone'),
    property,
    () => `${what}: expected ${expected} as the record of region ${regionId}, found ${found}.`,
    () => ({ region: regionId, comparison: compareValues(expected, found, 'record'), unsafe: losesOrRevivesPeer }),
  );
  return record.region;
}

/** Checks that `tree` has exactly this client data. */
export function expectData(tree: MemTree, expected: readonly DataOnDisk[], property: Property, what: string): void {
  checkSame(readData(tree), expected, property, {
    print: (data) => data.map(printDatum).join(' ') || 'nothing',
    message: (wanted, found) => `${what}. Expected the data ${wanted}, found ${found}.`,
  });
}

/** The three records of a new peer, for `expectRecords`. */
export function recordsOfPeer(regionId: number): readonly string[] {
  return ['apply state', 'raft state', 'region'].map((kind) => `${kind} of region ${regionId}`);
}

/**
 * Checks that the batch writes exactly these records (such as `region of region 7`), in any order, and no client data.
 * It may also delete other records of the same regions.
 */
export function expectRecords(batch: WriteBatch, expected: readonly string[], property: Property, what: string): void {
  const regionIds = new Set(expected.map((name) => name.split(' ').at(-1)));
  const names = batch.flatMap(({ type, cf, key }) => {
    const record = cf === RAFT_COLUMN_FAMILY ? parseRecordKey(key) : undefined;
    if (record === undefined) return [`${type} of ${cf}/${printEnds(key)}`];
    return type === 'delete' && regionIds.has(`${record.regionId}`)
      ? []
      : [`${record.kind} of region ${record.regionId}`];
  });
  const [found, wanted] = [names, expected].map((list) => [...new Set(list)].sort().join(', '));
  check(
    found === wanted,
    property,
    () => `${what}. Expected these records in the batch: ${wanted || 'none'}; found ${found || 'none'}.`,
    () => ({ comparison: compareValues(wanted, found, 'records') }),
  );
}

/**
 * Checks that a command was rejected or answered without proposing an entry.
 * @param waiting the number of earlier commands, each of which has an entry and a proposal
 */
export function expectNothingProposed(peer: FakeRegionPeer, waiting: number, property: Property, what: string): void {
  const [entries, proposals] = [peer.raft.entries.length - waiting, peer.proposals.length - waiting];
  const appliesRefusedCommand = entries > 0;
  check(
    entries === 0 && proposals === 0,
    property,
    () =>
      `${what}. Expected no new entry and no proposal, ` +
      `found ${quantity(entries, 'new entry', 'new entries')} and ${quantity(proposals, 'proposal')}.`,
    () => ({ unsafe: appliesRefusedCommand }),
  );
}

/** Checks that the only proposal is that of the first entry. @param what ends with "was proposed" */
export function expectProposal({ proposals, raft }: FakeRegionPeer, property: Property, what: string): void {
  const places = proposals.map(({ index, term }) => ({ index, term }));
  checkSame(places, [{ index: raft.status().applied + 1, term: raft.term }], property, {
    print: (list) => list.map(({ index, term }) => `${index}@${term}`).join(', ') || 'none',
    message: (wanted, found) =>
      `${what} as entry ${wanted}. Expected one proposal ${wanted} in \`proposals\`, found ${found}.`,
  });
}

export function expectHostCalls(
  peer: FakeRegionPeer,
  expected: { readonly started?: readonly number[]; readonly discarded?: readonly number[] },
  property: Property,
  what: string,
): void {
  const { started = [], discarded = [] } = expected;
  const calls = { started: peer.started.map(({ region }) => region.id), discarded: peer.discarded.map(({ id }) => id) };
  checkSame<Required<typeof expected>>(calls, { started, discarded }, property, {
    print: (ids) =>
      `startPeer for ${ids.started.join(', ') || 'no region'} ` +
      `and discard for ${ids.discarded.join(', ') || 'no region'}`,
    message: (wanted, found) => `${what}. Expected calls of ${wanted}; found ${found}.`,
  });
}

/** Expects the error for a sender with a different epoch. It must contain the current region. */
export function expectOutdated(callback: FakeCallback, current: Region, property: Property, why: string): void {
  callback.expectError('epochNotMatch', why);
  const regions = callback.last?.response.header?.error?.epochNotMatch?.currentRegions ?? [];
  check(
    regions.length === 1,
    property,
    () => `${callback.what}: expected EpochNotMatch with one current region, found ${regions.length}.`,
  );
  expectRegionInAnyOrder(
    regions[0],
    current,
    property,
    `${callback.what} was answered with EpochNotMatch. Its current region`,
  );
}
