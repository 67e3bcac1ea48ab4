/** Follows the work of one ready through a call of `handleReadies`. */
import {
  type Call,
  type Clause,
  type Effect,
  type Values,
  underCourseRule,
} from '#grader/diagnosis/contracts/contract';
import { nameEntries, showPosition } from '#grader/diagnosis/contracts/show';
import { equalValues, printBoth } from '#harness/checkers/difference';
import { describeHardState, describeInput } from '#harness/trace/describe-ready';
import { keyId } from '#kit/bytes';
import type { WriteBatch, WriteOperation } from '#kit/engine';
import type { MemTree } from '#kit/engines/mem-tree';
import { quantity } from '#kit/quantity';
import type { Ready } from '#kit/raft/ready';
import type { DurableRaftState } from '#kit/store/records';
import { isInitialized } from '#kit/store/region';
import type { Proposal, StorePeer } from '#kit/store/store-peer';
import type { Entry, Message } from '#kit/wire/raft';

import {
  KEEPS_APPLY_STATE,
  type Key,
  recordIn,
  showOperations,
  showPeer,
  showPositions,
  storedApplyState,
  storedRaftState,
} from './batches';
import { type Answer, NO_ANSWER } from './proposals';
import * as clauses from './round-clauses';

/** The Raft state of a peer once the ready is stored. */
export function raftStateAfter(before: DurableRaftState, { hardState, entries, snapshot }: Ready): DurableRaftState {
  const last = entries.at(-1) ?? snapshot?.metadata ?? { index: before.lastIndex, term: before.lastTerm };
  return { hardState: hardState ?? before.hardState, lastIndex: last.index, lastTerm: last.term };
}

/** Identifies the key of an operation in a set. */
export function keyName({ cf, key }: Key): string {
  return cf + keyId(key);
}

type Stage = 'not started' | 'still running' | 'done';

export class TakenReady {
  readonly ready: Ready;
  /** `peer.raftState` when the ready was taken. */
  readonly before: DurableRaftState;
  /** The state of the entries, term, vote and snapshot. A new commit index alone needs no sync. */
  stored: 'not written' | 'being written' | 'durable';
  installing: Stage = 'not started';
  applying: Stage = 'not started';
  /** Checks of other contracts, which must hold when the work is done. */
  readonly atAdvance: (() => void)[] = [];
  /** The operations that `installSnapshot` and `persistReady` have added to a batch. */
  private readonly added = new Set<WriteOperation>();
  /** The applied index when the ready was taken, or when a function that may change it last returned. */
  private appliedIndex: number;
  private sent = 0;
  private advanced = 0;

  constructor(
    private readonly call: Call,
    readonly peer: StorePeer,
    private readonly original: Ready,
  ) {
    // The solution may take the messages out of their list, and a wrong Raft may change the ready later.
    const { hardState, messages } = original;
    const ready = (this.ready = { ...original, hardState: hardState && { ...hardState }, messages: [...messages] });
    this.before = peer.raftState;
    this.appliedIndex = peer.applyState.appliedIndex;
    const { term, vote } = ready.hardState ?? this.before.hardState;
    const isSame = term === this.before.hardState.term && vote === this.before.hardState.vote;
    this.stored = isSame && ready.entries.length === 0 && !ready.snapshot ? 'durable' : 'not written';
  }

  onAdded(operations: WriteBatch): void {
    for (const operation of operations) this.added.add(operation);
  }

  onInstall(effect: Effect, batch: WriteBatch): void {
    const isFirst = equalValues(this.peer.raftState, this.before);
    this.check(
      isFirst,
      clauses.INSTALLS_FIRST,
      () => ({ 'handled first': ['the snapshot', 'the rest of the ready'] }),
      effect,
    );
    const { length } = batch;
    this.installing = 'still running';
    effect.onReturn(() => {
      this.installing = 'done';
      this.appliedIndex = this.peer.applyState.appliedIndex;
      this.onAdded(batch.slice(length));
    });
  }

  checkInstalled(effect?: Effect): void {
    const values = (): Values => ({ installSnapshot: ['done', this.installing] });
    this.check(!this.ready.snapshot || this.installing === 'done', clauses.INSTALLS_FIRST, values, effect);
  }

