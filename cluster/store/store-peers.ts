import { assert } from '#kit/assert';
import { EMPTY_BYTES } from '#kit/bytes';
import type { Engine, KeyRange } from '#kit/engine';
import { overlaps } from '#kit/store/key-range';
import type { InitialPeer } from '#kit/store/initial-peer';
import { confVerOf, hasPeer, isInitialized, peerOnStore, unknownRegion, withRemoved } from '#kit/store/region';
import { rangeOf } from '#kit/store/snapshot-data';
import type { Region, RegionEpoch } from '#kit/wire/meta';
import { type HardState, MessageType } from '#kit/wire/raft';
import type { RaftMessage } from '#kit/wire/raft-server';

import { type LoadedPeer, withStorage } from './disk/load-peers';
import type { StoredTombstones } from './disk/load-tombstones';
import { Peer, type PeerEnvironment } from './peer';
import type { PeerHost, Tombstone } from './peer-host';
import { RegionIndex } from '#cluster/keys/region-index';
import { RemovedPeers } from './disk/removed-peers';
import { hasStaleMembership, type KnownRegion, routeMessage } from './route-message';

const NO_HARD_STATE: HardState = { term: 0, vote: 0, commit: 0 };
const NO_LOG = {
  applyState: { appliedIndex: 0, truncatedIndex: 0, truncatedTerm: 0 },
  raftState: { hardState: NO_HARD_STATE, lastIndex: 0, lastTerm: 0 },
};

/**
 * The peers of a store, by region id. A peer is created by a split, or by the first message for it. It is removed by a
 * command, or when a message shows that its region has removed it. A removed peer stops at once; `RemovedPeers` keeps
 * its tombstone and deletes its data.
 */
export class StorePeers implements PeerHost {
  private readonly peers = new Map<number, Peer>();
  private readonly index = new RegionIndex();
  private readonly removed = new RemovedPeers();
  /**
   * The peers whose state may have changed since the last `takeReady`, so that their Raft nodes may have pending work.
   */
  private touched = new Set<Peer>();
  /** The peers that have accepted a snapshot which may not be installed yet, with the range of the snapshot. */
  private readonly incoming = new Map<Peer, Region>();

  private readonly environment: PeerEnvironment;

  /** @param environment without `regions`, which is this object */
  constructor(environment: Omit<PeerEnvironment, 'regions'>) {
    this.environment = { ...environment, regions: this };
  }

  /** Creates the peers and tombstones that the store has read from its disk. */
  load(peers: readonly LoadedPeer[], stored: StoredTombstones): void {
    for (const loaded of peers) this.add(new Peer(loaded, this.environment));
    this.removed.load(this.storeId, stored);
  }

  get(regionId: number): Peer | undefined {
    return this.peers.get(regionId);
  }

  /** Whether the peer belongs to the store: it was neither removed nor replaced. */
  has(peer: Peer): boolean {
    return this.peers.get(peer.regionId) === peer;
  }

  /** The number of regions with a peer on this store. */
  get count(): number {
    return this.peers.size;
  }

  all(): IterableIterator<Peer> {
    return this.peers.values();
  }

  /** The regions that have removed their peer on this store. */
  tombstones(): Region[] {
    return [...this.removed.tombstones.values()];
  }

  /** The id of the region that contains `key`; 0 if there is none. */
  regionOf(key: Uint8Array): number {
    return this.index.find(key)?.id ?? 0;
  }

  /** The state of the peer may have changed, and it may have a ready. */
  changed(peer: Peer): void {
    this.touched.add(peer);
    this.environment.observer.changed(peer);
  }

  /** The peers that have a ready, in ascending order of region ids. */
  takeReady(): Peer[] {
    const ready = [...this.touched].filter((peer) => this.has(peer) && peer.raft.hasReady());
    this.touched = new Set();
    return ready.sort((left, right) => left.regionId - right.regionId);
  }

  /** Called after the store's loop has processed the pending Raft work (a `Ready`) of the peer. */
  processed(peer: Peer): void {
    if (peer.inspect().pendingSnapshot === undefined) this.incoming.delete(peer);
    if (this.has(peer)) this.addToIndex(peer);
    this.changed(peer);
  }

  private add(peer: Peer): void {
    this.peers.set(peer.regionId, peer);
    this.removed.hardStates.delete(peer.regionId);
    this.addToIndex(peer);
    this.touched.add(peer);
  }

