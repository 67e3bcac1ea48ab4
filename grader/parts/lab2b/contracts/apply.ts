/**
 * The contract of lab2b's `apply.ts`. A call gets committed entries. It must write their effects and the new apply
 * states in one unsynced batch, wait for that write, and only then answer the proposals. This file checks the write.
 * `AppliedPeer` follows the entries of one peer, and `AppliedProposals` checks the answers.
 */
import {
  type Call,
  type Contracts,
  type Effect,
  OTHER_FUNCTIONS,
  underCourseRule,
} from '#grader/diagnosis/contracts/contract';
import { equalValues } from '#harness/checkers/difference';
import { peekData } from '#harness/simulation/disk/peek';
import type { Engine, EngineSnapshot, WriteBatch } from '#kit/engine';
import type { MemTree } from '#kit/engines/mem-tree';
import { quantity } from '#kit/quantity';
import { RAFT_COLUMN_FAMILY } from '#kit/store/layout';
import type * as Apply from '#labs/lab2b/apply';

import { AppliedPeer, type Progress, type Step, effectsOf, operationsOf } from './applied-peer';
import * as clauses from './apply-clauses';
import { AppliedProposals } from './apply-answers';
import { type Key, findWrongKey, keyValues, recordIn, storedApplyState } from './batches';
import { WatchedFailure, WatchedReaders } from './engine-calls';
import { type Round, roundOf } from './handle-readies';

/**
 * The page allows other divisions of the work between `handleReadies` and this file. So a function is checked if it
 * gets the engine and a list of `Committed`, in any order, perhaps with a batch that has operations already.
 */
export const APPLY: Contracts<typeof Apply> & { [OTHER_FUNCTIONS]: unknown } = {
  applyCommitted: (call, ...args) => checkIfApplying(call, args, { hasStubSignature: args.length === 2 }),
  [OTHER_FUNCTIONS]: (call: Call, ...args: unknown[]) => checkIfApplying(call, args, { hasStubSignature: false }),
};

interface Signature {
  /** A function with the stub's name and parameters must do the whole job. Any other may leave some to its caller. */
  readonly hasStubSignature: boolean;
}

interface ApplyArguments {
  readonly engine: Engine;
  readonly work: readonly Apply.Committed[];
  /** If the caller has passed a batch to which the function adds, the operations that it had at the call. */
  readonly callerBatch: WriteBatch | undefined;
}

function checkIfApplying(call: Call, args: readonly unknown[], { hasStubSignature }: Signature): void {
  const recognized = recognizeArguments(args);
  if (recognized === undefined) return;
  const { engine, work, callerBatch } = recognized;

  // The checks need the enclosing call of `handleReadies`, and a simulated disk.
  const round = roundOf(work[0]!.peer);
  const disk = peekData(engine);
  if (round === undefined || disk === undefined) return;

  // Of two functions that pass the list on, only the outer one is checked.
  if (round.isApplying) return;

  if (work.every(followsAppliedIndex) && !work.some(hasSkippedProposal)) {
    round.onApply(call, work, hasStubSignature);
    new ApplyCall(call, round, disk, callerBatch).watch(engine, work, { hasStubSignature });
  } else if (hasStubSignature) {
    // The function promises nothing for such inputs, but the round still checks what the caller has passed.
    round.onApply(call, work, hasStubSignature);
  }
}

/** Students choose the parameters of their own functions, so we recognize each argument by its shape. */
function recognizeArguments(args: readonly unknown[]): ApplyArguments | undefined {
  const engine = args.find(isEngine);
  const work = args.find(isCommittedList);
  if (engine === undefined || work === undefined) return undefined;
  const batch = args.find((arg): arg is WriteBatch => Array.isArray(arg) && arg !== work);
  return { engine, work, callerBatch: batch && [...batch] };
}

/** Whether `installSnapshot` or an earlier round has left a proposal behind that it had to remove. */
function hasSkippedProposal({ peer: { proposals, applyState } }: Apply.Committed): boolean {
  return proposals.some(({ index }) => index <= applyState.appliedIndex);
}

function isEngine(value: unknown): value is Engine {
  return typeof (value as Engine | undefined)?.snapshot === 'function';
}

function isCommittedList(value: unknown): value is Apply.Committed[] {
  return Array.isArray(value) && Boolean(value[0]?.peer) && Array.isArray(value[0].entries);
}