  /**
   * @param disk the disk after the write
   * @param keys the `keyName` of each operation in the batch
   * @param mustHaveAll whether the batch must have this ready
   */
  onSyncedWrite(effect: Effect, disk: MemTree, keys: ReadonlySet<string>, mustHaveAll: boolean): void {
    if (this.stored !== 'not written') return;
    const [expected, yours] = [raftStateAfter(this.before, this.ready), storedRaftState(disk, this.peer.regionId)];
    const last = ({ lastIndex: index, lastTerm: term }: DurableRaftState): string => showPosition({ index, term });
    const leftOut = [...this.added].filter((operation) => !keys.has(keyName(operation)));
    const hasEntries = this.ready.entries.length > 0 && last(expected) === last(yours);
    const lacksCommit = hasEntries && yours.hardState.commit < expected.hardState.commit;
    const values: Values = {
      term: [expected.hardState.term, yours.hardState.term],
      vote: [expected.hardState.vote, yours.hardState.vote],
      'last entry': [last(expected), last(yours)],
      ...(lacksCommit && { commit: [expected.hardState.commit, yours.hardState.commit] }),
      ...(leftOut.length > 0 && { 'missing operations': ['none', showOperations(leftOut)] }),
    };
    const hasAll = this.isReplacedBySplit(disk) || Object.values(values).every(([left, right]) => left === right);
    if (mustHaveAll) {
      this.checkInstalled(effect);
      this.check(hasAll, clauses.PERSISTS_ALL, () => values, effect);
    }
    if (!hasAll) return;
    this.stored = 'being written';
    effect.onReturn(() => (this.stored = 'durable'));
  }

  /** A split writes the first log of its new region, which can have a peer without data in the same round. */
  private isReplacedBySplit(disk: MemTree): boolean {
    return !isInitialized(this.peer.region) && storedRaftState(disk, this.peer.regionId).lastIndex > 0;
  }

  /** @param disk the disk after the write */
  onUnsyncedWrite(effect: Effect, disk: MemTree, batch: WriteBatch): void {
    const { peer, ready, stored } = this;
    if (stored === 'durable' || this.isReplacedBySplit(disk)) return;
    const isPersisting = batch.some((operation) => {
      const { kind, regionId } = recordIn(operation) ?? {};
      return this.added.has(operation) || (kind === 'raft state' && regionId === peer.regionId);
    });
    this.check(!isPersisting, clauses.SYNCS, () => ({ sync: [true, false] }), effect);
    const firstNew = ready.snapshot?.metadata?.index ?? ready.entries[0]?.index ?? Infinity;
    const { appliedIndex } = storedApplyState(disk, peer.regionId);
    const values = (): Values => ({ [`entry ${appliedIndex} in the log`]: ['durable', stored] });
    this.check(appliedIndex < firstNew, clauses.APPLIES_WHEN_STORED, values);
  }

  /** @param message is about to leave the store, from any peer */
  checkDurable(effect: Effect, message: Message): void {
    if (this.stored === 'durable') return;
    this.describe(` Your code sends "${describeInput(message)}".`);
    this.call.expect(clauses.SENDS_WHEN_DURABLE, { 'state of the ready': ['durable', this.stored] }, effect);
  }

  onSend(effect: Effect, message: Message): void {
    const expected = this.ready.messages[this.sent] ?? this.original.messages[this.sent];
    this.sent++;
    const values = (): Values => ({
      [`message ${this.sent}`]: printBoth(expected, message, (each) => (each ? describeInput(each) : 'nothing')),
    });
    this.check(equalValues(expected, message), clauses.SENDS_ALL, values, effect);
  }

  /** A function of `apply.ts` begins to apply `entries`. If they are the wrong ones, `clause` is broken. */
  onApply(applying: Call, entries: readonly Entry[], clause: Clause): void {
    if (entries.length > 0) this.checkInstalled();
    const { committedEntries } = this.ready;
    const expected = this.applying === 'done' && this.hasApplied ? [] : committedEntries;
    const isRight = entries.length === expected.length && entries.every(({ index }, i) => index === expected[i]!.index);
    const values = (): Values => ({ 'entries in this call': [showPositions(expected), showPositions(entries)] });
    this.check(isRight, clause, values);
    if (entries.length === 0) return;
    this.checkAppliedIndex(entries[0]!.index - 1);
    this.applying = 'still running';
    applying.onReturn(() => {
      this.applying = 'done';
      this.appliedIndex = this.peer.applyState.appliedIndex;
    });
  }

