import { RaftNode } from '#cluster/raft-node';
import { installSnapshot } from '#labs/lab2c/install-snapshot';
import { proposeCommand } from '#labs/lab2b/propose';
import { assert } from '#kit/assert';
import type { Engine, WriteOperation } from '#kit/engine';
import type { RaftConfig } from '#kit/raft/config';
import type { RaftState, RaftStatus } from '#kit/raft/state';
import type { Callback } from '#kit/store/callback';
import { refusal } from '#kit/store/command';
import type { InitialPeer } from '#kit/store/initial-peer';
import type { DurableApplyState, DurableRaftState } from '#kit/store/records';
import { isInitialized, peerOnStore, withRemoved } from '#kit/store/region';
import { isLearner } from '#kit/store/roles';
import type { RegionPeer } from '#kit/store/region-peer';
import type { AppliedAdmin, Proposal } from '#kit/store/store-peer';
import type { Transport } from '#kit/transport';
import type { RegionError } from '#kit/wire/error';
import type { Peer as PeerId, Region } from '#kit/wire/meta';
import { type Entry, type HardState, type Message, MessageType, type Snapshot } from '#kit/wire/raft';
import type { RaftCmdRequest } from '#kit/wire/raft-command';
import type { CommittedEntry, RaftMessage } from '#kit/wire/raft-server';

import {
  AppliedWrites,
  countDeletes,
  countBytes,
  type StoreSubscriptions,
  type WriteSubscription,
} from './applied-writes';
import { type ChangingPeer, JointRaftNode } from '#cluster/raft/joint/change-roles';
import { checkChanging, checkPeer, checkUnchanging } from './check-command';
import { applyAdmin, proposeAdmin } from './admin-commands';
import { fixFields } from '#cluster/raft/fix-fields';
import type { LoadedPeer } from './disk/load-peers';
import { RoleKeeper } from '#cluster/raft/joint/keep-roles';
import { LogCompaction } from './snapshots/log-compaction';
import { Outbox } from './outbox';
import { PendingPeers } from './pending-peers';
import type { PeerHost } from './peer-host';
import type { SnapshotSender } from './snapshots/snapshot-sender';
import type { StoreConfig } from './store-config';
import type { StoreObserver } from './store-observer';
import { WatchedCallback } from './watched-callback';

/** Decides how the events of a peer reach its Raft node, and how its messages reach the network. */
export interface PeerDriver {
  /** Handles a command that the leader has checked. Default: appends it to the log. */
  propose(command: RaftCmdRequest, callback: Callback): void;
  /** Default: passes the envelope's message, if it has one, to the Raft node. */
  receive(envelope: RaftMessage): void;
  /** Default: passes the envelope to the transport. */
  send(envelope: RaftMessage): void;
  /** Default: ticks the Raft node. */
  tick(): void;
  /** The index up to which the peer proposes to compact the log now, if any. Default: `LogCompaction.dueIndex`. */
  compactIndex(lastProposed: number): number | undefined;
  /** Called after the store has processed a ready of the peer. Default: does nothing. */
  processed(): void;
  /** Called when the peer was removed. Default: `Outbox.sendLastHeartbeats`. */
  stop(): void;
}

/** Decides how the peers of a store run Raft. */
export interface PeerPolicy {
  /** Further settings of each Raft node. Default: none. */
  readonly raftConfig: Partial<RaftConfig>;
  /** The engine that lab2c's `installSnapshot` gets. Default: the store's. */
  readonly engine?: Engine;
  /** Chooses the driver of a new peer. Default: the peer keeps the one that it passes. */
  drive(peer: Peer, driver: PeerDriver): PeerDriver;
}

export const DEFAULT_PEER_POLICY: PeerPolicy = { raftConfig: {}, drive: (_, driver) => driver };

