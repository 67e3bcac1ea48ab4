/** The clauses that are common to the three functions that get an admin command on a leader. */
import type { Call, Clause, Effect } from '#grader/diagnosis/contracts/contract';
import { keepsApplyState } from '#grader/parts/lab2b/contracts/batches';
import { KEEPS_WAITING } from '#grader/parts/lab2b/contracts/proposals';
import { roleOf } from '#grader/parts/lab2b/contracts/propose';
import { errorName, showNotLeader, showPosition } from '#grader/diagnosis/contracts/show';
import { showList } from '#grader/diagnosis/contracts/values';
import { equalValues } from '#harness/checkers/difference';
import { equalBytes } from '#kit/bytes';
import { TypeKVError } from '#kit/errors';
import { describeConfChange } from '#kit/raft/message';
import type { Callback } from '#kit/store/callback';
import { encodeCommand } from '#kit/store/command';
import { describeCommand } from '#kit/store/describe-command';
import { printRange } from '#kit/store/region';
import type { RegionPeer, RegionRaft } from '#kit/store/region-peer';
import type { Proposal } from '#kit/store/store-peer';
import type { RaftCmdRequest, RaftCmdResponse } from '#kit/wire/raft-command';

import { regionFields, showPeer, sideBySide } from './fields';

const PROPOSES_NOTHING: Clause = {
  broken: 'proposed a command that must not enter the log',
  hint: 'Which commands does this function answer itself, at once? Can your code still reach a proposal for them?',
};
const LEAVES_NO_PROPOSAL: Clause = {
  broken: 'left a command in `peer.proposals`, although it had already answered that command',
  hint: 'This command has no entry. What will lab2b do with its callback when another entry gets that index?',
};
const PROPOSES_COMMAND: Clause = {
  broken: "did not give Raft the encoded command as the entry's data",
  hint: "Each peer checks and applies the command from the entry's data alone. What does it need to find there?",
};
const ADDS_PROPOSAL: Clause = {
  broken: 'did not add exactly one proposal, for the new entry, to `peer.proposals`',
  hint: 'How will lab2b find this callback when the entry is applied? Can it still find the earlier callbacks?',
};
const LEAVES_ANSWER: Clause = {
  broken: 'answered a proposed command before its entry was applied',
  hint: 'When does the peer learn the outcome of a proposed command? Who answers the callback then?',
};
const ANSWERS_ONCE: Clause = {
  broken: 'answered a command more than once',
  hint: 'What does your function do after it has answered?',
};
const ANSWERS_REFUSAL: Clause = {
  broken: 'did not give the right answer after Raft refused the proposal',
  hint: 'Raft refuses a proposal by throwing an error. Which answer does the sender need for this error?',
};
const FILLS_ANSWER: Clause = {
  broken: 'answered with the wrong region id',
  hint: "Where do you get the id of the peer's region?",
};
const STARTS_NO_TRANSFER: Clause = {
  broken: 'started a leader transfer, although this command needs no transfer',
  hint: 'In exactly which case does this function hand over the leadership?',
};
const CHANGES_NOTHING: Clause = {
  broken: "changed the region or Raft's members, although no entry was applied",
  hint: 'A command can still be lost after this function has returned. When may a region change?',
};

/** The answers to the errors with which Raft refuses a proposal. */
const REFUSALS: Readonly<Record<string, string>> = {
  NotLeader: showNotLeader(undefined),
  ConfChangeRefused: 'adminRefused',
};

/** Records what a call does with its peer and its callback. */
export class Proposing {
  /** The targets of `raft.transferLeader`. */
  readonly transfers: number[] = [];
  readonly answers: string[] = [];
  /** The code of the error with which Raft has refused. */
  refusal: string | undefined;
  /** The last response that the callback got. */
  response: RaftCmdResponse | undefined;
  /** The methods of Raft that were called to propose an entry, even if they threw. */
  private readonly attempts: string[] = [];
  private readonly entries: { readonly name: string; readonly data: Uint8Array }[] = [];
  private readonly waiting: readonly string[];
  private readonly encoded: Uint8Array;
  readonly term: number;

  constructor(
    private readonly call: Call,
    private readonly peer: RegionPeer,
    command: RaftCmdRequest,
    callback: Callback,
  ) {
    this.waiting = peer.proposals.map(showPosition);
    this.encoded = encodeCommand(command);
    const { role, term } = roleOf(peer.raft);
    this.term = term;
    this.describeGiven(role, command);
    this.watchCallback(callback);
    this.watchRaft(peer.raft);
    call.onThrow(() => {
      if (this.refusal === undefined) return;
      call.expect(ANSWERS_REFUSAL, { answer: [REFUSALS[this.refusal], 'an exception'] });
    });
    const fieldsBefore = regionFields(peer.region);
    call.onReturn(() => call.expect(CHANGES_NOTHING, sideBySide(fieldsBefore, regionFields(peer.region))));
    keepsApplyState(call, peer);
  }

