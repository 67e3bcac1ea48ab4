/** Follows the entries of one peer through a call of `applyCommitted`. */
import type { Call, Clause, Effect, Values } from '#grader/diagnosis/contracts/contract';
import { nameEntries, showPosition } from '#grader/diagnosis/contracts/show';
import { equalValues } from '#harness/checkers/difference';
import { keyId } from '#kit/bytes';
import type { WriteBatch, WriteOperation } from '#kit/engine';
import type { MemTree } from '#kit/engines/mem-tree';
import { commandOf, decodeCommand, encodeCommand } from '#kit/store/command';
import type { DurableApplyState } from '#kit/store/records';
import type { AppliedAdmin, StorePeer } from '#kit/store/store-peer';
import type { RegionError } from '#kit/wire/error';
import type { Region } from '#kit/wire/meta';
import type { Entry } from '#kit/wire/raft';
import type { RaftCmdRequest } from '#kit/wire/raft-command';
import type { Committed } from '#labs/lab2b/apply';

import * as clauses from './apply-clauses';
import { type Disks, recordIn, showCommand, showPeer, showPositions, stateValues, storedApplyState } from './batches';
import { WatchedProposals } from './proposals';
import { keyName } from './taken-ready';

/** The state of the call and of its write. */
export interface Progress {
  write: 'not started' | 'in flight' | 'done' | 'failed';
  hasReturned: boolean;
}

/** The part of a call between two admin commands. The region is the same throughout, and so is `checkApply`. */
interface Phase {
  readonly region: Region;
  /** The results of `checkApply`, by `commandId`. */
  readonly checked: Map<string, RegionError | undefined>;
}

function commandId(command: RaftCmdRequest): string {
  return keyId(encodeCommand(command));
}

/** An entry, and what the peer's methods have returned for it. */
export class Step {
  readonly command?: RaftCmdRequest;
  private readonly id: string;
  /** Whether `checkApply` got the command in an earlier phase, whose result no longer counts. */
  wasCheckedEarly = false;
  /** The result of `applyAdmin`. `afterWrites` counts the calls of its `afterWrite`, if they can be counted. */
  admin:
    | {
        readonly result: AppliedAdmin;
        readonly added: WriteBatch;
        readonly applyState: DurableApplyState;
        afterWrites: number | undefined;
      }
    | undefined;

  constructor(
    readonly entry: Entry,
    public phase: Phase,
  ) {
    const data = commandOf(entry);
    this.command = data.length > 0 ? decodeCommand(data) : undefined;
    this.id = this.command ? commandId(this.command) : '';
  }

  enter(phase: Phase): void {
    this.wasCheckedEarly ||= this.isChecked;
    this.phase = phase;
  }

  get isChecked(): boolean {
    return this.command === undefined || this.phase.checked.has(this.id);
  }

  get refusal(): RegionError | undefined {
    return this.command && this.phase.checked.get(this.id);
  }

  show(): string {
    const refused = this.refusal ? ', refused by checkApply' : '';
    return `${showPosition(this.entry)} (${showCommand(commandOf(this.entry))}${refused})`;
  }
}

/** The changes that the command of a step asks for. */
export function operationsOf({ command, admin }: Step): WriteBatch {
  if (admin !== undefined) return admin.added;
  return (command?.requests ?? []).flatMap((request): WriteOperation[] => {
    const target = request.put ?? request.delete;
    return target === undefined ? [] : [{ type: request.put ? 'put' : 'delete', ...target } as WriteOperation];
  });
}

/** The changes of the commands that were not refused. */
export function effectsOf(steps: readonly Step[]): WriteBatch {
  return steps.flatMap((step) => (step.refusal === undefined ? operationsOf(step) : []));
}

export class AppliedPeer {
  readonly peer: StorePeer;
  readonly steps: readonly Step[];
  readonly proposals: WatchedProposals;
  /** Whether code of a later part is running, for which the call is not responsible. */
  isInAdmin = false;
  private readonly before: DurableApplyState;
  /** `peer.applyState` after the latest admin command. */
  private afterAdmin: DurableApplyState;
  private phase: Phase;
  private writtenCount = 0;

