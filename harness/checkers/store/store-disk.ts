import { equalBytes } from '#kit/bytes';
import type { WriteBatch } from '#kit/engine';
import { MemTree } from '#kit/engines/mem-tree';
import { initialLog } from '#kit/store/initial-peer';
import { RAFT_COLUMN_FAMILY, regionStateKey } from '#kit/store/layout';
import { peerOnStore } from '#kit/store/region';
import { rangeOf } from '#kit/store/snapshot-data';
import type { Region } from '#kit/wire/meta';
import { actorName } from '#harness/simulation/address';
import { withSubject } from '#harness/verdict/subject';
import type { DurableLog } from '#harness/checkers/raft/durable-log';
import { check } from '#harness/checkers/check';
import type { SimulatedDisk } from '#harness/simulation/disk/disk';

import { divideBatch, isHosted, type RegionStep } from './batch-steps';
import { DataCheck } from './check-data';
import { RecordCheck } from './check-records';
import { regionRecordOf } from './decoded';
import { ExpectedStates } from './expected-states';
import { checkLogAfterBatch, checkLogOnDisk } from './log-on-disk';
import { PeerLog } from './peer-log';
import type { CommittedRegionMap } from './region-map';
import { type RegionRecord, StoreRecords } from './store-records';

const NONE: ReadonlySet<number> = new Set();
const INITIAL_TERM = initialLog().raftState.hardState.term;

/**
 * Checks that a store's disk agrees with the committed entries. For each region, the data and the record must match the
 * applied index, and the log must match the region's states. The disk must have no other data. Checking a batch costs
 * time in proportion to its size, not to the number of regions.
 */
export class StoreDisk {
  private readonly expected: ExpectedStates;
  private readonly records: StoreRecords;
  private readonly dataCheck: DataCheck;
  private readonly recordCheck: RecordCheck;
  private readonly unchecked: { readonly batch: WriteBatch; readonly tree: MemTree }[] = [];
  /** The ids of the removed peers whose term and vote the store has dropped, and was allowed to. */
  private readonly droppedHardStates = new Set<number>();
  /** The data after the last batch that was checked. */
  private tree = MemTree.empty();

  /**
   * @param regions the regions of the cluster at its start
   * @param changed called with the record of a region that has changed
   */
  constructor(
    private readonly storeId: number,
    private readonly disk: SimulatedDisk,
    private readonly map: CommittedRegionMap,
    regions: readonly Region[],
    private readonly changed: (record: RegionRecord, before: RegionRecord | undefined) => void,
  ) {
    this.records = new StoreRecords(map.changesRegions ? [] : regions);
    this.expected = new ExpectedStates(disk, map);
    this.dataCheck = new DataCheck(this.expected, this.records);
    this.recordCheck = new RecordCheck(storeId, this.expected, this.records);
  }

  /** The durable log of a peer on the store. */
  log(regionId: number, peerId: number): DurableLog {
    const log = this.expected.log(regionId);
    return this.map.changesRegions
      ? new PeerLog(
          log,
          () => this.isDurable(regionId, peerId),
          () => this.droppedHardStates.has(this.peerIdIn(this.durableRecord(regionId))),
          () => this.recordCheck.splitOf(regionId),
        )
      : log;
  }

  /**
   * Whether the region's durable log belongs to this peer, and not to an earlier peer on the same store. The region's
   * durable record names the owner, and so does a tombstone: a store may write one together with the entries that the
   * peer then acknowledges. For a peer without a record, the log counts as its own only if it is empty, because a new
   * peer has no entries until it has a record.
   */
  private isDurable(regionId: number, peerId: number): boolean {
    const record = this.durableRecord(regionId);
    if (record?.region.peers.some(({ id }) => id === peerId)) return true;
    return (record === undefined || record.isTombstone) && this.expected.log(regionId).lastIndex === 0;
  }

  /**
   * Records whether the batch that deletes a peer's log also drops its term and vote. That batch is not synced, so the
   * durable disk can still have them when the next peer of the region starts without them.
   *
   * The store may drop them if the peer has applied its own removal, so that its tombstone came first, or if it never
   * left the initial term. Otherwise they still bind the next peer, which may have cast that vote itself.
   */
  private noteDeletedLog(step: RegionStep): void {
    const { recordBefore } = step;
    const [before, after] = [step.before.raftState, step.after.raftState];
    if (recordBefore === undefined || before.lastIndex === 0 || after.lastIndex > 0) return;
    const { term, vote } = before.hardState;
    const mayDrop = recordBefore.isTombstone || (term === INITIAL_TERM && vote === 0);
    // A crash can undo the deletion, and the store may keep the hard state when it repeats it.
    if (mayDrop && after.hardState.term < term) this.droppedHardStates.add(this.peerIdIn(recordBefore));
    else this.droppedHardStates.delete(this.peerIdIn(recordBefore));
  }

  /** The id of this store's peer in a record; 0 if there is none. */
  private peerIdIn(record: RegionRecord | undefined): number {
    return (record && peerOnStore(record.region, this.storeId)?.id) ?? 0;
  }

