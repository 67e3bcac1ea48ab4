import type { Call, Clause, Contracts } from '#grader/diagnosis/contracts/contract';
import { showList } from '#grader/diagnosis/contracts/values';
import type { RaftState, Role } from '#kit/raft/state';
import { type Message, MessageType } from '#kit/wire/raft';
import type * as Election from '#labs/lab2a/election';
import { describeMarks, isAsRecent, lastPosition } from '#grader/parts/scenarios/raft/log-facts';

import { answersOldRequest } from '../tests/scenarios/old-requests';
import { HEARTBEATS } from './heartbeats';
import { type Before, describeReceived, expectSent, isMajority, onNode, otherMembers } from './node-call';
import {
  ROLE_CHANGE,
  blameSuspect,
  expectCandidate,
  expectFollower,
  expectLeader,
  expectTimeoutInRange,
  watchCampaign,
  watchTimer,
} from './roles';

const QUORUM: Clause = {
  broken: 'returned the wrong size for a majority',
  hint: 'Two majorities must always have a member in common. Does that hold for an even number of current members?',
  exam: {
    rule: 'A majority is more than half of the members, so that any two majorities share a node.',
    harm: 'With fewer, a term can have two leaders. With more, the group tolerates fewer failures.',
  },
};
const OTHERS: Clause = {
  broken: 'did not return exactly the other members of the group',
  hint: 'Which field has the current members, and does it include this node?',
};
const KEEPS_MEMBERS: Clause = {
  broken: 'changed the members',
  hint: 'Which methods of an array change it, and which return a new one?',
};
const TERM_NEVER_FALLS: Clause = {
  broken: 'called `becomeFollower` with an earlier term',
  hint: 'A node that returns to an earlier term could vote in it again. Which term did you mean?',
};
const COUNTS_TICK: Clause = {
  broken: 'handled a tick wrongly: before the timeout, a tick only adds 1 to `electionElapsed`',
  hint: 'Which field has the length of the current wait, and at which tick does the wait end?',
};
const CAMPAIGNS_AT_TIMEOUT: Clause = {
  broken: 'did not start an election when the election timeout expired',
  hint: 'At which tick does the wait end, and does it end for a candidate too?',
};
const DECIDES_HANDLING: Clause = {
  broken: 'decided wrongly whether the host must pass the message to its handler',
  hint: 'After you have applied the rules for terms, which messages belong to the current term?',
  exam: {
    rule: 'A node handles a message of the current term or of a later term, but not a message of an earlier term.',
    harm:
      'If an old message counts, a deposed leader or an old vote changes the node. If a current one is dropped, the ' +
      'node misses its leader or an election.',
    question: 'Does the node handle the message?',
  },
};
const REJECTS_OLD_REQUEST: Clause = {
  broken: 'reacted wrongly to a message of an earlier term',
  hint: 'Which messages are requests, and how does the sender of each learn that its term is over?',
  exam: {
    rule: 'A request of an earlier term gets a rejection with the current term. A response gets no answer.',
    question: 'What does the node send, if anything?',
  },
};
const ANSWERS_REQUEST: Clause = {
  broken: 'did not send exactly one response to the candidate',
  hint: 'What does a candidate need to hear from this node, whatever the decision is?',
};
const REFUSES_VOTE: Clause = {
  broken: 'granted its vote, although it had to reject the request',
  hint: 'Which two conditions must a candidate meet, every time it asks?',
  exam: {
    rule:
      "A node votes for one candidate per term, and only if the candidate's log is at least as " +
      'up to date as its own.',
    harm:
      'A second vote allows two leaders in one term. A vote for an outdated log allows a leader that lacks committed ' +
      'entries.',
    question: 'Does the node reject the request?',
  },
};
const GRANTS_VOTE: Clause = {
  broken: 'rejected the request, although it had to grant its vote',
  hint: 'Which are the only two reasons to refuse? Remember that a request can arrive twice.',
  exam: {
    rule:
      'A candidate with an up-to-date log gets the vote, unless the node has voted for another one. It may ask ' +
      'twice, because a response can be lost.',
    harm: 'The candidate lacks a vote that it should get, so the election can fail, and clients wait for a leader.',
    question: 'Does the node reject the request?',
  },
};
const RECORDS_VOTE: Clause = {
  broken: 'granted its vote, but did not record the vote for the current term',
  hint: 'What keeps this node from voting for a second candidate in this term?',
  exam: {
    rule: 'A node remembers its vote for the rest of the term.',
    harm: 'It can vote for a second candidate, so the term can have two leaders.',
  },
};
const DECIDES_ELECTION: Clause = {
  broken: 'chose the wrong role after counting the votes',
  hint: 'Whose answers count, and how often? How many answers does a candidate need to win, or to lose?',
  exam: {
    rule:
      'A candidate leads as soon as a majority of the members has granted its vote, and gives up only if it cannot ' +
      'win.',
    harm:
      'If it wins with fewer votes, a term can have two leaders. If it misses its win or gives up early, the group ' +
      'is without a leader for longer.',
    question: 'Which role does the node have afterwards?',
  },
};
const RECORDS_ANSWER: Clause = {
  broken: 'left a wrong value for another member in `votes`',
  hint: 'A member can send two different answers. Which of them counts?',
};