  private addToIndex({ region }: Peer): void {
    if (!isInitialized(region)) return;
    this.index.set(region);
    this.removed.tombstones.delete(region.id);
  }

  /**
   * Returns the peer that must handle a message, or `undefined` to drop it. Creates that peer, or removes an outdated
   * one, if the message requires it.
   */
  peerFor(message: RaftMessage): Peer | undefined {
    const { regionId } = message;
    const peer = this.peers.get(regionId);
    if (!this.environment.config.changesRegions) return message.toPeer?.id === peer?.self.id ? peer : undefined;
    const known: KnownRegion = { peer, tombstone: this.removed.tombstones.get(regionId) };
    const route = routeMessage(message, known);
    if (typeof route === 'object') {
      if ('removedAt' in route) this.remove(peer!, { regionEpoch: route.removedAt, committed: message.committed });
      else this.answer(message, route.senderRemovedAt, true);
      return undefined;
    }
    const region = peer?.region ?? known.tombstone;
    if (region !== undefined && hasStaleMembership(message, region)) this.answer(message, region.regionEpoch!, false);
    const receiver = route === 'create' ? this.create(message) : route === 'deliver' ? peer : undefined;
    if (receiver === undefined || message.message?.msgType !== MessageType.MsgSnapshot) return receiver;
    return this.isInstallable(message, receiver) ? receiver : undefined;
  }

  /**
   * Whether another region on this store overlaps `range`. Usually that region has not yet applied the split that will
   * give this peer its data.
   */
  isInUse(range: KeyRange, { regionId }: Peer): boolean {
    return this.index.overlapping(range).some(({ id }) => id !== regionId);
  }

  /** Creates an uninitialized peer. It learns its range and its members from a snapshot. */
  private create({ regionId, toPeer, regionEpoch }: RaftMessage): Peer | undefined {
    if (this.removed.hasDataOf(regionId)) return undefined;
    const raftState = { ...NO_LOG.raftState, hardState: { ...this.hardStateOf(regionId) } };
    // Each peer gets its own states, because a solution may change them in place.
    const applyState = { ...NO_LOG.applyState };
    const persisted = { region: unknownRegion(regionId, regionEpoch!), raftState, applyState };
    const peer = new Peer({ ...withStorage(persisted, []), self: toPeer }, this.environment);
    this.add(peer);
    return peer;
  }

  /**
   * Replies with the last entry that this store knows to be committed. `isTombstone` tells the sender that it was
   * removed.
   */
  private answer({ regionId, fromPeer, toPeer }: RaftMessage, regionEpoch: RegionEpoch, isTombstone: boolean): void {
    const committed = this.peers.get(regionId)?.lastApplied() ?? this.removed.tombstones.get(regionId)?.committed;
    if (committed === undefined && !isTombstone) return;
    const answer = { regionId, fromPeer: toPeer, toPeer: fromPeer, regionEpoch, isTombstone, message: undefined };
    this.environment.transport.send({
      ...answer,
      startKey: EMPTY_BYTES,
      endKey: EMPTY_BYTES,
      ...(committed && { committed }),
    });
  }

  /**
   * Whether a snapshot may be passed to Raft. This peer must be a member in the snapshot. Its keys must not overlap
   * another region, another incoming snapshot, or removed data that is not deleted yet. Otherwise the snapshot is
   * dropped, and the leader sends it again.
   */
  private isInstallable({ message, startKey, endKey }: RaftMessage, peer: Peer): boolean {
    if (!message?.snapshot?.metadata?.confState?.nodes.includes(peer.self.id)) return false;
    const incoming = { ...unknownRegion(peer.regionId, { confVer: 0, version: 0 }), startKey, endKey };
    const range = rangeOf(incoming);
    if (this.isInUse(range, peer) || this.removed.hasDataIn(range)) return false;
    for (const [other, region] of this.incoming) if (other !== peer && overlaps(rangeOf(region), range)) return false;
    this.incoming.set(peer, incoming);
    return true;
  }

  hardStateOf(regionId: number): HardState {
    return this.peers.get(regionId)?.raftState.hardState ?? this.removed.hardStates.get(regionId) ?? NO_HARD_STATE;
  }

  /**
   * The tombstone that shows that this store's peer of `region` was removed, if any. A running peer with a higher id
   * proves the removal too, even without a stored tombstone.
   */
  tombstoneOf(region: Region): Region | undefined {
    const own = peerOnStore(region, this.storeId)!;
    const known = this.removed.tombstones.get(region.id);
    if (known !== undefined && own.id <= peerOnStore(known, this.storeId)!.id) return known;
    const peer = this.peers.get(region.id);
    if (peer === undefined || peer.self.id <= own.id) return undefined;
    return { ...region, regionEpoch: { version: 0, ...peer.region.regionEpoch, confVer: confVerOf(peer.region) - 1 } };
  }

