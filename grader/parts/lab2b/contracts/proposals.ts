/** Follows the proposals of a peer during one call, and prints their answers. */
import type { Call, Clause, Effect } from '#grader/diagnosis/contracts/contract';
import { errorName } from '#grader/diagnosis/contracts/show';
import type { EngineSnapshot } from '#kit/engine';
import type { Callback } from '#kit/store/callback';
import type { Proposal, StorePeer } from '#kit/store/store-peer';
import type { RaftCmdResponse } from '#kit/wire/raft-command';

import { showPositions } from './batches';

export const [NO_ANSWER, SUCCESS, STALE, UNKNOWN] = ['no answer', 'success', 'StaleCommand', 'outcomeUnknown'];

/** A call of a callback. */
export interface Answer {
  /** `SUCCESS`, `UNKNOWN`, or the name of an error. */
  readonly outcome: string;
  readonly effect: Effect;
  readonly response?: RaftCmdResponse;
  readonly reader?: EngineSnapshot | undefined;
}

export function watchAnswers(call: Call, callback: Callback, listen: (answer: Answer) => void): void {
  call.watch(callback, 'outcomeUnknown', (effect) => listen({ outcome: UNKNOWN, effect }));
  call.watch(callback, 'answer', (effect, response, reader) => {
    const error = response.header?.error;
    listen({ outcome: error === undefined ? SUCCESS : errorName(error), effect, response, reader });
  });
}

export const ANSWERS_ONCE: Clause = {
  broken: 'answered a command twice',
  hint: 'After you have called a callback, can your code reach it again, in this call or in a later one?',
};
const REMOVES_DECIDED: Clause = {
  broken: 'kept a proposal in `peer.proposals`, although the proposal was already answered',
  hint: 'Which proposals does this call decide? Do you remove each of them, even from the middle of `peer.proposals`?',
};
export const KEEPS_WAITING: Clause = {
  broken: 'dropped a proposal that is still waiting for its answer',
  hint: 'Which proposals can still take effect? Remember that new ones can arrive while you wait for the disk.',
};

const HAS_OWN_LIST: Clause = {
  broken: 'gave two peers the same array as `peer.proposals`',
  hint: 'If one peer adds a proposal to this array, what does the other peer find in it?',
  corrupts: true,
};

/** For each list of proposals, the first call that has given it to a peer, and all peers that have got it. */
const lists = new WeakMap<readonly Proposal[], { readonly creator: Call; readonly peers: Set<StorePeer> }>();

/** Call it before the function runs. Peers may share a list as long as it stays empty. */
export function watchOwnList(call: Call, peer: StorePeer): void {
  const old = peer.proposals;
  call.onReturn(() => {
    const list = peer.proposals;
    if (list !== old && !lists.has(list)) lists.set(list, { creator: call, peers: new Set() });
    const known = lists.get(list);
    known?.peers.add(peer);
    if (known === undefined || list.length === 0) return;
    const owners = [...known.peers].filter(({ proposals }) => proposals === list);
    known.creator.expect(HAS_OWN_LIST, { 'peers with this array': [1, owners.length] });
  });
}

/** @param earlier the outcome of an earlier answer to the same proposal */
type AnswerListener = (proposal: Proposal, answer: Answer, earlier: string | undefined) => void;

export class WatchedProposals {
  /** The proposals that were in `peer.proposals` at some time, by their callbacks. */
  private readonly seen = new Map<Callback, Proposal>();
  private readonly answers = new Map<Callback, string>();
  /** Whether the host has removed the peer. It then answers the proposals itself. */
  private isRemoved = false;
  private listen: AnswerListener | undefined;

  constructor(
    private readonly call: Call,
    private readonly peer: StorePeer,
  ) {
    this.watchNew();
    watchOwnList(call, peer);
  }

  onAnswer(listen: AnswerListener): void {
    this.listen = listen;
  }

  /** The host can add proposals, or remove the peer, from now until the returned function is called. */
  yieldToHost(): () => void {
    const { length } = this.peer.proposals;
    return () => {
      this.isRemoved ||= length > 0 && this.peer.proposals.length === 0;
      this.watchNew();
    };
  }

  private watchNew(): void {
    for (const proposal of this.peer.proposals) {
      const { callback } = proposal;
      if (this.seen.has(callback)) continue;
      this.seen.set(callback, proposal);
      watchAnswers(this.call, callback, (answer) => {
        this.listen?.(proposal, answer, this.answers.get(callback));
        this.answers.set(callback, answer.outcome);
      });
    }
  }

  unanswered(): Proposal[] {
    return this.isRemoved ? [] : [...this.seen.values()].filter(({ callback }) => !this.answers.has(callback));
  }

  /** Checks that `peer.proposals` has the proposals that wait, in their order, and none that was answered. */
  checkList(waits: (proposal: Proposal) => boolean): void {
    if (this.isRemoved) return;
    const expected = this.unanswered().filter(waits);
    const yours = this.peer.proposals.filter(({ callback }) => this.seen.has(callback));
    const values = () => ({
      'peer.proposals': [
        showPositions(expected),
        showPositions(yours),
        showPositions([...this.seen.values()]),
      ] as const,
    });
    this.call.check(!yours.some(({ callback }) => this.answers.has(callback)), REMOVES_DECIDED, values);
    const kept = yours.filter(waits);
    this.call.check(
      expected.every(({ callback }, i) => kept[i]?.callback === callback),
      KEEPS_WAITING,
      values,
    );
  }
}
