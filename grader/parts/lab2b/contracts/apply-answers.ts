/** Checks the answers that a call of `applyCommitted` gives to the proposals of one peer. */
import type { Call, Clause, Values } from '#grader/diagnosis/contracts/contract';
import { errorName, showPosition } from '#grader/diagnosis/contracts/show';
import { showList, showValue } from '#grader/diagnosis/contracts/values';
import { equalValues, printBoth } from '#harness/checkers/difference';
import type { EngineSnapshot } from '#kit/engine';
import { printRegion } from '#kit/store/region';
import type { Proposal } from '#kit/store/store-peer';
import { AdminCmdType, CmdType } from '#kit/wire/raft-command';

import { type AppliedPeer, type Progress, type Step, operationsOf } from './applied-peer';
import * as clauses from './apply-clauses';
import type { WatchedReaders } from './engine-calls';
import type { Round } from './handle-readies';
import { ANSWERS_ONCE, type Answer, NO_ANSWER, STALE, SUCCESS, UNKNOWN } from './proposals';
import { SHARED_READS } from './propose';

/** What the peers of a call share. */
interface Shared {
  readonly progress: Progress;
  readonly readers: WatchedReaders;
  /** The readers that were opened before the write was done. */
  readonly openedEarly: ReadonlySet<EngineSnapshot>;
}

export class AppliedProposals {
  /** The answered proposal that the latest entry has decided. */
  private latest: { readonly proposal: Proposal; readonly index: number } | undefined;

  constructor(
    private readonly call: Call,
    private readonly applied: AppliedPeer,
    private readonly shared: Shared,
  ) {
    applied.proposals.onAnswer((proposal, answer, earlier) => {
      if (!applied.isInAdmin) this.onAnswer(proposal, answer, earlier);
    });
  }

  /** The outcome of a proposal by the table in "Callbacks", and the entry that proves it. */
  private decide({ index, term }: Proposal): { readonly outcome: string; readonly step?: Step } {
    const step = this.applied.steps.find(({ entry }) => entry.index >= index || entry.term > term);
    if (step === undefined) return { outcome: NO_ANSWER };
    if (step.entry.index < index || step.entry.term !== term) return { outcome: STALE, step };
    return { outcome: step.refusal ? errorName(step.refusal) : SUCCESS, step };
  }

  private onAnswer(proposal: Proposal, answer: Answer, earlier: string | undefined): void {
    const { peer, steps } = this.applied;
    const { outcome, step } = this.decide(proposal);
    const check = this.checker(proposal, answer);
    check(earlier === undefined, ANSWERS_ONCE, () => ({ answers: [earlier, [earlier, answer.outcome]] }));
    // A snapshot has decided it, so it need not wait for an entry.
    const { truncatedIndex, truncatedTerm } = peer.applyState;
    if (steps.length === 0 && (proposal.index <= truncatedIndex || proposal.term < truncatedTerm)) return;
    const outcomes = (): Values => ({ answer: [outcome, answer.outcome] });
    if (step === undefined) return check(false, clauses.ANSWERS_ONLY_DECIDED, outcomes);
    const isOwn = step.entry.index === proposal.index && step.entry.term === proposal.term;
    // `checkApply` can have another result for a read than for the command whose entry it shares.
    const mayDiffer = isOwn && SHARED_READS.has(proposal.callback) && ![STALE, UNKNOWN].includes(answer.outcome);
    check(outcome === answer.outcome || mayDiffer, clauses.ANSWERS_TRULY, outcomes);
    const { write } = this.shared.progress;
    check(write === 'done', clauses.ANSWERS_AFTER_WRITE, () => ({ 'state of the write': ['done', write] }));
    this.checkOrder(proposal, step, check);
    if (isOwn) this.applied.checkAfterWrite(step);
    if (answer.outcome === SUCCESS) this.checkSuccess(proposal, step, answer, check);
    else check(!answer.reader, clauses.ANSWERS_COMPLETELY, () => ({ reader: ['none', 'a reader'] }));
  }

