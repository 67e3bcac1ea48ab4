import { cover } from '#cluster/coverage';
import type { OptimizationConfig } from '#cluster/production/optimization-config';
import type { Peer } from '#cluster/store/peer';
import type { StoreConfig } from '#cluster/store/store-config';
import type { Transport } from '#kit/transport';
import { EMPTY_BYTES } from '#kit/bytes';
import { isInitialized } from '#kit/store/region';
import type { Peer as PeerId } from '#kit/wire/meta';
import { type Message, MessageType } from '#kit/wire/raft';
import type { RaftMessage } from '#kit/wire/raft-server';

import { hasFollowed, isReplicated } from './idle-region';

export interface HibernationConfig
  extends
    Pick<Required<StoreConfig>, 'storeId' | 'heartbeatTicks' | 'electionTicks'>,
    Pick<Required<OptimizationConfig>, 'hibernateTicks' | 'hibernateTicksMax'> {
  /** The interval of keep-alive messages. */
  readonly keepAliveTicks: number;
  /**
   * Peers check their membership only at multiples of this many ticks. Regions that are awake together share their
   * batches of messages. With 1, a store with many regions always has one that is awake.
   */
  readonly checkIntervalTicks: number;
}

export interface HibernationEnvironment {
  readonly transport: Transport;
  readonly random: (bound: number) => number;
  /** Starts a pre-vote: see `FastFailover`. `undefined` without PreVote. */
  readonly leaderIsSilent: ((peer: Peer) => void) | undefined;
}

interface Awake {
  /** Leader only: ticks without a request and without messages other than heartbeat responses. */
  idleTicks: number;
  /** Leader only: the members that hibernate, as their responses say. */
  readonly hibernating: Set<number>;
}

interface Hibernating {
  readonly since: number;
  /** The tick at which the peer wakes, to check that it is still a member. */
  readonly until: number;
}

/** What the periodic work must know of the hibernating peers, so that it need not visit each of them. */
interface Summary {
  /** The stores with followers of this store's leaders. */
  readonly followerStores: Set<number>;
  /** The stores with leaders of this store's followers. */
  readonly leaderStores: Set<number>;
  /** The earliest `until` of a peer. */
  until: number;
}

/**
 * Lets idle regions hibernate: their peers do not tick, so that they cost no heartbeats and no processor time.
 *
 * - The leader of an idle region marks its heartbeats. A follower that has applied the whole log hibernates, and marks
 *   its response. The leader hibernates once all members do. A lost message only delays this.
 * - Any other message wakes a peer, and a request wakes a leader. The heartbeats of an awake leader wake its followers.
 * - An awake follower that hears from no leader wakes the other members before it campaigns, because the leader may
 *   still hibernate.
 * - A store with hibernating leaders sends keep-alive messages to the stores of their followers. If a store is silent
 *   for an election timeout, the followers of its leaders wake.
 * - A peer also wakes after a long time, in case it has missed its own removal.
 */
export class Hibernation {
  private readonly awakePeers = new Map<Peer, Awake>();
  private readonly hibernatingPeers = new Map<Peer, Hibernating>();
  /** The tick at which each other store was last heard. */
  private readonly heard = new Map<number, number>();
  /** The tick at which a keep-alive message last accompanied another message, by store. */
  private readonly piggybacked = new Map<number, number>();
  /** `undefined` after a peer has begun or ended to hibernate. A hibernating peer does not change. */
  private summary: Summary | undefined;
  private ticks = 0;

  constructor(
    private readonly config: HibernationConfig,
    private readonly environment: HibernationEnvironment,
  ) {}

  /** The peers that tick. */
  awake(): IterableIterator<Peer> {
    return this.awakePeers.keys();
  }

  hibernating(): IterableIterator<Peer> {
    return this.hibernatingPeers.keys();
  }

  remove(peer: Peer): void {
    this.awakePeers.delete(peer);
    this.endHibernation(peer);
  }

  private endHibernation(peer: Peer): void {
    if (this.hibernatingPeers.delete(peer)) this.summary = undefined;
  }

