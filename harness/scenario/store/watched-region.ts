import type { Profile } from '#cluster/profiles';
import type { ObservedPeer } from '#cluster/store/store-observer';
import { messageName } from '#kit/raft/message';
import type { LogState, RaftState } from '#kit/raft/state';
import type { Proposal } from '#kit/store/store-peer';
import { hasPeer, isInitialized } from '#kit/store/region';
import { compareValues, printPlain } from '#harness/checkers/compare';
import { actorName } from '#harness/simulation/address';
import { withSubject } from '#harness/verdict/subject';
import type { DurableLogs } from '#harness/checkers/raft/durable-log';
import { GroupWatcher } from '#harness/checkers/raft/group-watcher';
import type { RaftInvariant } from '#harness/checkers/raft/raft-invariant';
import type { CommittedRegionMap } from '#harness/checkers/store/region-map';
import { check } from '#harness/scenario/check';
import { type Entry, type Message, MessageType } from '#kit/wire/raft';
import { isLearner } from '#kit/store/roles';
import { equalValues } from '#harness/checkers/difference';

/** Checks the invariants of one region. The nodes of its Raft group are its peers, identified by the peers' ids. */
export class WatchedRegion {
  private readonly watcher: GroupWatcher;
  private readonly incarnations = new WeakMap<ObservedPeer, number>();
  private readonly storesOfPeers = new Map<number, number>();
  private created = 0;
  /** The highest commit index that any message has carried. */
  private announced = 0;
  /**
   * The configurations under which entries were committed, in ascending order of log index. The entries up to index
   * `upTo` needed a majority of each set of voters in `groups`.
   */
  private readonly commits: { upTo: number; readonly groups: readonly (readonly number[])[] }[] = [];

  /**
   * @param durable the durable log of each peer
   * @param isRemoved whether the removal of a peer is on the disk of its store
   */
  constructor(
    private readonly regionId: number,
    private readonly map: CommittedRegionMap,
    readonly durable: DurableLogs,
    invariants: readonly RaftInvariant[],
    private readonly isRemoved: (peerId: number) => boolean,
    private readonly profile: Profile,
  ) {
    this.watcher = new GroupWatcher(durable, invariants, (id) => this.actorOf(id));
  }

  /** The name that a report has for a peer: that of its store, if the store is known. */
  actorOf(peerId: number): string {
    const store = this.storesOfPeers.get(peerId) ?? this.map.storeOf(peerId);
    return store === undefined ? `peer ${peerId}` : actorName(store);
  }

  /**
   * Returns the peer's log, with the commit index lowered to a value that a crash cannot undo. In the production
   * profile, a leader can commit an entry before writing it, so an entry counts as committed here only once it is
   * stable (on disk). The index is not lowered if the peer is the only voter of its region, because such a peer writes
   * and applies an entry in one step.
   */
  private safelyCommitted(state: Readonly<RaftState>): LogState {
    const { log } = state;
    if (this.profile === 'course' || log.committed <= log.stable) return log;
    return votersOf(state).every(({ length }) => length === 1) ? log : { ...log, committed: log.stable };
  }

  changed(peer: ObservedPeer, isAlive: () => boolean): void {
    const state = peer.inspect();
    this.map.committed(this.regionId, this.safelyCommitted(state));
    this.noteCommit(state);
    this.storesOfPeers.set(peer.self.id, peer.self.storeId);
    this.watcher.touch({ state, incarnation: this.incarnationOf(peer), isAlive });
    if (this.map.changesRegions) checkMembers(peer);
  }

  /**
   * A number that identifies this instance of a peer. A new instance is created from the disk when the store restarts,
   * or when a split replaces an uninitialized peer.
   */
  private incarnationOf(peer: ObservedPeer): number {
    let incarnation = this.incarnations.get(peer);
    if (incarnation === undefined) this.incarnations.set(peer, (incarnation = ++this.created));
    return incarnation;
  }

  sendsEntries(state: Readonly<RaftState>, entries: readonly Entry[]): void {
    this.watcher.sendsEntries(state, entries);
  }

  /** Checks the region's invariants. The simulation calls this after an event. */
  check(): void {
    withSubject(
      () => ({ region: this.regionId }),
      () => this.watcher.checkTouched(),
    );
  }

  /**
   * Checks that a command that is acknowledged to a client is on the disks of a majority of the members that committed
   * it (Raft, section 5.3).
   */
  checkAcknowledged(store: number, peer: ObservedPeer, { index, term }: Proposal): void {
    for (const members of this.committersOf(index, peer.inspect()))
      this.checkOnMajority(store, peer, { index, term }, members);
  }