  private checkOrder(proposal: Proposal, { entry }: Step, check: Check): void {
    const { latest } = this;
    check(proposal.index >= (latest?.index ?? 0), clauses.ANSWERS_IN_ORDER, () => {
      const both = [proposal, latest!.proposal].map(showPosition);
      return { answers: [both, both.toReversed()] };
    });
    if (entry.index > (latest?.index ?? 0)) this.latest = { proposal, index: entry.index };
  }

  private checkSuccess({ callback }: Proposal, step: Step, { response, reader }: Answer, check: Check): void {
    const { header, responses, adminResponse } = response!;
    const isShared = SHARED_READS.has(callback);
    const types = isShared ? [CmdType.Snap] : (step.command?.requests ?? []).map(({ cmdType }) => cmdType);
    const isRead = types.includes(CmdType.Snap);
    const admin = isShared ? undefined : step.admin?.result.response;
    const expect = <Value>(
      label: string,
      expected: Value,
      yours: Value,
      show: (value: Value) => string = showValue,
    ): void =>
      check(equalValues(expected, yours), clauses.ANSWERS_COMPLETELY, () => ({
        [label]: printBoth(expected, yours, show),
      }));
    expect('term', step.entry.term, header?.currentTerm);
    expect(
      'responses',
      types,
      responses.map(({ cmdType }) => cmdType),
      showTypes,
    );
    expect('admin response', admin, adminResponse, (value) => showValue(value && AdminCmdType[value.cmdType]));
    expect('reader', isRead ? 'a reader' : 'none', reader ? 'a reader' : 'none');
    if (!isRead) return;
    // The region may be that of the entry, or a later one.
    const { peer, steps } = this.applied;
    const regions = [...steps.slice(steps.indexOf(step)).map(({ phase }) => phase.region), peer.region];
    const { region } = responses[types.indexOf(CmdType.Snap)]?.snap ?? {};
    check(
      regions.some((each) => equalValues(each, region)),
      clauses.ANSWERS_COMPLETELY,
      () => ({
        region: printBoth(step.phase.region, region, (each) => showValue(each && printRegion(each))),
      }),
    );
    if (reader !== undefined) this.checkReader(step, reader, check);
  }

  private checkReader(step: Step, reader: EngineSnapshot, check: Check): void {
    const { readers, openedEarly } = this.shared;
    const isOwn = readers.owned.delete(reader);
    check(isOwn, clauses.GIVES_FRESH_READER, () => ({ reader: ['a new reader', 'a closed or shared reader'] }));
    const { steps } = this.applied;
    const isStale =
      openedEarly.has(reader) &&
      steps.slice(0, steps.indexOf(step)).some((each) => !each.refusal && operationsOf(each).length > 0);
    check(!isStale, clauses.GIVES_FRESH_READER, () => ({ 'reader opened': ['after the write', 'before the write'] }));
  }

  /** The caller may give the answers, so they are missing only when it tells Raft that the work is done. */
  checkEnd(round: Round): void {
    const { call, applied } = this;
    const waits = (proposal: Proposal): boolean => this.decide(proposal).outcome === NO_ANSWER;
    call.given(() => applied.describe());
    applied.proposals.checkList(waits);
    const decided = applied.proposals.unanswered().filter((proposal) => !waits(proposal));
    round.taken.get(applied.peer)?.atAdvance.push(() => {
      for (const step of applied.steps) applied.checkAfterWrite(step);
      for (const proposal of decided) {
        const values = (): Values => ({ answer: [this.decide(proposal).outcome, NO_ANSWER] });
        this.checker(proposal)(round.answered.has(proposal.callback), clauses.ANSWERS_DECIDED, values);
      }
    });
  }

  private checker(proposal: Proposal, answer?: Answer): Check {
    return (holds, clause, values) => {
      if (holds) return;
      const { step } = this.decide(proposal);
      const decided = step === undefined ? '' : ` The entry ${step.show()} decides it.`;
      this.call.given(() => `${this.applied.describe()} The proposal ${showPosition(proposal)} was waiting.${decided}`);
      this.call.check(holds, clause, values, answer?.effect);
    };
  }
}

type Check = (holds: boolean, clause: Clause, values: () => Values) => void;

function showTypes(types: readonly CmdType[]): string {
  return showList(types.map((type) => CmdType[type]));
}
