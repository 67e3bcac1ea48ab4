import type { Call, Clause, Contracts, Effect, Values } from '#grader/diagnosis/contracts/contract';
import { showNotLeader, showPosition } from '#grader/diagnosis/contracts/show';
import { equalValues } from '#harness/checkers/difference';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import { TypeKVError } from '#kit/errors';
import { MAX_KEY_BYTES } from '#kit/limits';
import type { RaftStatus } from '#kit/raft/state';
import type { Callback } from '#kit/store/callback';
import { decodeCommand, encodeCommand } from '#kit/store/command';
import { describeCommand } from '#kit/store/describe-command';
import { hasPeer } from '#kit/store/region';
import type { PeerRaft, StorePeer } from '#kit/store/store-peer';
import { CmdType, type RaftCmdRequest } from '#kit/wire/raft-command';
import type * as Propose from '#labs/lab2b/propose';

import { type Position, keepsApplyState, showCommand, showPeer, showPositions } from './batches';
import { roundOf } from './handle-readies';
import { ANSWERS_ONCE, type Answer, STALE, watchAnswers, watchOwnList } from './proposals';

const VALIDATES: Clause = {
  broken: 'did not throw the right error for an invalid command',
  hint: 'Which column families and key lengths are valid? Do you check each put and delete before you propose?',
};
const REFUSES: Clause = {
  broken: 'did not refuse a command with the right error',
  hint: 'Why can this peer not propose the command, and what does the client need to know for its next attempt?',
  exam: {
    rule:
      "Only the leader proposes a command, and only if the command's term is not stale. Otherwise the peer " +
      'refuses at once, and names the leader if it can.',
    question: 'What happens to the command?',
  },
};
const PASSES_ERROR: Clause = {
  broken: 'caught an unexpected error from `raft.propose`, and did not rethrow that error',
  hint: 'Only one error of `raft.propose` becomes an answer for the client. Which one?',
};
const PROPOSES: Clause = {
  broken: 'did not propose a valid command',
  hint: 'What are the only reasons for a leader to keep a command out of the log? Does one of them apply here?',
};
const PROPOSES_COMMAND: Clause = {
  broken: 'did not propose the whole command exactly once',
  hint: 'The other stores know only the entry. Does it have everything that your function got?',
};
const WAITS: Clause = {
  broken: "proposed a command and answered at once, without waiting for the command's outcome",
  hint: 'The command is in one log now. What can still happen to its entry?',
};
const SHARES_UNSENT: Clause = {
  broken: 'reused an old log entry for a new read, although the entry was already sent or applied',
  hint:
    'An entry proves that this peer was the leader when the others stored it. Could they have stored it before ' +
    'the read began?',
};
const REMEMBERS: Clause = {
  broken: 'left the wrong proposals in `peer.proposals`',
  hint: 'Which commands wait for an answer now, with which index and term? May this call remove an earlier proposal?',
};

const PROPOSED = 'proposes it';

/** The reads that share the entry of another command, by their callbacks. */
export const SHARED_READS = new WeakSet<Callback>();

type Role = Pick<RaftStatus, 'role' | 'term' | 'leader'>;

/** An outcome that is correct for a call, and the clause that demands it. */
interface CorrectOutcome {
  readonly outcome: string;
  readonly clause: Clause;
}

export const PROPOSE: Contracts<typeof Propose> = {
  proposeCommand(call, peer, command, callback) {
    watchOwnList(call, peer);
    const watched = new ProposeCall(call, peer, command);
    watchAnswers(call, callback, (answer) => watched.onAnswer(answer));
    call.onReturn(() => watched.onReturn(callback));
    call.onThrow((error) => watched.onThrow(error));
    keepsApplyState(call, peer);
  },
};

/**
 * Checks one call of `proposeCommand`. The call must propose the command, unless it has a reason to refuse it. If it
 * has several reasons, it may choose any of them.
 */
class ProposeCall {
  private readonly countBefore: number;
  /** `undefined` if the run cannot afford a copy. */
  private readonly proposalsBefore: readonly Position[] | undefined;
  /** The state of the Raft node when the call began. */
  private readonly node: Role;
  /** The outcomes that are correct instead of a proposal. */
  private readonly refusals: CorrectOutcome[];
  private proposed: Position | undefined;
  private answered: string | undefined;
  /** Raft's status does not show a transfer, but a leader has no other reason to throw `NotLeader`. */
  private isTransferring = false;