/** The dependencies that all peers of a store share. */
export interface PeerEnvironment {
  readonly config: Required<StoreConfig>;
  readonly engine: Engine;
  readonly transport: Transport;
  readonly snapshots: SnapshotSender;
  /** Default: each subscription has its own limit, and does not expire. */
  readonly subscriptions?: StoreSubscriptions;
  readonly random: (bound: number) => number;
  readonly observer: StoreObserver;
  /** Default: `DEFAULT_PEER_POLICY`. */
  readonly policies?: {
    readonly peers: PeerPolicy;
    readonly sizes?: { count(peer: Peer, command: RaftCmdRequest): number };
  };
  /** Only needed if regions can change. */
  readonly regions?: PeerHost;
}

/** The callback of a command that the peer proposes itself. No client waits for the answer. */
const NOBODY: Callback = { answer: () => undefined, outcomeUnknown: () => undefined };

/**
 * One replica of a region on this store. It implements `StorePeer`, the record on which the functions of lab2b, lab2c
 * and lab3b work. Fields that a solution must not reach are private at run time (`#`).
 *
 * A command arrives at `request` and becomes an entry of the Raft node. It takes effect when `StoreLoop` applies the
 * entry.
 */
export class Peer implements RegionPeer, ChangingPeer {
  readonly regionId: number;
  readonly self: PeerId;
  region: Region;
  readonly raft: RaftNode;
  readonly outbox: Outbox;
  raftState: DurableRaftState;
  applyState: DurableApplyState;
  proposals: Proposal[] = [];
  /** The ticks since a message from a leader arrived. 0 for a leader. */
  ticksWithoutLeader = 0;
  /** The ticks since a message from any peer of the region arrived. */
  ticksWithoutMessage = 0;
  /**
   * The bytes of keys and values that were written since the region's size was last measured. `Infinity` if not known.
   */
  bytesWritten = Infinity;
  /** The number of keys that were deleted since the region's size was last measured. */
  keysDeleted = 0;
  /** The size of the region's data in bytes, when it was last measured. */
  approximateSize = 0;
  readonly #environment: PeerEnvironment;
  readonly #compaction: LogCompaction;
  readonly #pending: PendingPeers;
  readonly #roles: RoleKeeper;
  readonly #writes = new AppliedWrites();
  readonly #driver: PeerDriver;

