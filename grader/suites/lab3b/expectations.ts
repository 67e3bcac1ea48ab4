import { printRegion } from '#grader/scenarios/store/read-disk';
import type { FakeCallback } from '#grader/scenarios/store/fake-callback';
import { compareValues } from '#harness/checkers/compare';
import { check, checkEqual } from '#harness/scenario/check';
import type { Property } from '#harness/verdict/property';
import { printBytes } from '#kit/bytes';
import type { WriteBatch } from '#kit/engine';
import type { MemTree } from '#kit/engines/mem-tree';
import { RAFT_COLUMN_FAMILY, parseRecordKey, regionStateKey } from '#kit/store/layout';
import { decodeRegionState } from '#kit/store/records';
import type { Region } from '#kit/wire/meta';

import type { FakeRegionPeer } from './fake-region-peer';

/** Checks that two regions are equal, including the order of their peers. */
export function expectRegion(found: Region | undefined, expected: Region, property: Property, what: string): void {
  const [foundText, expectedText] = [
    found === undefined ? 'that the field with the region is missing' : printRegion(found),
    printRegion(expected),
  ];
  const difference = found === undefined ? '' : ` They differ in: ${differingFields(found, expected).join(', ')}.`;
  check(
    foundText === expectedText,
    property,
    () => `${what}. Expected region ${expectedText}; found ${foundText}.${difference}`,
    () => ({
      region: expected.id,
      comparison:
        found &&
        differingFields(found, expected).flatMap((field) =>
          compareValues(PRINTED_FIELDS[field]!(expected), PRINTED_FIELDS[field]!(found), field),
        ),
    }),
  );
}

const PRINTED_FIELDS: Readonly<Record<string, (region: Region) => string>> = {
  id: ({ id }) => `${id}`,
  'start key': ({ startKey }) => printBytes(startKey),
  'end key': ({ endKey }) => printBytes(endKey),
  confVer: ({ regionEpoch }) => `${regionEpoch?.confVer}`,
  version: ({ regionEpoch }) => `${regionEpoch?.version}`,
  peers: ({ peers }) => peers.map(({ id, storeId }) => `${id} on ${storeId}`).join(),
};

function differingFields(one: Region, other: Region): string[] {
  return Object.keys(PRINTED_FIELDS).filter((field) => PRINTED_FIELDS[field]!(one) !== PRINTED_FIELDS[field]!(other));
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
  check(
    found === expected,
    property,
    () => `${what}: expected ${expected} as the record of region ${regionId}, found ${found}.`,
    () => ({ region: regionId, comparison: compareValues(expected, found, 'record') }),
  );
  return record!.region;
}

export const RIGHT_HALF_RECORDS: readonly string[] = [
  'apply state of region 8',
  'raft state of region 8',
  'region of region 8',
];

/**
 * Checks that the batch writes exactly these records (such as `region of region 7`), in any order, and no client data.
 * It may also delete other records of the same regions.
 */
export function expectRecords(batch: WriteBatch, expected: readonly string[], property: Property, what: string): void {
  const regionIds = new Set(expected.map((name) => name.split(' ').at(-1)));
  const names = batch.flatMap(({ type, cf, key }) => {
    const record = cf === RAFT_COLUMN_FAMILY ? parseRecordKey(key) : undefined;
    if (record === undefined) return [`${type} of ${cf}/${printBytes(key)}`];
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

/** Checks that a command was rejected or answered without proposing an entry. */
export function expectNothingProposed(
  peer: FakeRegionPeer,
  entriesBefore: number,
  property: Property,
  what: string,
): void {
  const [entries, proposals] = [peer.raft.entries.length - entriesBefore, peer.proposals.length];
  check(
    entries === 0 && proposals === 0,
    property,
    () => `${what}. Expected no new entry and no proposal, found ${entries} new entries and ${proposals} proposals.`,
  );
}

export function expectHostCalls(
  peer: FakeRegionPeer,
  expected: { readonly started?: readonly number[]; readonly discarded?: readonly number[] },
  property: Property,
  what: string,
): void {
  const { started = [], discarded = [] } = expected;
  const text = (starts: readonly number[], discards: readonly number[]): string =>
    `startPeer for ${starts.join(', ') || 'no region'} and discard for ${discards.join(', ') || 'no region'}`;
  const found = text(
    peer.started.map(({ region }) => region.id),
    peer.discarded.map(({ id }) => id),
  );
  checkEqual(found, text(started, discarded), property, `${what}. Expected calls of`, '; found');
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