function followsAppliedIndex({ peer, entries }: Apply.Committed): boolean {
  const firstIndex = peer.applyState.appliedIndex + 1;
  return entries.every(({ index }, i) => index === firstIndex + i);
}

/** Checks one call of a function that applies entries. */
class ApplyCall {
  private readonly progress: Progress = { write: 'not started', hasReturned: false };
  private peers: readonly AppliedPeer[] = [];
  private readonly failure: WatchedFailure;

  /** @param disk the data before the next write of this call */
  constructor(
    private readonly call: Call,
    private readonly round: Round,
    private disk: MemTree,
    private readonly callerBatch: WriteBatch | undefined,
  ) {
    this.failure = new WatchedFailure(call);
  }

  watch(engine: Engine, work: readonly Apply.Committed[], { hasStubSignature }: Signature): void {
    const { call, round, progress } = this;
    // A reader that is opened before the write has completed can miss the effects of the entries.
    const openedEarly = new Set<EngineSnapshot>();
    const readers = new WatchedReaders(call, engine, (reader) => {
      if (progress.write !== 'done') openedEarly.add(reader);
    });
    this.peers = work.map((committed) => new AppliedPeer(call, committed, progress));
    const proposals = this.peers.map((peer) => new AppliedProposals(call, peer, { progress, readers, openedEarly }));
    call.given(() => this.describe());

    call.watch(engine, 'write', (effect, batch, { sync }) => {
      // `handleReadies` can write at the same time, and its own contract checks that write.
      if (round.hasMade(effect)) return;
      for (const peer of this.peers) effect.onReturn(peer.proposals.yieldToHost());
      this.onWrite(effect, batch, sync);
    });

    call.onThrow(() => {
      if (progress.write === 'failed') readers.checkNoneOpen();
    });

    call.onReturn((result) => {
      progress.hasReturned = true;
      if (progress.write === 'done') this.checkNothingLeft();
      if (!hasStubSignature) {
        // A student's own function may return the remaining work to its caller, or leave the write to it.
        if (result !== undefined) return;
        if (progress.write === 'not started') return this.checkWrittenBeforeAdvance();
      }
      this.checkWritten();
      for (const peer of this.peers) peer.checkState();
      for (const ofPeer of proposals) ofPeer.checkEnd(round);
      readers.checkNoneOpen();
    });
  }

  private describe(): string {
    const [first, ...more] = this.peers.filter(({ steps }) => steps.length > 0);
    const others = more.length > 0 ? ` It also got entries of ${quantity(more.length, 'other peer')}.` : '';
    return (first ?? this.peers[0]!).describe() + others;
  }

  private onWrite(effect: Effect, batch: WriteBatch, sync: boolean): void {
    const { call, progress, callerBatch } = this;
    this.failure.checkNone('writes', effect);
    this.failure.watch(effect);

    const isFirst = progress.write === 'not started';
    const writes = isFirst ? 1 : 'more than 1';
    call.expect(underCourseRule(clauses.WRITES_ONCE, 'twoWrites', true), { writes: [1, writes] }, effect);
    progress.write = 'in flight';
    effect.onReturn(() => (progress.write = 'done'));
    effect.onThrow(() => (progress.write = 'failed'));

    // The caller's batch can hold log entries. It is then the round's only synced write.
    const maySync = callerBatch !== undefined && this.round.syncedWrites === 0;
    if (!maySync) call.expect(clauses.DOES_NOT_SYNC, { sync: [false, Boolean(sync)] }, effect);

    const yours = this.disk.apply(batch);
    const steps = this.peers.map((peer) => peer.stepsIn({ before: this.disk, yours }));
    const ofCaller = isFirst && callerBatch !== undefined ? callerBatch : [];
    this.checkBatch(batch, ofCaller, steps, yours);
    this.disk = yours;
  }

  /**
   * @param ofCaller the operations that the batch had before this call
   * @param steps for each peer, the entries that the batch must apply
   * @param yours the disk after the student's batch
   */
  private checkBatch(
    batch: WriteBatch,
    ofCaller: WriteBatch,
    steps: readonly (readonly Step[])[],
    yours: MemTree,
  ): void {
    const effects = [...ofCaller, ...steps.flatMap(effectsOf)];
    const applyStates = countApplyStates(batch, effects);
    for (const [i, applied] of this.peers.entries())
      applied.checkBatch(steps[i]!, applyStates.get(applied.peer.regionId) ?? 0);
    // The expected index is right only together with the expected effects, so these come first.
    this.checkEffects(batch, effects, yours);
    for (const applied of this.peers) applied.checkStoredState(yours);
  }