  constructor(
    private readonly call: Call,
    { peer, entries }: Committed,
    private readonly progress: Progress,
  ) {
    this.peer = peer;
    this.proposals = new WatchedProposals(call, peer);
    this.before = this.afterAdmin = peer.applyState;
    this.phase = { region: peer.region, checked: new Map() };
    this.steps = entries.map((entry) => new Step(entry, this.phase));
    call.watch(peer, 'checkApply', (effect, command) =>
      effect.onReturn((refusal) => this.phase.checked.set(commandId(command), refusal)),
    );
    call.watch(peer, 'applyAdmin', (effect, entry, command, batch) => this.onAdmin(effect, entry, command, batch));
  }

  get written(): readonly Step[] {
    return this.steps.slice(0, this.writtenCount);
  }

  get unwritten(): readonly Step[] {
    return this.steps.slice(this.writtenCount);
  }

  /**
   * The steps that a batch is meant to apply. A solution may leave the others for later batches, and an applied index
   * that included those would lose their effects in a crash.
   */
  stepsIn({ before, yours }: Omit<Disks, 'expected'>): readonly Step[] {
    const { unwritten } = this;
    const { appliedIndex } = storedApplyState(yours, this.peer.regionId);
    const claimed = unwritten.filter(({ entry }) => entry.index <= appliedIndex).length;
    // The keys in which the batch differs from the effects of the first `count` steps.
    const differing = new Set<string>();
    const compare = (operation: WriteOperation, value: Uint8Array | undefined): void => {
      if (equalValues(value, yours.shared(operation.cf, operation.key))) differing.delete(keyName(operation));
      else if (recordIn(operation)?.kind !== 'apply state') differing.add(keyName(operation));
    };
    for (const each of effectsOf(unwritten)) compare(each, before.shared(each.cf, each.key));
    for (const [count, step] of unwritten.entries()) {
      if (count >= claimed && differing.size === 0) return unwritten.slice(0, count);
      for (const each of effectsOf([step])) compare(each, each.type === 'put' ? each.value : undefined);
    }
    if (differing.size === 0) return unwritten;

    // The effects are wrong in any case. Compare them with the commands that the call has reached.
    const end = unwritten.findIndex((step, i) => i >= claimed && !step.isChecked);
    return end > 0 ? unwritten.slice(0, end) : unwritten;
  }

  private onAdmin(effect: Effect<AppliedAdmin>, entry: Entry, command: RaftCmdRequest, batch: WriteBatch): void {
    const step = this.steps.find((each) => each.entry.index === entry.index);
    if (step === undefined) return;
    this.checkAsked(step);
    const isDue = step.command?.adminRequest !== undefined && step.refusal === undefined;
    const [expected, calls] = [isDue ? 1 : 0, step.admin ? 2 : 1];
    this.check(calls === expected, clauses.APPLIES_ADMIN, () => ({ calls: [expected, calls] }), { step, effect });
    const commands = (): Values => ({ command: [step.command, command] });
    this.check(equalValues(step.command, command), clauses.APPLIES_ADMIN, commands, { step, effect });
    const { appliedIndex } = this.peer.applyState;
    const indexes = (): Values => ({ appliedIndex: [`${entry.index - 1} or ${entry.index}`, appliedIndex] });
    const isCurrent = appliedIndex === entry.index - 1 || appliedIndex === entry.index;
    this.check(isCurrent, clauses.INDEX_IS_CURRENT, indexes, { step, effect });
    this.checkState(appliedIndex);
    const { length } = batch;
    this.isInAdmin = true;
    effect.onReturn((result) => {
      this.isInAdmin = false;
      step.admin = { result, added: batch.slice(length), applyState: this.peer.applyState, afterWrites: undefined };
      this.watchAfterWrite(step);
      this.afterAdmin = this.peer.applyState;
      this.phase = { region: this.peer.region, checked: new Map() };
      for (const later of this.steps) if (later.entry.index > entry.index) later.enter(this.phase);
    });
  }