/** The type of the response to each request. */
const RESPONSES: ReadonlyMap<MessageType, MessageType> = new Map([
  [MessageType.MsgRequestVote, MessageType.MsgRequestVoteResponse],
  [MessageType.MsgAppend, MessageType.MsgAppendResponse],
  [MessageType.MsgHeartbeat, MessageType.MsgAppendResponse],
  [MessageType.MsgSnapshot, MessageType.MsgAppendResponse],
]);

/** Messages of later labs that only a leader sends. The page does not say whether they name the leader. */
const LATER_FROM_LEADER: readonly MessageType[] = [MessageType.MsgTimeoutNow, MessageType.MsgReadIndexResp];

const describeMembers = ({ members }: Pick<Before, 'members'>): string => `The members are ${showList(members)}.`;

function readsMembers(call: Call, state: RaftState, clause: Clause, expected: unknown): void {
  const members = [...state.members];
  call.given(() => `Node ${state.config.id} called it. ${describeMembers({ members })}`);
  call.onReturn((result) => {
    call.expect(clause, { result: [expected, result] });
    call.expect(KEEPS_MEMBERS, { members: [members, state.members] });
  });
}

export const ELECTION: Contracts<typeof Election> = {
  ...HEARTBEATS,

  quorum: (call, state) => readsMembers(call, state, QUORUM, Math.ceil((state.members.length + 1) / 2)),

  others: (call, state) => readsMembers(call, state, OTHERS, otherMembers(state)),

  becomeFollower(call, state, term, leader) {
    call.requires(term >= state.term, TERM_NEVER_FALLS, () => ({ term: [`at least ${state.term}`, term] }));
    const expectRestart = term > state.term ? watchNewTerm(call, state) : watchTimer(call, state);
    onNode(call, state, {
      got: () => `It got term ${term} and leader ${leader}.`,
      changes: ROLE_CHANGE,
      ensure(before) {
        expectFollower(call, state, before, term, leader);
        expectRestart();
      },
    });
  },

  becomeCandidate(call, state) {
    const expectRestart = watchTimer(call, state);
    onNode(call, state, {
      changes: ROLE_CHANGE,
      ensure(before) {
        expectCandidate(call, state, before);
        expectRestart();
      },
    });
  },

  becomeLeader(call, state) {
    if (state.role === 'leader') return;
    onNode(call, state, {
      got: (before) => `${describeMembers(before)} ${describeMarks(before.log)}`,
      changes: ROLE_CHANGE,
      ensure: (before) => expectLeader(call, state, before, before.term, before.vote),
    });
  },

  resetElectionTimer(call, state) {
    const got = (): string => `\`electionTicks\` is ${state.config.electionTicks}.`;
    if (state.role !== 'leader')
      return onNode(call, state, { got, changes: ['timer'], ensure: watchTimer(call, state) });
    // A leader needs no timeout, but one that is stepping down will use it.
    const { electionTimeout } = state;
    call.given(got);
    call.onReturn(() => state.electionTimeout !== electionTimeout && expectTimeoutInRange(call, state));
  },

  tickElection(call, state) {
    if (state.role === 'leader' || !state.members.includes(state.config.id)) return;
    const ticks = state.electionElapsed + 1;
    const got = (before: Before): string => `This was tick ${ticks} of a timeout of ${before.electionTimeout}.`;
    const expectCampaign = ticks >= state.electionTimeout ? watchCampaign(call, state) : undefined;
    onNode(call, state, {
      got,
      changes: (sent) => {
        if (expectCampaign) return [...ROLE_CHANGE, 'messages'];
        return sent.every((message) => isRepeatedRequest(state, message)) ? ['timer', 'messages'] : ['timer'];
      },
      ensure(before, sent) {
        if (expectCampaign === undefined) return expectTickCounted(call, state, before);
        call.expect(CAMPAIGNS_AT_TIMEOUT, { term: [before.term + 1, state.term] });
        expectCampaign(before, sent);
      },
    });
  },

  campaign(call, state) {
    if (state.role === 'leader' || !state.members.includes(state.config.id)) return;
    const got = (before: Before): string => `${describeMembers(before)} ${describeMarks(before.log)}`;
    onNode(call, state, { got, changes: [...ROLE_CHANGE, 'messages'], ensure: watchCampaign(call, state) });
  },

  checkTerm(call, state, message) {
    const [isLater, isEarlier] = [message.term > state.term, message.term < state.term];
    const expectRestart = isLater ? watchNewTerm(call, state) : undefined;
    // A message of the leader may already do here what its handler does in any case.
    const isFromLeader = RESPONSES.get(message.msgType) === MessageType.MsgAppendResponse;
    onNode(call, state, {
      got: () => describeReceived(message),
      changes: isEarlier ? ['messages'] : isLater ? ROLE_CHANGE : isFromLeader ? ['role', 'timer'] : [],
      ensure(before, sent, result) {
        if (isLater) expectFollower(call, state, before, message.term, leaderAfter(state, message, isFromLeader));
        expectRestart?.();
        call.expect(DECIDES_HANDLING, { result: [!isEarlier, result] });
        if (isEarlier) expectOldRejected(call, message, sent);
      },
    });
  },

  handleRequestVote(call, state, message) {
    if (message.term !== state.term) return;
    const { from, index, logTerm: term } = message;
    const mayGrant = (state.vote === 0 || state.vote === from) && isAsRecent({ index, term }, state.log);
    const mayRefuse = !mayGrant || (state.vote === 0 && state.leader !== 0);
    const expectRestart = watchTimer(call, state, 'timeout');
    onNode(call, state, {
      got: ({ vote, log }) =>
        `It had voted for ${vote === 0 ? 'nobody' : `node ${vote}`}. ` +
        `${describeMarks(log)} ${describeReceived(message)}`,
      changes: (sent) => (sent[0]?.reject ? ['messages'] : ['messages', 'term', 'timer']),
      ensure(before, sent) {
        expectSent(call, ANSWERS_REQUEST, sent, MessageType.MsgRequestVoteResponse, [from]);
        if (sent[0]?.reject) return call.check(mayRefuse, GRANTS_VOTE, () => ({ reject: [false, true] }));
        call.check(mayGrant, REFUSES_VOTE, () => ({ reject: [true, false] }));
        call.expect(RECORDS_VOTE, { vote: [from, state.vote, before.vote], term: [before.term, state.term] });
        expectRestart();
      },
    });
  },

  handleRequestVoteResponse(call, state, message) {
    if (message.term !== state.term) return;
    if (state.role === 'candidate') countsAnswer(call, state, message);
    else onNode(call, state, { got: () => describeReceived(message), changes: [] });
  },
};