  /**
   * Checks the safety rule for messages that are sent before the leader's disk write (Raft thesis, section 10.2.1). A
   * leader counts its own copy of an entry before the copy is durable. But a follower applies the entries up to the
   * commit index of a message, so these entries must be on the disks of a majority.
   */
  checkCommitIndex(state: Readonly<RaftState>, { msgType, from, to, commit }: Message): void {
    if (commit <= this.announced || (msgType !== MessageType.MsgAppend && msgType !== MessageType.MsgHeartbeat)) return;
    this.announced = commit;
    this.map.committed(this.regionId, { ...state.log, committed: commit });
    // If the entry was compacted out of the log, there is nothing to check: it has been applied, so it is durable.
    const term = state.log.entries[commit - state.log.snapshotIndex - 1]?.term;
    if (term === undefined) return;
    for (const members of this.committersOf(commit, state)) {
      const replicas = this.replicasOf(commit, term, members);
      check(
        replicas * 2 > members.length,
        'commit index of a message',
        () =>
          `Peer ${from} of region ${this.regionId} sends the commit index ${commit} to peer ${to}, in a ` +
          'message of type ' +
          `${messageName(msgType)}. Expected that entry on the disks of a majority, found it on ${replicas} of ` +
          `${members.length}.`,
        () => ({ references: 'Ongaro (2014), section 10.2.1', unsafe: true }),
      );
    }
  }

  /**
   * The sets of voters under which the entry at `index` was committed. The commit needed a majority of each set. There
   * are two sets during joint consensus, and otherwise one.
   */
  private committersOf(index: number, state: Readonly<RaftState>): readonly (readonly number[])[] {
    return this.commits.find(({ upTo }) => upTo >= index)?.groups ?? votersOf(state);
  }

  /**
   * Counts the members that have the given log entry on their disks. A member that has since been removed counts too,
   * because it may have deleted its log.
   */
  private replicasOf(index: number, term: number, members: readonly number[]): number {
    return members.filter((member) => this.isRemoved(member) || this.durable(member).has(index, term)).length;
  }

  private checkOnMajority(
    store: number,
    peer: ObservedPeer,
    { index, term }: Omit<Proposal, 'callback'>,
    members: readonly number[],
  ): void {
    const replicas = this.replicasOf(index, term, members);
    const message = (): string =>
      `store ${store} acknowledges a client's command, entry ${index} of term ${term}. Expected the entry on the ` +
      `disks of a majority, found it on ${replicas} of ${members.length}.`;
    const references = 'Ongaro & Ousterhout (2014), section 5.3';
    // Find the cause. If Raft counts the entry as committed, the store told Raft too early that the entry was
    // persisted. If Raft committed another entry at that index, the store answered the wrong proposal.
    const { committed, entries, snapshotIndex } = peer.inspect().log;
    const isCommitted = committed >= index && (entries[index - snapshotIndex - 1]?.term ?? term) === term;
    check(
      replicas * 2 > members.length,
      isCommitted ? 'durable before acknowledged' : 'acknowledged before committed',
      message,
      () => ({ actors: [actorName(store)], region: this.regionId, index, fields: ['log'], references, unsafe: true }),
    );
  }

  /**
   * Records the set of voters under which a leader has committed its latest entries. The voters can change while
   * entries are being replicated.
   */
  private noteCommit(state: Readonly<RaftState>): void {
    const { committed } = state.log;
    const last = this.commits.at(-1);
    if (state.role !== 'leader' || committed <= (last?.upTo ?? 0)) return;
    const groups = votersOf(state);
    if (last !== undefined && last.groups.join(' ') === groups.join(' ')) last.upTo = committed;
    else this.commits.push({ upTo: committed, groups: groups.map((group) => [...group]) });
  }
}

/**
 * The sets of voters of a configuration: two during joint consensus, and otherwise one. An election or a commit needs a
 * majority of each set.
 */
function votersOf({
  config,
  members,
  confState: { voters, votersOutgoing },
}: Readonly<RaftState>): readonly (readonly number[])[] {
  if (!config.jointConsensus) return [members];
  return votersOutgoing.length === 0 ? [voters] : [voters, votersOutgoing];
}

/**
 * Checks that Raft's members match the peers of the region. They may differ only while a snapshot waits to be
 * installed.
 */
function checkMembers(peer: ObservedPeer): void {
  const { region, self } = peer;
  const { members, pendingSnapshot } = peer.inspect();
  if (!isInitialized(region) || pendingSnapshot !== undefined) return;
  check(
    members.length === region.peers.length && members.every((member) => hasPeer(region, member)),
    'membership',
    () =>
      `Peer ${self.id} of region ${region.id} has the Raft members ${printPlain(members)}. ` +
      `Expected those of its region: ${region.peers.map(({ id }) => id).join(', ')}.`,
    () => ({
      actors: [actorName(self.storeId)],
      region: region.id,
      comparison: compareValues(
        region.peers.map(({ id }) => id),
        members,
        'members',
      ),
      unsafe: hasWrongVoters(peer),
    }),
  );
}

/**
 * Whether a member of a region counts other voters than the region has. Raft may learn of a change as late as the end
 * of the round that applies it.
 */
function hasWrongVoters(peer: ObservedPeer): boolean {
  const { region, self, applyState } = peer;
  const state = peer.inspect();
  if (!hasPeer(region, self.id) || state.log.applied < applyState.appliedIndex) return false;
  const voters = region.peers.filter((member) => !isLearner(member)).map(({ id }) => id);
  return !equalValues(new Set(votersOf(state).flat()), new Set(voters));
}
