import { cover } from '#cluster/coverage';
import { sendEarly, type SendingPeer } from '#cluster/production/early-messages';
import { isConfirmCommand } from '#cluster/store/confirm-command';
import { proposeCommand } from '#labs/lab2b/propose';
import { assert } from '#kit/assert';
import { toHex } from '#kit/bytes';
import type { Engine } from '#kit/engine';
import { contextOf } from '#kit/raft/context';
import type { Callback } from '#kit/store/callback';
import { refusal, success } from '#kit/store/command';
import { regionNotFound } from '#kit/store/region-errors';
import type { StorePeer } from '#kit/store/store-peer';
import type { RaftCmdRequest } from '#kit/wire/raft-command';

import type { LeaderLease, LeaseRound } from './leader-lease';

interface Read {
  readonly command: RaftCmdRequest;
  readonly callback: Callback;
}

/** Reads that arrived together, and share one ReadIndex request. */
interface Group {
  readonly reads: readonly Read[];
  /** The term in which this peer leads. */
  readonly term: number;
  readonly round: LeaseRound | undefined;
  ticks: number;
}

export type ReadingPeer = StorePeer & SendingPeer;

/**
 * The reads of a peer that wait for ReadIndex. If the peer loses its leadership, or cannot confirm it within an
 * election timeout, they fall back to the log. lab2b then answers them, usually with `NotLeader`.
 */
export class WaitingReads {
  private arrived: Read[] = [];
  /**
   * The groups of reads that wait for Raft's confirmation, keyed by the context of their ReadIndex request in
   * hexadecimal.
   */
  private readonly groups = new Map<string, Group>();
  private lastContext = 0;

  constructor(
    private readonly peer: ReadingPeer,
    private readonly engine: Pick<Engine, 'snapshot'>,
    private readonly electionTicks: number,
    private readonly lease?: LeaderLease,
  ) {}

  /** @returns whether the read was answered at once with the data, because the leader has a lease */
  add(read: Read): boolean {
    const state = this.peer.raft.inspect();
    if (this.lease?.isValid(state) !== true) {
      this.arrived.push(read);
      return false;
    }
    assert(
      this.peer.raft.termAt(state.log.applied) === state.term,
      'a leader has a lease, but has applied no entry of its term',
    );
    cover('a read was answered under a lease');
    return this.answerRead(read);
  }

  /** Starts one ReadIndex request for all reads that have arrived since the last call. */
  start(): void {
    if (this.arrived.length === 0) return;
    const context = contextOf(++this.lastContext);
    const round = this.lease?.beginRound(this.peer.raft);
    this.groups.set(toHex(context), { reads: this.arrived, term: this.peer.raft.inspect().term, round, ticks: 0 });
    this.arrived = [];
    sendEarly(this.peer, () => this.peer.raft.readIndex(context));
    this.answer();
  }

  /**
   * Answers the reads that Raft has confirmed, and retries through the log those whose leadership term has ended.
   * Called after each event of the peer.
   */
  answer(): void {
    if (this.groups.size === 0) return;
    const { role, term } = this.peer.raft.inspect();
    this.retry((group) => role !== 'leader' || group.term !== term);
    for (const context of this.peer.raft.takeReadable()) {
      const key = toHex(context);
      const group = this.groups.get(key);
      this.groups.delete(key);
      if (group?.round !== undefined) this.lease!.endRound(group.round);
      for (const read of group?.reads ?? []) this.answerRead(read);
    }
  }

  tick(): void {
    for (const group of this.groups.values()) group.ticks++;
    this.retry(({ ticks }) => ticks > this.electionTicks);
    this.answer();
  }

  /**
   * Answers a confirmed read: the local data has every write that was acknowledged before it. The epoch is checked
   * again, because the region may have changed since the read arrived.
   * @returns false if the read was refused
   */
  private answerRead({ command, callback }: Read): boolean {
    const { term } = this.peer.raft.inspect();
    const refused = this.peer.checkApply(command);
    if (refused !== undefined) {
      callback.answer(refusal(term, refused));
      return false;
    }
    const responses = command.requests.map(({ cmdType }) => ({ cmdType, snap: { region: this.peer.region } }));
    cover('a read was answered without the log');
    callback.answer(success(term, responses), isConfirmCommand(command) ? undefined : this.engine.snapshot());
    return true;
  }

  /** Refuses all waiting reads, because the peer was removed. */
  stop(): void {
    const { term } = this.peer.raft.inspect();
    const reads = [...this.groups.values()].flatMap((group) => group.reads).concat(this.arrived);
    this.groups.clear();
    this.arrived = [];
    for (const { callback } of reads) callback.answer(refusal(term, regionNotFound(this.peer.regionId)));
  }

  private retry(isLost: (group: Group) => boolean): void {
    for (const [key, group] of this.groups) {
      if (!isLost(group)) continue;
      this.groups.delete(key);
      for (const { command, callback } of group.reads) proposeCommand(this.peer, command, callback);
    }
  }
}
