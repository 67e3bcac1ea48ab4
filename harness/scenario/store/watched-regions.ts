import type { Profile } from '#cluster/profiles';
import type { ObservedPeer } from '#cluster/store/store-observer';
import type { WriteBatch } from '#kit/engine';
import { messageName } from '#kit/raft/message';
import { hasPeer, peerOnStore, printRegion } from '#kit/store/region';
import { isJoint, isLearner } from '#kit/store/roles';
import type { Proposal } from '#kit/store/store-peer';
import type { Region } from '#kit/wire/meta';
import { MessageType } from '#kit/wire/raft';
import type { RaftMessage } from '#kit/wire/raft-server';
import { actorName } from '#harness/simulation/address';
import { withSubject } from '#harness/verdict/subject';
import type { DurableLog } from '#harness/checkers/raft/durable-log';
import { basisOf, checkPersisted } from '#harness/checkers/raft/invariants/persisted-before-sent';
import type { RaftInvariant } from '#harness/checkers/raft/raft-invariant';
import { LogAfterStart } from '#harness/checkers/store/log-after-start';
import { CommittedRegionMap } from '#harness/checkers/store/region-map';
import { StoreDisk } from '#harness/checkers/store/store-disk';
import type { RegionRecord } from '#harness/checkers/store/store-records';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { SimulatedNode } from '#harness/simulation/simulated-node';

import { WatchedRegion } from './watched-region';

/** The empty log of a peer that has never written to a disk. */
const NO_LOG: DurableLog = {
  hardState: () => ({ term: 0, vote: 0, commit: 0 }),
  lastIndex: 0,
  termAt: () => undefined,
  has: () => false,
};

/** A disk of a store. */
type WatchedDisk = Pick<SimulatedNode<unknown>, 'id' | 'actor' | 'disk'>;

/** Checks all regions of a cluster, and the disks of its stores. Regions appear, move and change during the run. */
export class WatchedRegions {
  readonly map: CommittedRegionMap;
  /** The ids of the regions with which the run begins. */
  private readonly initial: ReadonlySet<number>;
  private readonly watched = new Map<number, WatchedRegion>();
  /** The regions that the current simulation event may have changed. */
  private readonly touched = new Set<WatchedRegion>();
  private readonly disks: ReadonlyMap<number, StoreDisk>;
  /** The disks that the current simulation event has changed. */
  private readonly written = new Set<StoreDisk>();
  /** The ids of the peers whose removal is on the disk of their store. */
  private readonly removed = new Set<number>();

  constructor(
    private readonly context: Pick<ScenarioContext, 'simulation' | 'cover'>,
    stores: readonly WatchedDisk[],
    regions: readonly Region[],
    changesRegions: boolean,
    private readonly invariants: readonly RaftInvariant[],
    private readonly profile: Profile,
  ) {
    this.map = new CommittedRegionMap(regions, changesRegions);
    this.initial = new Set(regions.map(({ id }) => id));
    this.disks = new Map(stores.map((store) => [store.id, this.watchDisk(store, regions)]));
    context.simulation.invariant(() => this.check());
  }

  private watchDisk(store: WatchedDisk, regions: readonly Region[]): StoreDisk {
    const disk = new StoreDisk(store.id, store.disk, this.map, regions, (record, before) =>
      this.recordChanged(store, record, before),
    );
    store.disk.onWritten = (batch: WriteBatch) => {
      disk.written(batch);
      this.written.add(disk);
    };
    return disk;
  }

  /**
   * Checks the invariants after an event. The disks come first, because a wrong write can be the cause of a wrong state
   * in memory.
   */
  private check(): void {
    if (this.written.size > 0) {
      for (const disk of this.written) disk.check();
      this.written.clear();
    }
    if (this.touched.size === 0) return;
    for (const region of this.touched) region.check();
    this.touched.clear();
  }

  private regionOf(regionId: number): WatchedRegion {
    let region = this.watched.get(regionId);
    if (region === undefined) {
      const durable = (peerId: number): DurableLog => this.durable(regionId, peerId);
      this.watched.set(
        regionId,
        (region = new WatchedRegion(
          regionId,
          this.map,
          durable,
          this.invariants,
          (peerId) => this.removed.has(peerId),
          this.profile,
        )),
      );
    }
    return region;
  }

  private durable(regionId: number, peerId: number): DurableLog {
    const storeId = this.map.storeOf(peerId);
    return storeId === undefined ? NO_LOG : this.disks.get(storeId)!.log(regionId, peerId);
  }