  /** A wrong index is the mistake of `handleReadies`, unless another function has left it. */
  private checkAppliedIndex(expected: number): void {
    const yours = this.peer.applyState.appliedIndex;
    const values = (): Values => ({ appliedIndex: [expected, yours] });
    this.check(yours === expected || yours === this.appliedIndex, KEEPS_APPLY_STATE, values);
  }

  private get hasApplied(): boolean {
    return this.peer.applyState.appliedIndex >= (this.ready.committedEntries[0]?.index ?? 0);
  }

  /** `handleReadies` itself answers a proposal. */
  onAnswer(proposal: Proposal, { outcome, effect }: Answer): void {
    const last = this.ready.committedEntries.at(-1) ?? this.ready.snapshot?.metadata;
    const { appliedIndex, truncatedTerm } = this.peer.applyState;
    const isDecided = proposal.index <= (last?.index ?? appliedIndex) || proposal.term < (last?.term ?? truncatedTerm);
    const values = (): Values => ({ [`proposal ${showPosition(proposal)}`]: [NO_ANSWER, outcome] });
    this.check(isDecided, clauses.LEAVES_WAITING, values, effect);
  }

  /** @param isWriting whether a write without a sync is in flight */
  onAdvance(effect: Effect, done: Ready, isWriting: boolean): void {
    const { ready, stored } = this;
    this.check(++this.advanced === 1, clauses.ADVANCES_ONCE, () => ({ calls: [1, this.advanced] }), effect);
    const isSame = equalValues({ ...this.original, messages: [] }, { ...done, messages: [] });
    this.check(isSame, clauses.ADVANCES_ONCE, () => ({ ready: printBoth<Ready>(ready, done, showReady) }), effect);
    let applying = ready.committedEntries.length === 0 ? 'done' : this.applying;
    // The solution may apply the entries in a function that has no contract.
    if (applying === 'not started' && this.hasApplied) applying = isWriting ? 'still running' : 'done';
    const values = (): Values => ({
      'log, term and vote': ['durable', stored],
      ...(ready.committedEntries.length > 0 && { 'applying entries': ['done', applying] }),
    });
    const clause = underCourseRule(clauses.ADVANCES_LAST, 'advanceLast', stored === 'durable');
    this.check(stored === 'durable' && applying === 'done', clause, values, effect);
    for (const check of this.atAdvance) check();
  }

  /** @param disk the disk after all writes of the round */
  checkDone(disk: MemTree): void {
    const { sent, advanced } = this;
    const { messages, hardState } = this.ready;
    this.check(sent >= messages.length, clauses.SENDS_IN_TIME, () => ({
      'messages sent so far': [messages.length, sent],
    }));
    this.check(advanced > 0, clauses.ADVANCES_IN_TIME, () => ({ 'calls so far': [1, advanced] }));
    const last = this.ready.committedEntries.at(-1);
    if (last === undefined || this.applying === 'done') this.checkAppliedIndex(last?.index ?? this.appliedIndex);
    if (hardState === undefined || equalValues(hardState, this.before.hardState) || this.isReplacedBySplit(disk))
      return;
    const stored = storedRaftState(disk, this.peer.regionId).hardState;
    const values = (): Values => ({ 'hard state on disk': [describeHardState(hardState), describeHardState(stored)] });
    const lacksOnlyCommit = stored?.term === hardState.term && stored.vote === hardState.vote;
    this.check(
      equalValues(hardState, stored),
      underCourseRule(clauses.STORES_COMMIT, 'storedCommit', lacksOnlyCommit),
      values,
    );
  }

  describe(more = ''): void {
    this.call.given(() => `${showPeer(this.peer)}: the ready has ${showReady(this.ready)}.${more}`);
  }

  private check(holds: boolean, clause: Clause, values: () => Values, effect?: Effect): void {
    if (holds) return;
    this.describe();
    this.call.check(holds, clause, values, effect);
  }
}

function showReady({ snapshot, entries, hardState, messages, committedEntries }: Ready): string {
  const parts = [
    snapshot?.metadata && `the snapshot ${showPosition(snapshot.metadata)}`,
    entries.length > 0 && nameEntries(entries, showPositions),
    hardState && `a hard state (${describeHardState(hardState)})`,
    messages.length > 0 && quantity(messages.length, 'message'),
    committedEntries.length > 0 &&
      `the committed ${committedEntries.length === 1 ? 'entry' : 'entries'} ${showPositions(committedEntries)}`,
  ];
  return parts.filter(Boolean).join('; ') || 'nothing';
}
