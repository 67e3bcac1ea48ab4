/** What a change of role must leave behind. Several functions promise each of these. */
import type { Call, Clause } from '#grader/diagnosis/contracts/contract';
import { ascending } from '#kit/raft/conf-state';
import type { RaftState, Role } from '#kit/raft/state';
import { type Message, MessageType } from '#kit/wire/raft';

import { type Before, type Part, expectSent, isMajority, otherMembers } from './node-call';
import { expectNothingShared } from './shared-progress';

const RESTARTS_TIMER: Clause = {
  broken: 'did not restart the election timer',
  hint: 'How long should this node wait from now on before it starts an election?',
};
const TIMEOUT_IN_RANGE: Clause = {
  broken: 'left a value in `electionTimeout` that is outside the allowed range',
  hint: 'What are the shortest and the longest timeout, and which values does `random` return?',
};
const DRAWS_TIMEOUT: Clause = {
  broken: 'kept the old election timeout instead of drawing a new timeout',
  hint: 'Two nodes have drawn the same timeout. What keeps them from splitting the vote again and again?',
};
const TAKES_ROLE: Clause = {
  broken: 'left a wrong value in `role`, `term` or `leader`',
  hint: 'After the event, which role and which term does this node have? Can it know the leader?',
};
const ONE_VOTE_PER_TERM: Clause = {
  broken: 'left a wrong value in `vote`',
  hint: 'A vote belongs to one term. For whom has this node voted in the term that it is in now?',
  exam: {
    rule: 'A vote lasts exactly as long as its term, whatever happens to the role. A candidate votes for itself.',
    question: 'What is the node’s `vote` afterwards?',
  },
};
const FORGETS_ROLE: Clause = {
  broken: 'left an old value in `votes`, `progress` or `transferTarget` when the role changed',
  hint: 'Which fields are valid only during one election, or only while the node is the leader?',
};
const COUNTS_FROM_ZERO: Clause = {
  broken: "left a value other than 0 in the new leader's `electionElapsed`",
  hint: 'When is the first quorum check of a new leader due?',
};
const HAS_RECORDS: Clause = {
  broken: 'did not create exactly one `Progress` for each member',
  hint: 'Whose copies of an entry count toward a majority?',
};
const STARTS_PROGRESS: Clause = {
  broken: 'gave the new leader wrong initial values in `progress`',
  hint: 'What does a new leader know about the log of this member, and what does it have to guess?',
};
const REQUESTS_VOTES: Clause = {
  broken: 'did not send exactly one vote request to each of the other members',
  hint: 'Whose votes does a candidate have to ask for?',
};
const NAMES_LAST_ENTRY: Clause = {
  broken: "sent a vote request without the index and term of the candidate's last entry",
  hint: 'What does a voter need in order to compare the two logs?',
};
const RECORDS_OWN_VOTE: Clause = {
  broken: "did not record the candidate's own vote in `votes`, so this vote was not counted",
  hint: 'Where does your code look when it counts the votes?',
};

/** The parts of the state that a change of role affects. */
export const ROLE_CHANGE: readonly Part[] = ['term', 'role', 'timer'];

/**
 * The timeout that resulted from a node's latest call of `random`, as soon as it is known. A node is missing if its
 * code reads `random` in a way that `Call.watch` does not see.
 */
const drawnTimeouts = new WeakMap<RaftState, number | undefined>();

/**
 * Call it before the function runs. The result checks that the election timer has restarted since, with a new timeout.
 * @param mayKeep what the function may leave unchanged: the length of the timeout, or the whole timer
 */
export function watchTimer(call: Call, state: RaftState, mayKeep?: 'timeout' | 'timer'): () => void {
  const { config, electionElapsed, electionTimeout } = state;
  let hasDrawn = false;
  call.watch(config, 'random', () => {
    hasDrawn = true;
    drawnTimeouts.set(state, undefined);
  });
  return () => {
    const timeout = state.electionTimeout;
    if (mayKeep === 'timer' && state.electionElapsed === electionElapsed && timeout === electionTimeout) return;
    call.expect(RESTARTS_TIMER, { electionElapsed: [0, state.electionElapsed, electionElapsed] });
    // A timeout that may stay is the work of an earlier call.
    if (mayKeep === undefined || timeout !== electionTimeout) expectTimeoutInRange(call, state);
    if (!drawnTimeouts.has(state)) return;
    const drawn = drawnTimeouts.get(state) ?? timeout;
    drawnTimeouts.set(state, drawn);
    if (mayKeep !== undefined) return;
    call.check(timeout !== electionTimeout || (hasDrawn && timeout === drawn), DRAWS_TIMEOUT, () => ({
      electionTimeout: ['a new random value', `still ${timeout}`],
    }));
  };
}