  changed(peer: ObservedPeer, isAlive: () => boolean): void {
    const region = this.regionOf(peer.regionId);
    region.changed(peer, isAlive);
    this.touched.add(region);
  }

  checkAcknowledged(store: number, peer: ObservedPeer, proposal: Proposal): void {
    // A leader that removes itself may write its tombstone and answer the client in the same event. The check that
    // notices removals runs only after the event, so look for the tombstone here.
    const hasLeft = !hasPeer(peer.region, peer.self.id) && this.disks.get(store)!.hasDurableTombstone(peer.regionId);
    if (hasLeft) this.removed.add(peer.self.id);
    this.regionOf(peer.regionId).checkAcknowledged(store, peer, proposal);
  }

  /**
   * Tells the invariant checks about entries that a leader sends before they are durable. In the production profile, a
   * leader sends entries during the event that creates them, but the checks normally run only after each event.
   */
  sendsEarly(peer: ObservedPeer, { message }: RaftMessage): void {
    if (message?.msgType === MessageType.MsgAppend)
      this.regionOf(peer.regionId).sendsEntries(peer.inspect(), message.entries);
  }

  /** See `WatchedRegion.checkCommitIndex`. */
  checkCommitIndex(peer: ObservedPeer, { message }: RaftMessage): void {
    if (message?.from === peer.self.id) this.regionOf(peer.regionId).checkCommitIndex(peer.inspect(), message);
  }

  /** Checks a message that a peer sends. */
  checkSending(peer: ObservedPeer | undefined, { regionId, fromPeer, message }: RaftMessage): void {
    if (message === undefined) return;
    this.checkRemoved(fromPeer?.id ?? 0, message.msgType);
    if (peer === undefined || peer.self.id !== message.from) return;
    const log = this.durable(regionId, peer.self.id);
    withSubject(
      () => ({ actors: [actorName(peer.self.storeId)], region: regionId, rejects: 'message' }),
      () =>
        checkPersisted(
          message,
          basisOf(message, peer.inspect()),
          this.map.changesRegions ? new LogAfterStart(log) : log,
          (id) => this.regionOf(regionId).actorOf(id),
        ),
    );
  }

  /**
   * Checks that a removed peer sends no messages, with two exceptions. A leader that removed itself sends heartbeats
   * when it stops. A snapshot that was requested before the removal may be sent after it, because reading it from the
   * disk takes time.
   */
  private checkRemoved(peerId: number, type: MessageType): void {
    check(
      !this.removed.has(peerId) || type === MessageType.MsgHeartbeat || type === MessageType.MsgSnapshot,
      'removed peer',
      () =>
        `Peer ${peerId} was removed, and its store has written that. ` +
        `Expected that the store has stopped it (discard), found that it sends a message: ${messageName(type)}.`,
    );
  }

  private recordChanged(
    store: WatchedDisk,
    { region, isTombstone }: RegionRecord,
    before: RegionRecord | undefined,
  ): void {
    if (isTombstone) {
      // The region in a tombstone may no longer list the removed peer, so the previous record comes first.
      const peer = peerOnStore(before?.region ?? region, store.id);
      if (peer !== undefined) this.removed.add(peer.id);
    }
    this.cover(region, isTombstone, before);
    this.context.simulation.note(store.actor, 'region', () => {
      if (isTombstone) return { region: region.id, what: 'removed' };
      const isNew = before === undefined || before.isTombstone;
      return { region: region.id, what: isNew ? 'created' : 'changed', state: printRegion(region) };
    });
  }

  private cover({ id, peers }: Region, isTombstone: boolean, before: RegionRecord | undefined): void {
    if (before?.isTombstone !== false && !isTombstone && !this.initial.has(id))
      this.context.cover('a region was split');
    if (peers.some(isLearner)) this.context.cover('a region had a learner');
    if (isJoint({ peers })) this.context.cover('a region had a joint configuration');
    if (isTombstone && before?.isTombstone === false) this.context.cover('a peer was removed');
    if (!isTombstone && before?.isTombstone === false && peers.length > before.region.peers.length)
      this.context.cover('a peer was added');
  }

  /** Checks a disk that a crash may have changed. @param who names it in messages */
  checkDisk(storeId: number, who: string): void {
    const disk = this.disks.get(storeId)!;
    disk.checkAll(who);
    // A crash may have lost the removal of a peer. Then the peer exists again.
    for (const region of disk.regions()) this.removed.delete(peerOnStore(region, storeId)?.id ?? 0);
  }

  /** The regions with a peer on the disk of a store. */
  regionsOn(storeId: number): readonly Region[] {
    return this.disks.get(storeId)!.regions();
  }
}