  /** Whether a message that the peer sends says that the region hibernates. */
  isAnnouncedBy(peer: Peer, { msgType }: Message): boolean {
    if (msgType === MessageType.MsgHeartbeat) return this.isIdle(peer);
    return msgType === MessageType.MsgHeartbeatResponse && this.hibernatingPeers.has(peer);
  }

  /** Advances the time by one tick. Wakes the followers whose leader may be gone, and the peers whose check is due. */
  tick(): void {
    this.ticks++;
    if (this.ticks % this.config.heartbeatTicks === 0 && this.mayHaveToWake()) this.wakePeers();
    for (const storeId of this.summarize().followerStores)
      if (this.isKeepAliveDue(storeId)) this.sendKeepAlive(storeId);
  }

  /**
   * Called when this process sends another message to a store. A keep-alive message that is due soon goes into the same
   * batch, so that it wakes neither process by itself.
   */
  piggyback(storeId: number): void {
    const ticks = this.ticks - (this.piggybacked.get(storeId) ?? -Infinity);
    if (2 * ticks < this.config.keepAliveTicks || !this.summarize().followerStores.has(storeId)) return;
    this.piggybacked.set(storeId, this.ticks);
    this.sendKeepAlive(storeId);
  }

  /** After a piggybacked message, the next one is two ticks late, so that it can be piggybacked in spite of jitter. */
  private isKeepAliveDue(storeId: number): boolean {
    const start = (this.piggybacked.get(storeId) ?? -2) + 2;
    return this.ticks > start && (this.ticks - start) % this.config.keepAliveTicks === 0;
  }

  private summarize(): Summary {
    if (this.summary !== undefined) return this.summary;
    const summary: Summary = { followerStores: new Set(), leaderStores: new Set(), until: Infinity };
    for (const [peer, { until }] of this.hibernatingPeers) {
      if (peer.inspect().role === 'leader') {
        for (const { storeId } of peer.region.peers) summary.followerStores.add(storeId);
      } else {
        summary.leaderStores.add(peer.leaderStoreId());
      }
      summary.until = Math.min(summary.until, until);
    }
    summary.followerStores.delete(this.config.storeId);
    return (this.summary = summary);
  }

  private mayHaveToWake(): boolean {
    const { leaderStores, until } = this.summarize();
    return this.ticks >= until || [...leaderStores].some((id) => this.silentTicks(id, 0) > this.config.electionTicks);
  }

  private wakePeers(): void {
    const silent: Peer[] = [];
    for (const [peer, { since, until }] of this.hibernatingPeers) {
      const isLeader = peer.inspect().role === 'leader';
      if (!isLeader && this.silentTicks(peer.leaderStoreId(), since) > this.config.electionTicks) {
        silent.push(peer);
      } else if (this.ticks >= until) {
        if (isLeader) cover('a leader woke because no follower had woken it');
        this.wake(peer);
      }
    }
    for (const peer of silent) {
      this.wake(peer);
      this.environment.leaderIsSilent?.(peer);
    }
  }

  private silentTicks(storeId: number, since: number): number {
    return this.ticks - Math.max(this.heard.get(storeId) ?? 0, since);
  }

  /** Called after each tick of a peer that is awake. */
  ticked(peer: Peer): void {
    const state = this.awakePeers.get(peer);
    if (state === undefined) return;
    if (peer.inspect().role !== 'leader') return this.askForLeader(peer);
    state.idleTicks++;
    this.maybeHibernate(peer, state);
  }

  /**
   * Makes a follower wake the other members after it has missed two heartbeats, because its leader may still hibernate.
   * That is long before the follower would campaign.
   */
  private askForLeader(peer: Peer): void {
    if (peer.ticksWithoutLeader !== 2 * this.config.heartbeatTicks + 1 || !isInitialized(peer.region)) return;
    peer.outbox.askOthers();
  }

  hear({ fromPeer }: RaftMessage): void {
    if (fromPeer !== undefined) this.heard.set(fromPeer.storeId, this.ticks);
  }

  /** Called after the peer has handled a message. */
  received(peer: Peer, { message, hibernates = false }: RaftMessage): void {
    if (message?.msgType === MessageType.MsgHeartbeatResponse) return this.receivedResponse(peer, message, hibernates);
    if (hibernates && message?.msgType === MessageType.MsgHeartbeat && hasFollowed(peer, message))
      return this.hibernate(peer);
    if (message?.msgType === MessageType.MsgPreVote && this.isAlmostSilent(peer))
      this.environment.leaderIsSilent?.(peer);
    this.activate(peer);
  }

