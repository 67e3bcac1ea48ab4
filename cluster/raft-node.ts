import { becomeFollower, broadcastHeartbeat } from '#labs/lab2a/election';
import { compact, lastIndex, lastTerm, termAt } from '#labs/lab2a/log';
import { advance, hasReady, ready } from '#labs/lab2a/ready';
import { appendNoop, propose } from '#labs/lab2a/replication';
import { proposeConfChange, startTerm } from '#labs/lab3a/membership';
import { continueReads, dropReads, readIndex, takeReadable } from '#labs/lab5b/read-index';
import { hasMajority } from '#labs/lab5c/configuration';
import { applyConfChangeV2, proposeConfChangeV2 } from '#labs/lab5c/joint-consensus';
import { assert } from '#kit/assert';
import type { RaftConfig } from '#kit/raft/config';
import { newRaftState } from '#kit/raft/new-state';
import type { Ready } from '#kit/raft/ready';
import type { RaftState, RaftStatus } from '#kit/raft/state';
import type { RaftStorage } from '#kit/raft/storage';
import { type ConfChange, type ConfChangeV2, type HardState, type Message, MessageType } from '#kit/wire/raft';
import type { CommittedEntry } from '#kit/wire/raft-server';

import {
  forgetLeader,
  hasCurrentTerm,
  isIgnored,
  PRE_VOTE_MESSAGES,
  startElection,
  tick,
  tickFollower,
  tickLeader,
} from './raft/elections';
import { countHeartbeatResponse, handleMessage, startTransfer } from './raft/handle-message';
import { conflictsWithCommitted, learnCommitted } from './raft/learn-committed';
import { type Quorum, quorumOf } from './raft/quorum';
import { fixFields } from './raft/fix-fields';

/**
 * A Raft node assembled from the lab parts that implement Raft. It passes ticks, messages and proposals to their
 * functions, and collects the effects. Only this file and the folder `raft/` connect one part with another. The node is
 * synchronous, and has no clock and no I/O.
 */
export class RaftNode {
  readonly #state: RaftState;
  readonly #quorum: Quorum;
  /** Whether the commit index may come from `learnCommitted`, even from a call before a restart. */
  #learnsCommitted: boolean;
  /** The index up to which the log will be compacted as soon as it is applied; 0 for none. */
  private pendingCompactIndex = 0;
  /** The ready that was handed out and not advanced yet. */
  protected readyInFlight: Ready | undefined;