  /** No further batch follows, so the steps that are left are missing from the last one. */
  private checkNothingLeft(): void {
    const steps = this.peers.map(({ unwritten }) => unwritten);
    this.checkBatch([], [], steps, this.disk);
  }

  /** @param effects the operations that the batch had before, and the changes of all commands that take effect */
  private checkEffects(batch: WriteBatch, effects: WriteBatch, yours: MemTree): void {
    const disks = { before: this.disk, expected: this.disk.apply(effects), yours };
    const wrong = findWrongKey(this.keysToCompare(batch, effects), disks);
    if (wrong === undefined) return;

    const steps = this.peers.flatMap((peer) => peer.written).filter((step) => valuesWritten(step, wrong).length > 0);
    const description = describeLastChanges(steps);
    this.call.given(() => `${this.describe()} ${description}`);

    // If the wrong value is that of a command which `checkApply` has refused, we can name the mistake more exactly.
    const found = yours.shared(wrong.cf, wrong.key);
    const refusedValues = steps
      .filter(({ refusal }) => refusal !== undefined)
      .flatMap((step) => valuesWritten(step, wrong));
    const hasAppliedRefused = refusedValues.some((value) => equalValues(found, value));
    const clause = hasAppliedRefused ? clauses.SKIPS_REFUSED : clauses.HAS_EFFECTS;
    this.call.check(false, clause, () => keyValues(wrong, disks));
  }

  /** The keys that should change, and the data that did. The peers' apply states have checks of their own. */
  private keysToCompare(batch: WriteBatch, effects: WriteBatch): WriteBatch {
    const regionIds = new Set(this.peers.map(({ peer }) => peer.regionId));
    const changedData = batch.filter(({ cf }) => cf !== RAFT_COLUMN_FAMILY);
    return [...effects, ...changedData].filter((operation) => {
      const record = recordIn(operation);
      const isOwnApplyState = record?.kind === 'apply state' && regionIds.has(record.regionId!);
      return !isOwnApplyState;
    });
  }

  private checkWrittenBeforeAdvance(): void {
    const { call, round } = this;
    for (const { peer, steps } of this.peers)
      round.taken.get(peer)?.atAdvance.push(() => {
        const isWritten = storedApplyState(round.disk, peer.regionId).appliedIndex >= (steps[0]?.entry.index ?? 0);
        call.check(isWritten, clauses.WRITES_IN_TIME, () => ({ 'writes so far': [1, 0] }));
      });
  }

  private checkWritten(): void {
    const { write } = this.progress;
    if (write === 'not started' && this.peers.some(({ steps }) => steps.length > 0))
      this.call.expect(clauses.WRITES_IN_TIME, { 'writes so far': [1, 0] });
    this.call.check(write !== 'in flight', clauses.WAITS_FOR_WRITE, () => ({ 'state of the write': ['done', write] }));
  }
}

/** The values that the command of a step gives a key. A delete gives `undefined`. */
function valuesWritten(step: Step, { cf, key }: Key): (Uint8Array | undefined)[] {
  return operationsOf(step)
    .filter((operation) => operation.cf === cf && equalValues(operation.key, key))
    .map((operation) => ('value' in operation ? operation.value : undefined));
}

function describeLastChanges(steps: readonly Step[]): string {
  if (steps.length === 0) return 'No entry changes this key.';
  const lastTwo = steps.slice(-2).map((step) => step.show());
  return `This key is last changed by ${lastTwo.join(' and ')}.`;
}

/** Counts the apply states in `batch` by region, without those of `others`: a split writes one for its new region. */
function countApplyStates(batch: WriteBatch, others: WriteBatch): Map<number, number> {
  const counts = new Map<number, number>();
  const add = (operations: WriteBatch, amount: number): void => {
    for (const { kind, regionId = 0 } of operations.flatMap((operation) => recordIn(operation) ?? []))
      if (kind === 'apply state') counts.set(regionId, (counts.get(regionId) ?? 0) + amount);
  };
  add(batch, 1);
  add(others, -1);
  return counts;
}
