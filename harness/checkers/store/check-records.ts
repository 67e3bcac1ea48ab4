import { confVerOf, printRegion, versionOf } from '#kit/store/region';
import { PeerRole, type Region } from '#kit/wire/meta';
import { compareValues } from '#harness/checkers/compare';
import { check } from '#harness/checkers/check';
import { equalValues, printBoth } from '#harness/checkers/difference';
import type { CreatingSplit } from '#harness/checkers/raft/durable-log';
import { breaksCourseRule } from '#harness/verdict/course-rules';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { isHarmfulRegion, keepsRightHalf } from '#harness/checkers/store/harm';

import type { RegionStep } from './batch-steps';
import type { ExpectedStates } from './expected-states';
import type { StoreRecords } from './store-records';

/** Checks that each region's record on a store's disk matches the region's state at its applied index. */
export class RecordCheck {
  /** Caches the last successful comparison per region id: the record on disk, and the expected region. */
  private readonly verified = new Map<number, { readonly found: Region; readonly region: Region }>();
  /**
   * For each region that a split has created on this store, that split. It is kept until the region's peer
   * first writes to the disk. Keyed by region id.
   */
  private readonly splits = new Map<number, CreatingSplit>();
  /** The term of each region on the disk, before the last batch that wrote to the region. */
  private readonly termsBefore = new Map<number, number>();

  constructor(
    private readonly storeId: number,
    private readonly expected: ExpectedStates,
    private readonly records: StoreRecords,
  ) {}

  /** The split that created the region. `undefined` once the region's peer has written to the disk. */
  splitOf(regionId: number): CreatingSplit | undefined {
    return this.splits.get(regionId);
  }

  /** Records that the peer of a region has written to the disk. */
  written({ regionId, before }: RegionStep): void {
    this.termsBefore.set(regionId, before.raftState.hardState.term);
    this.splits.delete(regionId);
  }

  /**
   * Checks the record of a region that has a peer on the store.
   * @throws RunFailed
   */
  checkHosted({ regionId, record, before, after }: RegionStep, who: string): void {
    const { region } = this.expected.at(regionId, after, who);
    const { region: found } = record!;
    const verified = this.verified.get(regionId);
    if (verified?.found === found && verified.region === region) return;
    this.verified.set(regionId, { found, region });
    const isMember = region.peers.some(({ storeId }) => storeId === this.storeId);
    const index = after.applyState.appliedIndex;
    check(
      isMember,
      'removed peer',
      () =>
        `${who}: ${this.expected.indexName(regionId)} is ${index}. Expected a tombstone in place of region ` +
        `${regionId}, because its peer on this store is removed by then; found the region ${printRegion(found)}.`,
      () => ({ unsafe: this.knowsPeersOf(regionId) }),
    );
    this.checkSame(found, region, index, who);
    const first = before.applyState.appliedIndex;
    // If the store installed a snapshot instead of applying the split entries, it does not create the new regions, so
    // there is nothing to check.
    if (after.applyState.truncatedIndex > first) return;
    const history = this.expected.map.history(regionId)!;
    for (let i = first + 1; i <= index; i++) this.checkCreated(history.at(i)?.created, { regionId, index: i }, who);
  }

  /** Checks that a store that has applied a split also has the new right half. */
  private checkCreated(
    created: Region | undefined,
    { regionId, index }: { regionId: number; index: number },
    who: string,
  ): void {
    if (created === undefined) return;
    this.splits.set(created.id, {
      description: `the split in entry ${index} of region ${regionId}`,
      termBefore: this.termsBefore.get(created.id) ?? 0,
    });
    check(
      this.records.get(created.id) !== undefined,
      'splitting',
      () =>
        `${who}: it applies entry ${index}, a split that creates region ${created.id}. ` +
        `Expected a record of region ${created.id} in the same batch, found none.`,
      alwaysUnsafe,
    );
  }

  /**
   * Checks that the store was allowed to remove its peer.
   * @param region the region as the store had it
   * @throws RunFailed
   */
  checkRemoved(region: Region, who: string): void {
    const { peers } = this.expected.map.history(region.id)!.newest.region;
    const own = region.peers.find(({ storeId }) => storeId === this.storeId)!;
    check(
      !peers.some(({ id }) => id === own.id),
      'removed peer',
      () =>
        `${who}: it removes its peer ${own.id} of region ${region.id}. ` +
        'Expected a peer that a committed command has removed, found that the region still has it.',
      () => ({ unsafe: this.knowsPeersOf(region.id) }),
    );
  }

  /** @throws RunFailed if the region on the disk differs from the expected one */
  checkSame(found: Region, expected: Region, appliedIndex: number, who: string): void {
    const [wanted, actual] = [withDefaults(expected), withDefaults(found)];
    const print = (): [string, string] => printBoth(wanted, actual, printRegion);
    check(
      equalValues(wanted, actual),
      'regions on disk',
      () =>
        `${who}: ${this.expected.indexName(found.id)} is ${appliedIndex}. ` +
        `Expected region ${found.id} with ${print().join('; found ')}.`,
      () => ({
        region: found.id,
        // If the right half keeps the id, the new region has the left half, and its record can come first in the batch.
        unsafe: this.knowsPeersOf(found.id) && isHarmfulRegion(expected, found) && !keepsRightHalf(found, expected),
        comparison: compareValues(...print(), `region ${found.id}`),
        ...(equalValues(wanted, { ...actual, peers: [...actual.peers].sort((left, right) => left.id - right.id) }) &&
          breaksCourseRule('sortedPeers')),
      }),
    );
  }

  /** Whether every safe store has the expected peers. Otherwise a difference proves no harm. */
  private knowsPeersOf(regionId: number): boolean {
    return this.expected.map.history(regionId)?.mayHaveOtherPeers() !== true;
  }
}

/** Fills in the optional fields, so that two regions with the same meaning are equal. */
function withDefaults(region: Region): Region {
  const { id, startKey, endKey } = region;
  const peers = region.peers.map(({ id, storeId, role = PeerRole.Voter }) => ({ id, storeId, role }));
  return { id, startKey, endKey, regionEpoch: { confVer: confVerOf(region), version: versionOf(region) }, peers };
}