/** A later term must restart only the timer of a leader. */
function watchNewTerm(call: Call, state: RaftState): () => void {
  return watchTimer(call, state, state.role === 'leader' ? undefined : 'timer');
}

/** A candidate may ask for a vote again at any tick. */
function isRepeatedRequest(state: RaftState, { msgType, to, index, logTerm }: Message): boolean {
  const last = lastPosition(state.log);
  const isRequest = msgType === MessageType.MsgRequestVote && index === last.index && logTerm === last.term;
  return state.role === 'candidate' && isRequest && otherMembers(state).includes(to);
}

/** One tick before the timeout. */
export function expectTickCounted(call: Call, state: RaftState, before: Before): void {
  call.expect(COUNTS_TICK, {
    term: [before.term, state.term],
    electionElapsed: [before.electionElapsed + 1, state.electionElapsed],
    electionTimeout: [before.electionTimeout, state.electionTimeout],
  });
}

/** The leader that a node must know after a message of a later term. If two answers are right, it picks the node's. */
function leaderAfter({ leader }: RaftState, { msgType, from }: Message, isFromLeader: boolean): number {
  return leader !== 0 && (isFromLeader || LATER_FROM_LEADER.includes(msgType)) ? from : 0;
}

function expectOldRejected(call: Call, request: Message, sent: readonly Message[]): void {
  const { msgType, from } = request;
  const response = RESPONSES.get(msgType);
  if (response !== undefined) {
    if (sent.length === 1 && sent[0]!.to === from && answersOldRequest(request, sent[0]!)) return;
    expectSent(call, REJECTS_OLD_REQUEST, sent, response, [from]);
    call.expect(REJECTS_OLD_REQUEST, { reject: [true, sent[0]?.reject] });
  } else {
    expectSent(call, REJECTS_OLD_REQUEST, sent, msgType, []);
  }
}