export function expectTimeoutInRange(call: Call, state: RaftState): void {
  const [timeout, min] = [state.electionTimeout, state.config.electionTicks];
  call.check(Number.isInteger(timeout) && timeout >= min && timeout < 2 * min, TIMEOUT_IN_RANGE, () => ({
    electionTimeout: [`${min} to ${2 * min - 1}`, timeout],
  }));
}

interface Standing {
  readonly role: Role;
  readonly term: number;
  readonly leader: number;
  readonly vote: number;
}

function expectStanding(call: Call, state: RaftState, before: Before, expected: Standing): void {
  call.expect(TAKES_ROLE, {
    role: [expected.role, state.role, before.role],
    term: [expected.term, state.term, before.term],
    leader: [expected.leader, state.leader, before.leader],
  });
  call.expect(ONE_VOTE_PER_TERM, { vote: [expected.vote, state.vote, before.vote] });
}

function expectForgotten(call: Call, state: RaftState): void {
  const { votes, progress, role, config } = state;
  const voters = [...votes.keys()];
  call.expect(FORGETS_ROLE, {
    ...(role === 'candidate' && { 'other ids in votes': [[], voters.filter((voter) => voter !== config.id)] }),
    ...(role !== 'leader' && { 'ids in progress': [[], [...progress.keys()]] }),
    transferTarget: [0, state.transferTarget],
  });
}

export function expectFollower(call: Call, state: RaftState, before: Before, term: number, leader: number): void {
  expectStanding(call, state, before, { role: 'follower', term, leader, vote: term === before.term ? before.vote : 0 });
  if (before.role !== 'follower') expectForgotten(call, state);
}

export function expectCandidate(call: Call, state: RaftState, before: Before): void {
  const { id } = state.config;
  expectStanding(call, state, before, { role: 'candidate', term: before.term + 1, leader: 0, vote: id });
  expectForgotten(call, state);
  if (state.votes.get(id) !== true)
    suspectVotes(state, (votes) => call.expect(RECORDS_OWN_VOTE, { [`votes.get(${id})`]: [true, votes.get(id)] }));
}

export function expectLeader(call: Call, state: RaftState, before: Before, term: number, vote: number): void {
  const { id, checkQuorum } = state.config;
  expectStanding(call, state, before, { role: 'leader', term, leader: id, vote });
  expectForgotten(call, state);
  if (checkQuorum) call.expect(COUNTS_FROM_ZERO, { electionElapsed: [0, state.electionElapsed] });
  call.expect(HAS_RECORDS, { 'ids in progress': [ascending(state.members), ascending([...state.progress.keys()])] });
  expectNothingShared(call, state);
  const last = before.log.lastIndex;
  for (const [member, { match, next, probing, inflight, active }] of state.progress)
    call.expect(STARTS_PROGRESS, {
      [`match of ${member}`]: [member === id ? last : 0, match],
      next: [last + 1, next],
      ...(member !== id && { probing: [true, probing], inflight: [[], inflight] }),
      ...(member !== id && checkQuorum && { active: [false, active] }),
    });
}

/** Call it before the function runs. The result checks that the node has started an election since. */
export function watchCampaign(call: Call, state: RaftState): (before: Before, sent: readonly Message[]) => void {
  const expectRestart = watchTimer(call, state);
  return (before, sent) => {
    const { id } = state.config;
    if (isMajority(state.members, (member) => member === id)) {
      if (state.role === 'candidate') blameSuspect(state, state.votes);
      expectLeader(call, state, before, before.term + 1, id);
    } else {
      expectCandidate(call, state, before);
      expectRestart();
    }
    expectSent(call, REQUESTS_VOTES, sent, MessageType.MsgRequestVote, otherMembers(state));
    for (const { index, logTerm } of sent)
      call.expect(NAMES_LAST_ENTRY, { index: [before.log.lastIndex, index], logTerm: [before.log.lastTerm, logTerm] });
  };
}

type VotesCheck = (votes: RaftState['votes']) => void;

/**
 * `votes` may lack the candidate's own vote, or keep the vote of a removed member, if the code that counts makes up for
 * it. So such a call is only a suspect, and is blamed when a count of the same election goes wrong.
 */
const suspects = new WeakMap<RaftState, { readonly term: number; readonly check: VotesCheck }>();

export function suspectVotes(state: RaftState, check: VotesCheck): void {
  if (suspects.get(state)?.term !== state.term) suspects.set(state, { term: state.term, check });
}

export function blameSuspect(state: RaftState, votes: RaftState['votes']): void {
  const suspect = suspects.get(state);
  if (suspect?.term === state.term) suspect.check(votes);
}