  /** `Call.watch` would miss a function that is taken out of the result in a parameter list, so it is replaced. */
  private watchAfterWrite(step: Step): void {
    const admin = step.admin!;
    const { afterWrite } = admin.result;
    const watched = (): void => {
      const { write, hasReturned } = this.progress;
      // If the function has returned without a write, its caller writes.
      if (write !== 'done' && !hasReturned)
        this.check(false, clauses.RUNS_AFTER_WRITE, () => ({ 'state of the write': ['done', write] }), { step });
      admin.afterWrites!++;
      const resume = this.proposals.yieldToHost();
      this.isInAdmin = true;
      afterWrite!.call(admin.result);
      this.isInAdmin = false;
      resume();
    };
    if (afterWrite !== undefined && Reflect.set(admin.result, 'afterWrite', watched)) admin.afterWrites = 0;
  }

  checkAfterWrite(step: Step): void {
    const calls = step.admin?.afterWrites ?? 1;
    this.check(calls === 1, clauses.RUNS_AFTER_WRITE, () => ({ 'calls of afterWrite so far': [1, calls] }), { step });
  }

  private checkAsked(step: Step): void {
    const yours = step.wasCheckedEarly ? 'called before an earlier admin command' : 'not yet called';
    this.check(step.isChecked, clauses.ASKS_FIRST, () => ({ checkApply: ['called just before', yours] }), { step });
  }

  /**
   * @param steps the first of the unwritten steps, which the batch must apply
   * @param records how many apply states of this peer the call has added itself
   */
  checkBatch(steps: readonly Step[], records: number): void {
    this.writtenCount += steps.length;
    this.check(this.steps.length > 0 || records <= 0, clauses.SKIPS_IDLE_PEER, () => ({
      'apply state records': [0, records],
    }));
    for (const step of steps) {
      this.checkAsked(step);
      const isMissing = step.command?.adminRequest && !step.refusal && !step.admin;
      this.check(!isMissing, clauses.APPLIES_ADMIN_IN_TIME, () => ({ 'calls so far': [1, 0] }), { step });
    }
  }

  /** @param disk the disk after the call's batches so far */
  checkStoredState(disk: MemTree): void {
    const last = this.written.at(-1);
    if (last === undefined) return;
    const admin = this.written.findLast((step) => step.admin)?.admin;
    const expected = { ...(admin?.applyState ?? this.before), appliedIndex: last.entry.index };
    const values = stateValues(expected, storedApplyState(disk, this.peer.regionId), this.before);
    this.check(isEqual(values), clauses.STORES_INDEX, () => values);
  }

  /** @param appliedIndex if the call has not applied all entries yet */
  checkState(appliedIndex?: number): void {
    const expected = { ...this.expectedState(), ...(appliedIndex !== undefined && { appliedIndex }) };
    const values = stateValues(expected, this.peer.applyState, this.before);
    this.check(isEqual(values), clauses.UPDATES_STATE, () => values);
  }

  private expectedState(): DurableApplyState {
    return { ...this.afterAdmin, appliedIndex: this.steps.at(-1)?.entry.index ?? this.before.appliedIndex };
  }

  /** The sentences about this peer, and about the entry that matters. */
  describe(step?: Step): string {
    const entries = this.steps.map(({ entry }) => entry);
    const got = `${showPeer(this.peer)}: it got ${nameEntries(entries, showPositions)}.`;
    return step === undefined ? got : `${got} The entry in question is ${step.show()}.`;
  }

  private check(
    holds: boolean,
    clause: Clause,
    values: () => Values,
    about: { step?: Step; effect?: Effect } = {},
  ): void {
    if (holds) return;
    this.call.given(() => this.describe(about.step));
    this.call.check(holds, clause, values, about.effect);
  }
}

function isEqual(values: Values): boolean {
  return Object.values(values).every(([expected, yours]) => expected === yours);
}