function countsAnswer(call: Call, state: RaftState, message: Message): void {
  const { from, reject } = message;
  const { members, config } = state;
  const answers = new Map(state.votes).set(config.id, true);
  const isNew = answers.get(from) !== true && answers.get(from) !== !reject;
  if (isNew) answers.set(from, !reject);
  // A solution may use `logTerm` to mark the rejection of an old request, and not count that.
  const mayIgnore = !isNew || !members.includes(from) || (reject && message.logTerm !== 0);
  const role: Role = isMajority(members, (member) => answers.get(member) === true) ? 'leader' : 'candidate';
  const mayStepDown = !isMajority(members, (member) => answers.get(member) !== false);
  const voters = (answer: boolean): string => showList([...answers.keys()].filter((id) => answers.get(id) === answer));
  const expectRestart = watchTimer(call, state, 'timer');
  onNode(call, state, {
    got: (before) =>
      `${describeMembers(before)} ${describeReceived(message)} ` +
      `With that, the votes are: ${voters(true)}. The rejections are: ${voters(false)}.`,
    changes: () => (state.role === 'candidate' ? ['role'] : ROLE_CHANGE),
    ensure(before) {
      const old = new Map(before.votes);
      const isRight =
        state.role === role || (mayIgnore && state.role === 'candidate') || (mayStepDown && state.role === 'follower');
      if (!isRight) blameSuspect(state, old);
      call.check(isRight, DECIDES_ELECTION, () => ({ role: [role, state.role] }));
      if (state.role === 'leader') return expectLeader(call, state, before, before.term, before.vote);
      if (state.role === 'follower') {
        expectFollower(call, state, before, before.term, 0);
        return expectRestart();
      }
      for (const member of otherMembers(state)) {
        const yours = state.votes.get(member);
        if (!mayIgnore || yours !== old.get(member))
          call.expect(RECORDS_ANSWER, { [`votes.get(${member})`]: [answers.get(member), yours, old.get(member)] });
      }
    },
  });
}