  hasDurableTombstone(regionId: number): boolean {
    return this.durableRecord(regionId)?.isTombstone === true;
  }

  private durableRecord(regionId: number): RegionRecord | undefined {
    return regionRecordOf(this.disk.durableTree.shared(RAFT_COLUMN_FAMILY, regionStateKey(regionId)));
  }

  /** The regions whose peers are on the disk now. */
  regions(): readonly Region[] {
    return this.records.regions();
  }

  /**
   * Queues a batch that has taken effect. It is checked later, because the entries that it applied may be committed in
   * the same event.
   */
  written(batch: WriteBatch): void {
    this.unchecked.push({ batch, tree: this.disk.tree });
  }

  /**
   * Checks the batches that were written since the last check.
   * @throws RunFailed
   */
  check(): void {
    for (const { batch, tree } of this.unchecked.splice(0))
      withSubject(
        () => ({ actors: [actorName(this.storeId)], rejects: 'write' }),
        () => this.checkBatch(batch, tree, `store ${this.storeId} wrote a batch`),
      );
  }

  /**
   * Checks the whole disk, which a crash may have changed.
   * @param who names the disk in messages
   * @throws RunFailed
   */
  checkAll(who: string): void {
    this.unchecked.length = 0;
    const { tree } = this.disk;
    this.tree = tree;
    if (this.map.changesRegions) this.records.load(tree);
    for (const { id } of this.records.regions()) this.checkRegion(id, tree, who);
    if (this.map.changesRegions) this.dataCheck.checkOthers({}, tree, who);
  }

  private checkBatch(batch: WriteBatch, tree: MemTree, who: string): void {
    const { logs, data, changedRecords } = divideBatch(batch);
    const recordsBefore = this.records.update(this.map.changesRegions ? changedRecords : NONE, tree);
    const steps: RegionStep[] = [];
    for (const [regionId, entries] of logs) {
      const log = this.expected.log(regionId);
      const record = this.records.get(regionId);
      const recordBefore = recordsBefore.has(regionId) ? recordsBefore.get(regionId) : record;
      steps.push({
        regionId,
        entries,
        before: log.statesOf(this.tree),
        after: log.statesOf(tree),
        recordBefore,
        record,
      });
    }
    this.tree = tree;
    for (const step of steps) this.recordCheck.written(step);
    for (const step of steps) this.noteDeletedLog(step);
    for (const step of steps) this.checkLog(step, tree, who);
    this.dataCheck.checkBatch(steps, data, tree, who);
    if (this.map.changesRegions) for (const step of steps) this.checkRecord(step, tree, who);
  }

  private checkLog({ entries, before, after, regionId }: RegionStep, tree: MemTree, who: string): void {
    const isKnown = this.map.history(regionId) !== undefined;
    check(
      isKnown || this.map.changesRegions,
      'log on disk',
      () =>
        `${who} with a record of region ${regionId}. Expected only records of regions that exist. ` +
        'The keys have the id of the region.',
    );
    if (isKnown)
      checkLogAfterBatch({ entries, before, after, tree, who: this.name(who, regionId) }, this.expected.log(regionId));
  }

  /** Checks the data and the log of a region whose record has changed, or should have changed. */
  private checkRecord(step: RegionStep, tree: MemTree, who: string): void {
    const { regionId, record, recordBefore } = step;
    if (this.map.history(regionId) === undefined) return;
    if (record !== recordBefore && record !== undefined) this.changed(record, recordBefore);
    if (isHosted(record)) this.recordCheck.checkHosted(step, who);
    else if (record !== recordBefore && isHosted(recordBefore))
      this.recordCheck.checkRemoved(recordBefore!.region, who);
    if (isSameRange(record, recordBefore)) return;
    for (const changed of [record, recordBefore])
      if (changed !== undefined) this.dataCheck.checkOthers(rangeOf(changed.region), tree, who);
    if (isHosted(record)) this.checkRegion(regionId, tree, who);
  }

  /** Checks a region as a whole. */
  private checkRegion(regionId: number, tree: MemTree, who: string): void {
    const states = this.expected.statesIn(tree, regionId);
    checkLogOnDisk(tree, regionId, states, this.name(who, regionId));
    const { region: found } = this.records.get(regionId)!;
    this.dataCheck.checkRegion(regionId, rangeOf(found), tree, who);
    if (!this.map.changesRegions) return;
    this.recordCheck.checkSame(
      found,
      this.expected.at(regionId, states, who).region,
      states.applyState.appliedIndex,
      who,
    );
  }

  private name(who: string, regionId: number): string {
    return this.map.changesRegions ? `${who}: region ${regionId}` : who;
  }
}

function isSameRange(one: RegionRecord | undefined, other: RegionRecord | undefined): boolean {
  if (one === other) return true;
  if (one === undefined || other === undefined || one.isTombstone !== other.isTombstone) return false;
  return equalBytes(one.region.startKey, other.region.startKey) && equalBytes(one.region.endKey, other.region.endKey);
}