  /** @throws TypeKVError `InvalidArgument` for an invalid configuration */
  constructor(config: RaftConfig, storage: RaftStorage) {
    this.#state = newRaftState(config, storage);
    this.#quorum = quorumOf(this.#state);
    this.#learnsCommitted = this.#state.config.changesMembers;
    // This call only picks the first random election timeout. The term and the vote do not change.
    becomeFollower(this.#state, this.#state.term, 0);
    fixFields(this, []);
  }

  /** Advances time by one tick. */
  tick(): void {
    this.process(() => tick(this.#state), { isTick: true });
  }

  /**
   * Advances time by one tick, but starts no election: the host decides when to call `campaign`. Only for groups whose
   * members can change.
   * @returns whether the election timeout has elapsed, and this node may campaign
   */
  tickWithoutCampaign(): boolean {
    const { role, electionElapsed, electionTimeout } = this.#state;
    const hasTimedOut = role !== 'leader' && electionElapsed + 1 >= electionTimeout;
    this.process(() => (role === 'leader' ? tickLeader(this.#state) : tickFollower(this.#state)), { isTick: true });
    return hasTimedOut && this.mayCampaign();
  }

  /**
   * A follower stops trusting its leader, as if its election timeout had elapsed, but starts no election. It answers
   * pre-votes again, and its own round of pre-votes ends. Like `ForgetLeader` of etcd's raft.
   */
  forgetLeader(): void {
    this.process(() => forgetLeader(this.#state));
  }

  /** Whether this node may start an election. */
  mayCampaign(): boolean {
    return this.#quorum.mayCampaign(this.#state);
  }

  /** Starts an election, or its round of pre-votes, as if the election timeout had elapsed. A leader ignores it. */
  campaign(): void {
    this.process(() => startElection(this.#state));
  }

  /** Handles a message that arrived. The caller must not modify it afterwards. */
  step(message: Message): void {
    const handle = (): void => {
      if (isIgnored(this.#state, message) || !hasCurrentTerm(this.#state, message)) return;
      if (this.#learnsCommitted && conflictsWithCommitted(this.#state, message)) return;
      handleMessage(this.#state, message);
    };
    this.process(() => this.#quorum.receiving(this.#state, message, handle));
  }

  /**
   * Handles a heartbeat response that bypassed the follower's disk. It proves that the follower is alive. Unlike
   * `step`, it does not repeat appends, because the follower may still be writing them. An old heartbeat can get
   * another type of response, of which only the term counts.
   */
  stepExpedited(message: Message): void {
    this.process(() => {
      if (!hasCurrentTerm(this.#state, message) || this.#state.role !== 'leader') return;
      if (message.msgType === MessageType.MsgHeartbeatResponse) countHeartbeatResponse(this.#state, message);
    });
  }

  /**
   * Runs `act`, which handles one event, and then the steps that any event can cause: a new leader starts its term, a
   * leader sends snapshots, and waiting reads continue. Fills in the sender and the term of all new messages.
   *
   * A round of ReadIndex sends heartbeats, but must not restart the heartbeat timer. A leader repeats lost appends only
   * for the responses that go to `step`, and a host may pass those of a round to `stepExpedited`. So without periodic
   * heartbeats, a follower would never catch up during constant reads. lab5b may begin a round in any event.
   */
  private process(act: () => void, { isTick = false } = {}): void {
    const { role, term, heartbeatElapsed } = this.#state;
    const isOtherTerm = (): boolean => this.#state.role !== role || this.#state.term !== term;
    this.stamped(() => {
      this.#quorum.committing(this.#state, () => {
        this.#quorum.deciding(this.#state, act);
        if (this.#state.role === 'leader' && isOtherTerm()) this.startTerm();
      });
      this.#quorum.settle(this.#state);
      if (this.isSnapshotNeeded()) this.#quorum.sendSnapshots(this.#state);
      if (!this.#state.config.readsWithoutLog) return;
      if (role === 'leader' && isOtherTerm()) dropReads(this.#state);
      if (this.#state.role !== 'leader') return;
      const timer = isTick || isOtherTerm() ? this.#state.heartbeatElapsed : heartbeatElapsed;
      this.#quorum.confirming(this.#state, () => continueReads(this.#state));
      this.#state.heartbeatElapsed = timer;
    });
  }

  /** Whether a follower's next entry was discarded. Only compaction, in part 2c, discards entries. */
  private isSnapshotNeeded(): boolean {
    const { config, role, log, progress } = this.#state;
    if (role !== 'leader' || log.snapshotIndex === 0 || !config.sendsSnapshots) return false;
    for (const { next } of progress.values()) if (next <= log.snapshotIndex) return true;
    return false;
  }

  private startTerm(): void {
    if (this.#state.config.changesMembers) startTerm(this.#state);
    if (this.#state.config.replicates) appendNoop(this.#state);
    else broadcastHeartbeat(this.#state);
  }

  /** Runs an action, and fills in the sender and the term of the messages that it has added. */
  private stamped<Result>(act: () => Result): Result {
    const { length } = this.#state.messages;
    const result = act();
    const { messages, config, term } = this.#state;
    for (const message of messages.slice(length)) {
      message.from = config.id;
      if (!PRE_VOTE_MESSAGES.has(message.msgType)) message.term = term;
    }
    return result;
  }

  /**
   * Runs a proposal or a membership change, and fills in the sender and the term of its messages. Such a call can move
   * the commit index, so it runs inside `Quorum.committing`.
   */
  private committed<Result>(act: () => Result): Result {
    return this.stamped(() => this.#quorum.committing(this.#state, act));
  }

  /**
   * Appends an entry with `data` to the log, if this node is the leader.
   * @returns the index and term of the entry. The proposal has succeeded if an entry with this index and this term is
   *   later committed
   * @throws TypeKVError `NotLeader`
   */
  propose(data: Uint8Array): { index: number; term: number } {
    return this.committed(() => propose(this.#state, data));
  }

  /**
   * Proposes a membership change, if this node is the leader. The change takes effect on a node when its host applies
   * the entry.
   * @param data the command of the host that becomes the data of the entry
   * @returns the index and term of the entry
   * @throws TypeKVError `NotLeader` or `ConfChangeRefused`
   */
  proposeConfChange(change: ConfChange, data: Uint8Array): { index: number; term: number } {
    return this.committed(() => proposeConfChange(this.#state, change, data));
  }

  /**
   * Changes the members, because the host applies the entry of `change`. The host calls it directly before the
   * `advance` for that entry, so that the members always match the applied index.
   *
   * Has no effect if a snapshot has arrived since `ready`: the snapshot is newer than the entry, and has already set
   * the members.
   */
  applyConfChange(change: ConfChange): void {
    if (this.#state.pendingSnapshot !== undefined) return;
    this.reconfigure(() => this.#quorum.applyConfChange(this.#state, change));
  }

  /**
   * Proposes a change of several members, or of learners (`config.jointConsensus`). The data of its entry is the
   * encoded change.
   * @returns the index and term of the entry
   * @throws TypeKVError `NotLeader` or `ConfChangeRefused`
   */
  proposeConfChangeV2(change: ConfChangeV2): { index: number; term: number } {
    return this.committed(() => proposeConfChangeV2(this.#state, change));
  }

  /**
   * Like `applyConfChange`, for a change of several members or of learners. The host calls it when it applies the entry
   * of `change`.
   */
  applyConfChangeV2(change: ConfChangeV2): void {
    if (this.#state.pendingSnapshot !== undefined) return;
    this.reconfigure(() => applyConfChangeV2(this.#state, change));
  }

  /**
   * Applies a membership change. A leader that removes or demotes itself steps down. Its pending reads are then
   * dropped, because they must not be confirmed in a later term. A candidate may win its election by a removal.
   */
  private reconfigure(apply: () => void): void {
    const wasLeader = this.#state.role === 'leader';
    this.committed(() => {
      apply();
      if (!wasLeader && this.#state.role === 'leader') this.startTerm();
    });
    if (wasLeader && this.#state.role !== 'leader' && this.#state.config.readsWithoutLog) dropReads(this.#state);
  }

  /** Starts a transfer of the leadership to another member. Has no effect on a node that is not the leader. */
  transferLeader(target: number): void {
    this.process(() => startTransfer(this.#state, target));
  }

  /**
   * Starts a read without the log (ReadIndex). `takeReadable` returns `context` when the read is safe. That may never
   * happen, if this node is not the leader or if messages are lost. So the host needs a timeout.
   */
  readIndex(context: Uint8Array): void {
    this.process(() => readIndex(this.#state, context));
  }

  /** Takes the contexts of the reads that the host can answer now, with data as of the last `advance` or later. */
  takeReadable(): Uint8Array[] {
    return this.#state.reads.confirmed.length === 0 ? [] : takeReadable(this.#state);
  }

  /** Takes the messages to send. For hosts that do not use `ready`. */
  takeMessages(): Message[] {
    const messages = this.#state.messages;
    this.#state.messages = [];
    return messages;
  }

  /**
   * Removes and returns the queued outgoing messages from `position` on, so that the host can send them without waiting
   * for the next `ready`. `production/early-messages` says when that is safe. A `MsgSnapshot` stays for the `ready`,
   * because the host must add its data. After a compaction, any event can queue one.
   */
  takeMessagesFrom(position: number): Message[] {
    const { messages } = this.#state;
    const taken = messages.splice(position);
    messages.push(...taken.filter(({ msgType }) => msgType === MessageType.MsgSnapshot));
    return taken.filter(({ msgType }) => msgType !== MessageType.MsgSnapshot);
  }

  /**
   * Removes and returns the queued `MsgAppend` messages, so that the host can send them without waiting for the next
   * `ready`.
   */
  takeAppends(): Message[] {
    const { messages } = this.#state;
    this.#state.messages = messages.filter(({ msgType }) => msgType !== MessageType.MsgAppend);
    return messages.filter(({ msgType }) => msgType === MessageType.MsgAppend);
  }

  hasReady(): boolean {
    return hasReady(this.#state);
  }

  /**
   * Returns all pending work. The host must call `advance` before the next `ready`: otherwise it would get the same
   * entries again, and persist and apply them forever.
   */
  ready(): Ready {
    assert(
      this.readyInFlight === undefined,
      'ready() was called again before advance() for the last ready: call advance() first',
    );
    this.readyInFlight = ready(this.#state);
    return this.readyInFlight;
  }

  /** The host has processed `done`. */
  advance(done: Ready): void {
    this.readyInFlight = undefined;
    advance(this.#state, done);
    this.stamped(() => this.#quorum.settle(this.#state));
    this.compactApplied();
  }

  /**
   * Discards the entries up to and including `index` from memory, as soon as `advance` has reported them as applied.
   */
  compact(index: number): void {
    this.pendingCompactIndex = Math.max(this.pendingCompactIndex, index);
    this.compactApplied();
  }

  private compactApplied(): void {
    const { log } = this.#state;
    if (this.pendingCompactIndex > log.snapshotIndex && this.pendingCompactIndex <= log.applied)
      compact(log, this.pendingCompactIndex);
  }

  /** Commits the log up to an entry that another node knows to be committed, if this log has the entry. */
  learnCommitted(entry: CommittedEntry): void {
    this.#learnsCommitted = true;
    learnCommitted(this.#state, entry);
  }

  /** The term of the entry at `index`; `undefined` if it was discarded or does not exist yet. */
  termAt(index: number): number | undefined {
    return termAt(this.#state.log, index);
  }

  /** The index and term of the last entry. */
  lastEntry(): { readonly index: number; readonly logTerm: number } {
    return { index: lastIndex(this.#state.log), logTerm: lastTerm(this.#state.log) };
  }

  /** Whether the members that agree are a quorum. In a joint configuration, that is a majority of both halves. */
  hasMajority(agrees: (member: number) => boolean): boolean {
    const { config, confState, members } = this.#state;
    return config.jointConsensus ? hasMajority(confState, agrees) : 2 * members.filter(agrees).length > members.length;
  }

  /** The smallest match index of all members: every member has the log up to it. For leaders only. */
  minMatch(): number {
    return Math.min(...[...this.#state.progress.values()].map(({ match }) => match));
  }

  /** The current hard state. It must be durable before a message that depends on it is sent. */
  hardState(): HardState {
    return { term: this.#state.term, vote: this.#state.vote, commit: this.#state.log.committed };
  }

  /** The complete state of this node, read-only: for invariant checks and reports. */
  inspect(): Readonly<RaftState> {
    return this.#state;
  }

  status(): RaftStatus {
    const { config, role, term, vote, leader, log, members } = this.#state;
    const { committed: commit, applied } = log;
    return { id: config.id, role, term, vote, leader, commit, applied, lastIndex: lastIndex(log), members };
  }
}

Object.freeze(RaftNode.prototype);