  /** Says what the call got. The text is built only if a clause is broken. */
  private describeGiven(role: string, command: RaftCmdRequest): void {
    const { term } = this;
    const { region, self } = this.peer;
    const sentTerm = command.header?.term || term;
    this.call.given(() => {
      const standing = role === 'leader' ? 'leads' : `is a ${role} in`;
      const peers = showList(region.peers.map(showPeer));
      const sentences = [
        `Peer ${self.id} ${standing} region ${region.id} (${printRange(region)}; peers on stores: ${peers}).`,
        `It got the command: ${describeCommand(this.encoded)}.`,
      ];
      if (sentTerm !== term) sentences.push(`The command has term ${sentTerm}, and the peer is in term ${term}.`);
      const isTransferring = role === 'leader' && this.refusal === 'NotLeader';
      if (isTransferring) sentences.push('The peer is transferring its leadership.');
      return sentences.join(' ');
    });
  }

  private watchCallback(callback: Callback): void {
    this.call.watch(callback, 'answer', (_, response) => {
      this.response = response;
      this.answers.push(showAnswer(response));
    });
    this.call.watch(callback, 'outcomeUnknown', () => this.answers.push('outcomeUnknown'));
  }

  private watchRaft(raft: RegionRaft): void {
    const { call } = this;
    const record = (effect: Effect<Pick<Proposal, 'index' | 'term'>>, data: Uint8Array): void => {
      this.attempts.push(effect.method);
      effect.onReturn((entry) => this.entries.push({ name: showPosition(entry), data }));
      effect.onThrow((error) => {
        if (error instanceof TypeKVError && error.code in REFUSALS) this.refusal = error.code;
      });
    };
    call.watch(raft, 'propose', record);
    call.watch(raft, 'proposeConfChange', (effect, _, data) => record(effect, data));
    call.watch(raft, 'transferLeader', (_, target) => this.transfers.push(target));
    call.watch(raft, 'applyConfChange', (effect, change) =>
      call.expect(CHANGES_NOTHING, { applyConfChange: ['no call', describeConfChange(change)] }, effect),
    );
  }

  /** Checks that the command got exactly this answer, and was not proposed. */
  expectAnswer(clause: Clause, answer: string): void {
    const { call, peer, answers, response } = this;
    const values = {
      answer: [[answer], answers.length + this.entries.length > 0 ? answers : 'none before the return'],
      'new entries': [[], this.entries.map(({ name }) => name)],
    } as const;
    call.check(answers[0] === answer, clause, () => values);
    call.check(answers.length === 1, ANSWERS_ONCE, () => values);
    call.expect(PROPOSES_NOTHING, values);
    call.expect(peer.proposals.length > this.waiting.length ? LEAVES_NO_PROPOSAL : KEEPS_WAITING, {
      proposals: [this.waiting, peer.proposals.map(showPosition)],
    });
    const notLeader = response?.header?.error?.notLeader;
    if (notLeader) call.expect(FILLS_ANSWER, { regionId: [peer.regionId, notLeader.regionId] });
  }

  /** Checks that the command went to this method of Raft, and now waits for its entry unless Raft has refused it. */
  expectProposal(clause: Clause, method: keyof RegionRaft): void {
    const { call, answers, waiting } = this;
    call.check(equalValues(this.attempts, [method]), clause, () => ({
      'Raft methods called': [[method], this.attempts],
      ...(this.attempts.length === 0 && { answer: [[], answers] }),
    }));
    if (this.refusal !== undefined) return this.expectAnswer(ANSWERS_REFUSAL, REFUSALS[this.refusal]!);
    for (const { name, data } of this.entries) {
      call.check(equalBytes(data, this.encoded), PROPOSES_COMMAND, () => ({
        data: ['the encoded command', `other bytes (${describeCommand(data)})`],
      }));
      call.expect(LEAVES_ANSWER, { answer: [[], answers] });
      call.expect(ADDS_PROPOSAL, { proposals: [[...waiting, name], this.peer.proposals.map(showPosition), waiting] });
    }
  }

  expectNoTransfer(): void {
    this.call.expect(STARTS_NO_TRANSFER, { 'transfer targets': [[], this.transfers] });
  }
}

function showAnswer({ header }: RaftCmdResponse): string {
  const error = header?.error;
  if (error === undefined) return 'success';
  return error.notLeader ? showNotLeader(error.notLeader.leader) : errorName(error);
}