  /**
   * Whether a hibernating follower has heard nothing from its leader's store for almost an election timeout. Such a
   * follower treats the leader as gone when another follower's pre-vote wakes it. Otherwise it would ignore pre-votes
   * for a whole election timeout, because its election timer does not run during hibernation.
   */
  private isAlmostSilent(peer: Peer): boolean {
    const since = this.hibernatingPeers.get(peer)?.since;
    if (since === undefined || peer.inspect().role === 'leader') return false;
    const { electionTicks, heartbeatTicks } = this.config;
    return this.silentTicks(peer.leaderStoreId(), since) > electionTicks - heartbeatTicks - this.config.keepAliveTicks;
  }

  private receivedResponse(peer: Peer, { from, term }: Message, hibernates: boolean): void {
    const isCurrent = peer.inspect().role === 'leader' && peer.inspect().term === term;
    if (hibernates && isCurrent && this.hibernatingPeers.has(peer)) return;
    const state = this.wake(peer);
    if (!hibernates || !isCurrent) return void state.hibernating.delete(from);
    state.hibernating.add(from);
    this.maybeHibernate(peer, state);
  }

  /** Called before the peer handles a request of a client. */
  requested(peer: Peer): void {
    if (peer.inspect().role === 'leader') this.activate(peer);
  }

  private isIdle(peer: Peer): boolean {
    const state = this.awakePeers.get(peer);
    return state !== undefined && state.idleTicks >= this.config.hibernateTicks && isReplicated(peer);
  }

  private maybeHibernate(peer: Peer, { hibernating }: Awake): void {
    const { members, config } = peer.inspect();
    const areAll = members.every((member) => member === config.id || hibernating.has(member));
    if (areAll && this.isIdle(peer) && !peer.raft.hasReady()) this.hibernate(peer);
  }

  private hibernate(peer: Peer): void {
    cover('a region hibernated');
    this.awakePeers.delete(peer);
    const until = this.hibernatingPeers.get(peer)?.until ?? this.nextCheck(peer);
    this.hibernatingPeers.set(peer, { since: this.ticks, until });
    this.summary = undefined;
  }

  /**
   * The tick at which a peer that hibernates from now on checks its membership. The check of a follower wakes its
   * leader. So a leader waits longer than any follower, and wakes by itself only if it has lost them all.
   */
  private nextCheck(peer: Peer): number {
    const { hibernateTicksMax, checkIntervalTicks, electionTicks } = this.config;
    const { role, members } = peer.inspect();
    // A leader draws too, because replay files depend on the sequence of draws.
    const followerDelay = this.environment.random(hibernateTicksMax);
    const leaderDelay = hibernateTicksMax + checkIntervalTicks + electionTicks;
    // Nobody else can remove the only member.
    if (role === 'leader' && members.length === 1) return Infinity;
    const tick = this.ticks + hibernateTicksMax + (role === 'leader' ? leaderDelay : followerDelay);
    return tick - (tick % checkIntervalTicks);
  }

  wake(peer: Peer): Awake {
    this.endHibernation(peer);
    const state = this.awakePeers.get(peer) ?? { idleTicks: 0, hibernating: new Set() };
    this.awakePeers.set(peer, state);
    return state;
  }

  /** Wakes the peer and restarts its idle time. Forgets which members hibernate, because they may wake too. */
  private activate(peer: Peer): void {
    this.endHibernation(peer);
    this.awakePeers.set(peer, { idleTicks: 0, hibernating: new Set() });
  }

  /** Sends a keep-alive message to a store. It belongs to no region. */
  private sendKeepAlive(storeId: number): void {
    const [fromPeer, toPeer]: PeerId[] = [
      { id: 0, storeId: this.config.storeId },
      { id: 0, storeId },
    ];
    this.environment.transport.send({
      regionId: 0,
      fromPeer,
      toPeer,
      isTombstone: false,
      startKey: EMPTY_BYTES,
      endKey: EMPTY_BYTES,
    });
  }
}