  startPeer(initial: InitialPeer, campaigns: boolean): void {
    const { region } = initial;
    const tombstone = this.tombstoneOf(region);
    // The new peer was removed from its region while the split that creates it was being written. Its records and keys
    // are on the disk now, and must be deleted.
    if (tombstone !== undefined)
      return this.discard({
        ...region,
        regionEpoch: tombstone.regionEpoch,
        peers: [peerOnStore(region, this.storeId)!],
      });
    const placeholder = this.peers.get(region.id);
    assert(
      placeholder === undefined || !isInitialized(placeholder.region),
      `region ${region.id} exists before the split that creates it`,
    );
    if (placeholder !== undefined) this.incoming.delete(placeholder);
    const peer = new Peer(withStorage(initial, []), this.environment);
    this.add(peer);
    // A message has created the placeholder, so another peer campaigns or leads. A second election would depose it.
    if (campaigns && placeholder === undefined) peer.raft.campaign();
    this.changed(peer);
  }

  discard(tombstone: Tombstone): void {
    const peer = this.peers.get(tombstone.id);
    const removed = peerOnStore(tombstone, this.storeId)!;
    const isRemovedAlready =
      peer === undefined && confVerOf(this.removed.tombstones.get(tombstone.id) ?? {}) > confVerOf(tombstone);
    if (isRemovedAlready) return;
    const isNewer = peer !== undefined && confVerOf(peer.region) > confVerOf(tombstone);
    const isKept = isNewer || (peer === undefined && this.removed.hardStates.has(tombstone.id));
    if (peer !== undefined && !isNewer) this.stop(peer);
    this.removed.add({
      tombstone,
      removed,
      range: rangeOf(tombstone),
      log: isKept ? 'keep' : { hardState: undefined },
    });
  }

  /**
   * Handles the scheduler's copy of the region of a peer that has no leader. Does nothing unless the copy has a newer
   * membership. If the copy lacks the peer, the peer was removed, but it is stopped only when no member contacts it any
   * more: members that do not know of the removal may still need its vote. A peer that is not stopped contacts the
   * members that the copy lists.
   */
  compareWithScheduler(peer: Peer, region: Region): void {
    if (!this.has(peer) || confVerOf(region) <= confVerOf(peer.region)) return;
    const isAlone = peer.ticksWithoutMessage >= this.environment.config.leaderlessTicks - 1;
    if (isAlone && !hasPeer(region, peer.self.id))
      return this.remove(peer, { regionEpoch: region.regionEpoch, peers: region.peers });
    for (const member of region.peers) if (member.id !== peer.self.id) peer.outbox.ask(member);
  }

  /**
   * Removes a peer that was removed from its region but never applied that change. Its term and vote stay on disk,
   * because a newer peer of the region on this store may have cast that vote. A running round of the store's loop can
   * still change the peer's region, so the range and the hard state are passed as getters, which are read after that
   * round.
   */
  private remove(peer: Peer, { peers = [], regionEpoch, committed }: Partial<Tombstone>): void {
    const removed = peer.self;
    const tombstone: Tombstone = { ...withRemoved({ ...peer.region, regionEpoch, peers }, removed), committed };
    this.stop(peer);
    this.removed.add({
      tombstone,
      removed,
      get range() {
        return rangeOf(peer.region);
      },
      get log() {
        return { hardState: { ...peer.raftState.hardState, commit: 0 } };
      },
    });
  }

  private stop(peer: Peer): void {
    this.peers.delete(peer.regionId);
    this.incoming.delete(peer);
    this.environment.observer.removed?.(peer);
    peer.stop();
  }

  private get storeId(): number {
    return this.environment.config.storeId;
  }

  /** Whether a peer has changed since the last `takeReady`, or was removed. */
  get mayHaveWork(): boolean {
    return this.touched.size > 0 || this.hasRemovals;
  }

  get hasRemovals(): boolean {
    return this.removed.hasData;
  }

  /** Deletes the data of removed peers. Call it only between two rounds of the store's loop (`StoreLoop`). */
  finishRemovals(engine: Engine): Promise<void> {
    return this.removed.deleteData(engine, (regionId) => this.index.delete(regionId));
  }
}