  constructor(
    private readonly call: Call,
    private readonly peer: StorePeer,
    private readonly command: RaftCmdRequest,
  ) {
    const { role, term, leader } = roleOf(peer.raft);
    this.node = { role, term, leader };
    this.countBefore = peer.proposals.length;
    if (call.affords(this.countBefore))
      this.proposalsBefore = peer.proposals.map(({ index, term }) => ({ index, term }));
    this.refusals = refusalsFor(peer, command, this.node);
    call.given(() => this.describeInputs());
    call.watch(peer.raft, 'propose', (effect, data) => {
      effect.onThrow((error) => this.onRaftThrew(error));
      effect.onReturn(({ index, term }) => this.onProposed({ index, term }, data, effect));
    });
  }

  onAnswer({ outcome, response, effect }: Answer): void {
    const { call, peer } = this;
    const notLeader = response?.header?.error?.notLeader;
    const yours = notLeader === undefined ? outcome : showNotLeader(notLeader.leader);
    call.check(!this.answered, ANSWERS_ONCE, () => ({ answers: [this.answered, [this.answered, yours]] }), effect);
    call.check(!this.proposed, WAITS, () => ({ answer: ['none yet', yours] }), effect);
    this.expectOutcome(yours, effect);
    if (notLeader) call.expect(REFUSES, { 'region in the error': [peer.regionId, notLeader.regionId] }, effect);
    this.answered = yours;
  }

  onReturn(callback: Callback): void {
    const hasNoOutcome = this.proposed === undefined && this.answered === undefined;
    const isRead = this.command.requests.some(({ cmdType }) => cmdType === CmdType.Snap);
    if (hasNoOutcome && isRead && this.refusals.length === 0) return this.checkSharedRead(callback);
    if (hasNoOutcome) this.expectOutcome('returns without an answer');
    this.checkProposals();
  }

  onThrow(error: unknown): void {
    // Any other error is a crash, which has its own explanation.
    if (!(error instanceof TypeKVError)) return;
    const thrown = showThrown(error);
    this.expectOutcome(this.answered ? `${this.answered}, and ${thrown}` : thrown);
    this.checkProposals();
  }

  private describeInputs(): string {
    const { peer, command, node } = this;
    const shownCommand = showCommand(encodeCommand(command));
    const headerTerm = command.header?.term ?? 0;
    let state = `a ${node.role} in term ${node.term}`;
    if (this.isTransferring) state += ', and is transferring its leadership';
    if (node.role !== 'leader') state += `, and ${describeLeader(peer, node.leader)}`;
    return (
      `${showPeer(peer)}: it got a command (${shownCommand}) with term ${headerTerm} in its header. ` +
      `The peer is ${state}.`
    );
  }

  /** An error of `raft.propose` is a reason to refuse that was not known when the call began. */
  private onRaftThrew(error: unknown): void {
    const isNotLeader = error instanceof TypeKVError && error.code === 'NotLeader';
    if (!isNotLeader) {
      this.refusals.push({ outcome: showThrown(error), clause: PASSES_ERROR });
      return;
    }
    // `refusalsFor` has already listed the refusal of a peer that does not lead.
    if (this.node.role !== 'leader') return;
    this.isTransferring = true;
    this.refusals.push({ outcome: showNotLeader(undefined), clause: REFUSES });
  }

  private onProposed(position: Position, data: Uint8Array, effect: Effect): void {
    const { call, command } = this;
    this.expectOutcome(PROPOSED, effect);
    const entryCount = this.proposed === undefined ? 1 : 2;
    call.expect(PROPOSES_COMMAND, { entries: [1, entryCount] }, effect);
    call.expect(PROPOSES_COMMAND, commandDifference(encodeCommand(command), data), effect);
    this.proposed = position;
  }

  private expectOutcome(yours: string, effect?: Effect): void {
    if (this.refusals.some(({ outcome }) => outcome === yours)) return;
    const expected = this.refusals[0] ?? { outcome: PROPOSED, clause: PROPOSES };
    this.call.expect(expected.clause, { outcome: [expected.outcome, yours] }, effect);
  }

  /** `peer.proposals` must have the earlier proposals, and then the new one if there is one. */
  private checkProposals(): void {
    const { proposalsBefore, proposed, peer } = this;
    if (proposalsBefore === undefined) return this.checkEndOfProposals();
    const expected = proposed === undefined ? proposalsBefore : [...proposalsBefore, proposed];
    this.call.check(equalPositions(expected, peer.proposals), REMEMBERS, () => ({
      'peer.proposals': [showPositions(expected), showPositions(peer.proposals), showPositions(proposalsBefore)],
    }));
  }