  constructor(loaded: LoadedPeer, environment: PeerEnvironment) {
    const { config, snapshots } = environment;
    const policy = environment.policies?.peers ?? DEFAULT_PEER_POLICY;
    const { electionTicks, storeId } = config;
    const { region, raftState, applyState } = loaded;
    const self = loaded.self ?? peerOnStore(region, storeId);
    assert(
      self !== undefined,
      `the disk of store ${storeId} has the state of region ${region.id}, but the region has no peer on this store`,
    );
    this.#environment = environment;
    this.regionId = region.id;
    this.self = self;
    this.region = region;
    this.raftState = raftState;
    this.applyState = applyState;
    this.raft = makeRaftNode(self, loaded, environment, policy.raftConfig);
    this.outbox = new Outbox(this, { send: (envelope) => this.#driver.send(envelope), snapshots });
    this.#compaction = new LogCompaction(this, config, (follower) => snapshots.bytesSent(this, follower));
    this.#pending = new PendingPeers(this, electionTicks);
    this.#roles = new RoleKeeper(this);
    this.#driver = policy.drive(this, this.#defaultDriver());
    fixFields(this, ['regionId', 'self', 'raft', 'outbox']);
  }

  #defaultDriver(): PeerDriver {
    const { config, transport } = this.#environment;
    return {
      propose: (command, callback) => {
        if (command.adminRequest === undefined) proposeCommand(this, command, callback);
        else proposeAdmin(this, command, callback, config);
      },
      receive: ({ message }) => {
        if (message === undefined || this.needsSnapshotInstead(message)) return;
        if (isFromLeader(message)) this.ticksWithoutLeader = 0;
        this.raft.step(message);
      },
      send: (envelope) => transport.send(envelope),
      tick: () => this.raft.tick(),
      compactIndex: () => this.#compaction.dueIndex(),
      processed: () => undefined,
      stop: () => this.outbox.sendLastHeartbeats(),
    };
  }

  /** Proposes a command. @throws TypeKVError if no peer could apply the command */
  request(command: RaftCmdRequest, callback: Callback): void {
    const watched = new WatchedCallback(callback, (proposal, reader) => {
      this.#writes.written();
      this.#environment.observer.acknowledged(this, proposal, reader);
    });
    const { length } = this.proposals;
    this.propose(command, watched);
    // lab2b may have wrapped the callback. Then we recognize the new proposal by its position.
    watched.belongsTo(this.proposals.findLast((proposal) => proposal.callback === watched) ?? this.proposals[length]);
  }

  private propose(command: RaftCmdRequest, callback: Callback): void {
    const { role, term } = this.raft.status();
    // A follower's region can be outdated, so the checks below would be misleading. lab2b answers `NotLeader`.
    if (role !== 'leader') return proposeCommand(this, command, callback);
    const check = this.#environment.config.changesRegions ? checkChanging : checkUnchanging;
    const refused = check(this.region, command) ?? checkPeer(this.regionId, this.self, command);
    if (refused !== undefined) return callback.answer(refusal(term, refused));
    this.#driver.propose(command, callback);
  }

  /** Handles a message for this peer. */
  receive(envelope: RaftMessage): void {
    const { fromPeer, committed } = envelope;
    this.ticksWithoutMessage = 0;
    if (fromPeer !== undefined) this.outbox.learnSender(fromPeer);
    // This peer has missed a membership change, and has no leader to learn it from: see `hasStaleMembership`.
    if (committed !== undefined) this.raft.learnCommitted(committed);
    this.#driver.receive(envelope);
  }

  /**
   * An uninitialized peer must get its region from a snapshot. So it drops an append that starts at the first entry.
   */
  private needsSnapshotInstead({ msgType, index }: Message): boolean {
    return !isInitialized(this.region) && msgType === MessageType.MsgAppend && index === 0;
  }

  /** Advances Raft's time by one tick, and compacts the log if it is long enough. */
  tick(): void {
    this.#driver.tick();
    this.#pending.tick();
    this.ticksWithoutMessage++;
    this.ticksWithoutLeader = this.raft.inspect().role === 'leader' ? 0 : this.ticksWithoutLeader + 1;
    if (this.#environment.config.compacts) this.compactLog();
    this.askIfRemoved();
  }

  private compactLog(): void {
    const index = this.#driver.compactIndex(this.#compaction.lastProposed);
    const command = index === undefined ? undefined : this.#compaction.command(index);
    if (command !== undefined) this.request(command, NOBODY);
  }

  /**
   * Makes a learner without a leader ask the other members whether it was removed. A voter learns that from the replies
   * to its vote requests, but a learner never sends any.
   */
  private askIfRemoved(): void {
    const { electionTicks } = this.#environment.config;
    if (this.ticksWithoutLeader % electionTicks !== electionTicks - 1) return;
    const own = this.region.peers.find(({ id }) => id === this.self.id);
    if (own !== undefined && isLearner(own)) this.outbox.askOthers();
  }

  /** The id of the store that leads the region; 0 if it is not known. */
  leaderStoreId(): number {
    const { leader } = this.raft.inspect();
    return this.region.peers.find(({ id }) => id === leader)?.storeId ?? 0;
  }

  /** Whether a peer of the region that this peer leads is too far behind to count as a replica. */
  isPending(peer: PeerId): boolean {
    return this.#pending.has(peer);
  }

  /** Subscribes to the writes that this peer applies from now on, whichever leader proposed them. */
  subscribeToWrites(): WriteSubscription {
    return this.#writes.follow(this.#environment.subscriptions);
  }

  /** Called after the store has processed a ready of this peer. */
  processed(): void {
    this.#writes.written();
    this.#driver.processed();
  }

  send(message: Message): void {
    this.outbox.send(message);
  }

  /**
   * lab2b calls this before it applies a committed command. If the region still accepts the command, its writes are
   * counted and announced to the subscribers.
   */
  checkApply(command: RaftCmdRequest): RegionError | undefined {
    const { config, policies } = this.#environment;
    const { changesRegions } = config;
    const refused = changesRegions ? checkChanging(this.region, command) : undefined;
    if (refused !== undefined) return refused;
    if (changesRegions) this.bytesWritten += policies?.sizes?.count(this, command) ?? countBytes(command);
    this.keysDeleted += countDeletes(command);
    this.#writes.accept(command, this.raft.inspect().log.applied);
    return undefined;
  }

  applyAdmin(entry: Entry, command: RaftCmdRequest, batch: WriteOperation[]): AppliedAdmin {
    const { jointConsensus } = this.#environment.config;
    return applyAdmin(this, entry, command, batch, { roles: this.#roles, jointConsensus });
  }

  installSnapshot(snapshot: Snapshot, batch: WriteOperation[]): Promise<void> {
    // The snapshot replaces the data, so the last measurement says nothing about its size.
    this.bytesWritten = Infinity;
    this.#writes.interrupt();
    const { engine, policies } = this.#environment;
    return installSnapshot(policies?.peers.engine ?? engine, this, snapshot, batch);
  }

  hardStateOf(regionId: number): HardState {
    return { ...this.#environment.regions!.hardStateOf(regionId) };
  }

  tombstoneOf(region: Region): Region | undefined {
    return this.#environment.regions!.tombstoneOf(region);
  }

  /**
   * Starts the peer of the right half of a split. If this peer leads, the new one campaigns at once, so that the right
   * half need not wait for an election timeout.
   */
  startPeer(initial: InitialPeer): void {
    this.#environment.regions!.startPeer(this.#roles.newPeer(initial), this.raft.status().role === 'leader');
  }

  discard(region: Region): void {
    // A tombstone must list the removed peer. This peer's own region has already dropped it, so it is added back. The
    // other possible region, the right half of a split, still lists its peer.
    const isOwn = region.id === this.regionId;
    this.#environment.regions!.discard(
      isOwn ? { ...withRemoved(region, this.self), committed: this.lastApplied() } : region,
    );
  }

  /** The last applied entry. `undefined` if the peer has no data, and while it installs a snapshot. */
  lastApplied(): CommittedEntry | undefined {
    const { appliedIndex: index } = this.applyState;
    const term = this.raft.termAt(index);
    return term === undefined || index === 0 ? undefined : { index, term };
  }

  /**
   * Stops a peer that was removed. It will never learn whether its proposals take effect, so their outcome is unknown.
   */
  stop(): void {
    this.#writes.interrupt();
    const proposals = this.proposals;
    this.proposals = [];
    for (const { callback } of proposals) callback.outcomeUnknown();
    this.#driver.stop();
  }

  status(): RaftStatus {
    return this.raft.status();
  }

  /** The complete state of its Raft node, read-only. */
  inspect(): Readonly<RaftState> {
    return this.raft.inspect();
  }
}

function makeRaftNode(
  { id }: PeerId,
  { region, storage }: LoadedPeer,
  { config, random }: PeerEnvironment,
  further: Partial<RaftConfig>,
): RaftNode {
  const { electionTicks, heartbeatTicks, changesRegions: changesMembers, jointConsensus } = config;
  const members = region.peers.map((peer) => peer.id);
  return new (jointConsensus ? JointRaftNode : RaftNode)(
    {
      id,
      members,
      electionTicks,
      heartbeatTicks,
      checkQuorum: true,
      changesMembers,
      preVote: config.preVote && changesMembers ? 'asks' : 'none',
      jointConsensus,
      random,
      ...further,
    },
    storage,
  );
}

function isFromLeader({ msgType }: Message): boolean {
  return (
    msgType === MessageType.MsgAppend || msgType === MessageType.MsgHeartbeat || msgType === MessageType.MsgSnapshot
  );
}

Object.freeze(Peer.prototype);
