import { equalBytes } from '#kit/bytes';
import { MemTree } from '#kit/engines/mem-tree';
import type { LogState } from '#kit/raft/state';
import { initialLog } from '#kit/store/initial-peer';
import { RegionIndex } from '#cluster/keys/region-index';
import { rangeOf } from '#kit/store/snapshot-data';
import type { Peer, Region } from '#kit/wire/meta';
import { check } from '#harness/checkers/check';
import { printEnds } from '#kit/print-ends';

import type { RegionChange } from './region-change';
import { RegionHistory, type RegionObserver, only } from './region-history';

/** The index of the entry with which the log of a region starts, if regions can change. */
const FIRST_INDEX = initialLog().applyState.appliedIndex;

/**
 * All regions of a cluster, as computed from their committed log entries. Together, the newest states of the regions
 * cover every key exactly once, because only splits change ranges.
 */
export class CommittedRegionMap {
  private readonly histories = new Map<number, RegionHistory>();
  private readonly newest = new RegionIndex();
  /** The store of each peer that a region has or had, keyed by the id of the peer. */
  private readonly stores = new Map<number, number>();

  /** @param changesRegions false if entries change only data, and never the regions */
  constructor(
    regions: readonly Region[],
    readonly changesRegions: boolean,
  ) {
    const first = changesRegions ? FIRST_INDEX : 0;
    for (const region of regions) this.add(region, first, MemTree.empty());
  }

  private add(region: Region, first: number, data: MemTree): void {
    const observer: RegionObserver = {
      changed: (change, index) => this.change(region.id, change, index),
      reverted: (earlier, created) => this.revert(earlier, created),
    };
    this.histories.set(
      region.id,
      new RegionHistory(first, { region, data }, this.changesRegions ? observer : undefined),
    );
    this.newest.set(region);
    this.know(region.peers);
  }

  private know(peers: readonly Peer[]): void {
    for (const { id, storeId } of peers) this.stores.set(id, storeId);
  }

  history(regionId: number): RegionHistory | undefined {
    return this.histories.get(regionId);
  }

  /** The newest state of each region, in ascending order of their keys. */
  regions(): Region[] {
    return this.newest.overlapping({});
  }

  /** The newest state of the region whose range contains the key. */
  find(key: Uint8Array): Region {
    return this.newest.find(key)!;
  }

  /** The store of a peer; `undefined` if no region ever had it. */
  storeOf(peerId: number): number | undefined {
    return this.stores.get(peerId);
  }

  /** Adds the entries that a node has committed. */
  committed(regionId: number, log: LogState): void {
    this.histories.get(regionId)?.committed(log);
  }

  private change(regionId: number, { region, created, data }: RegionChange, index: number): void {
    const what = `Entry ${index} of region ${regionId} is committed, with a command`;
    if (created !== undefined) {
      this.checkSplit(region, created, what);
      this.newest.set(region);
      this.add(created, FIRST_INDEX, only(data, rangeOf(created)));
    } else {
      checkPeers(region, what);
      this.newest.set(region);
      this.know(region.peers);
    }
  }

  private revert(region: Region, created: readonly Region[]): void {
    for (const { id } of created) {
      this.histories.delete(id);
      this.newest.delete(id);
    }
    this.newest.set(region);
  }

  private checkSplit(left: Region, right: Region, what: string): void {
    check(
      !equalBytes(left.startKey, left.endKey),
      'splitting',
      () =>
        `${what} that splits it at its start key, ${printEnds(left.startKey)}. ` +
        'Expected this split to be refused before it is proposed: the left half has no keys.',
    );
    check(
      right.peers.every(({ id }) => id !== 0),
      'splitting',
      () =>
        `${what} that splits it. Expected an id for each of the ${right.peers.length} new peers, found ` +
        `${right.peers.filter(({ id }) => id !== 0).length}: this split must be refused before it is proposed.`,
    );
    check(
      !this.histories.has(right.id),
      'splitting',
      () => `${what} that creates region ${right.id}. Expected a new region, found that this region exists.`,
    );
  }
}

function checkPeers({ peers }: Region, what: string): void {
  const counts = new Map<number, number>();
  for (const { storeId } of peers) counts.set(storeId, (counts.get(storeId) ?? 0) + 1);
  const double = [...counts].find(([, count]) => count > 1);
  check(
    double === undefined,
    'one peer per store',
    () =>
      `${what} that adds a peer. Expected at most one peer of a region on each store, found ${double?.[1]} on ` +
      `store ${double?.[0]}.`,
  );
  check(
    peers.length > 0,
    'one peer per store',
    () => `${what} that removes its last peer. Expected this change to be refused.`,
  );
}