  private checkEndOfProposals(): void {
    const { countBefore, proposed, peer } = this;
    const last = peer.proposals.at(-1);
    this.call.expect(REMEMBERS, {
      'peer.proposals.length': [countBefore + (proposed ? 1 : 0), peer.proposals.length, countBefore],
      ...(proposed && { 'last proposal': [showPosition(proposed), last && showPosition(last)] }),
    });
  }

  /** A read may share an entry that has not left the store. It need not have a proposal of its own then. */
  private checkSharedRead(callback: Callback): void {
    const { peer, call } = this;
    SHARED_READS.add(callback);
    const ownProposal = peer.proposals.findLast((proposal) => proposal.callback === callback);
    const shared = ownProposal ?? peer.proposals.at(-1);
    if (shared === undefined) return this.expectOutcome('returns without an answer');

    const { lastIndex, lastTerm } = endOfSentLog(peer);
    const isUnsent = shared.index > lastIndex || shared.term > lastTerm;
    const progress = shared.index <= peer.applyState.appliedIndex ? 'applied' : 'sent';
    call.check(isUnsent, SHARES_UNSENT, () => ({
      'entry of the read': ['an entry that was not sent yet', `${showPosition(shared)}, which is ${progress} already`],
    }));
  }
}

/** The last entry that may have left the store. The entries of a running round leave only with its messages. */
function endOfSentLog(peer: StorePeer): { readonly lastIndex: number; readonly lastTerm: number } {
  const round = roundOf(peer);
  if (round === undefined || round.hasSent) return peer.raftState;
  const ready = round.taken.get(peer);
  return ready === undefined ? peer.raftState : ready.before;
}

function equalPositions(expected: readonly Position[], yours: readonly Position[]): boolean {
  if (expected.length !== yours.length) return false;
  return yours.every(({ index, term }, i) => index === expected[i]!.index && term === expected[i]!.term);
}

/** `status` of a real node calls the solution, so its state is read directly. */
export function roleOf(raft: PeerRaft & { inspect?(): Role }): Role {
  return raft.inspect?.() ?? raft.status();
}

function describeLeader({ region }: StorePeer, leader: number): string {
  if (leader === 0) return 'knows no leader';
  return `follows peer ${leader}${hasPeer(region, leader) ? '' : ', which is not in `peer.region`'}`;
}

/** The reasons to refuse a command that are known before the call. A failure shows the first as the expected one. */
function refusalsFor({ region }: StorePeer, { header, requests }: RaftCmdRequest, node: Role): CorrectOutcome[] {
  const refusals: CorrectOutcome[] = [];
  const writes = requests.flatMap((request) => request.put ?? request.delete ?? []);
  const families: readonly string[] = DATA_COLUMN_FAMILIES;
  if (writes.some(({ cf }) => !families.includes(cf)))
    refusals.push({ outcome: 'throws UnknownColumnFamily', clause: VALIDATES });
  if (writes.some(({ key }) => key.length > MAX_KEY_BYTES))
    refusals.push({ outcome: 'throws KeyTooLarge', clause: VALIDATES });

  if (node.role !== 'leader') {
    const leader = region.peers.find(({ id }) => id === node.leader);
    refusals.push({ outcome: showNotLeader(leader), clause: REFUSES });
  }

  // Term 0 means that the command names no term, so it is never stale.
  const commandTerm = header?.term ?? 0;
  if (commandTerm !== 0 && commandTerm < node.term) refusals.push({ outcome: STALE, clause: REFUSES });
  return refusals;
}

function showThrown(error: unknown): string {
  return `throws ${error instanceof TypeKVError ? error.code : String(error)}`;
}

/** The shortest form in which two encoded commands differ: their descriptions, their headers, or all their fields. */
function commandDifference(expected: Uint8Array, yours: Uint8Array): Values {
  if (equalValues(expected, yours)) return {};
  const expectedCommand = decodeCommand(expected);
  const yourCommand = decodeCommand(yours);
  const expectedText = describeCommand(expected);
  const yourText = describeCommand(yours);
  if (expectedText !== yourText) return { command: [expectedText, yourText] };
  if (!equalValues(expectedCommand.header, yourCommand.header))
    return { header: [expectedCommand.header, yourCommand.header] };
  return { command: [expectedCommand, yourCommand] };
}
