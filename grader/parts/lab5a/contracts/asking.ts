/** The contracts of the functions with which a node asks for pre-votes, and starts its election. */
import type { Call, Clause, Contracts } from '#grader/diagnosis/contracts/contract';
import { showList } from '#grader/diagnosis/contracts/values';
import { expectTickCounted } from '#grader/parts/lab2a/contracts/election';
import {
  type Before,
  describeReceived,
  expectSent,
  isMajority,
  onNode,
  otherMembers,
} from '#grader/parts/lab2a/contracts/node-call';
import { ROLE_CHANGE, watchTimer } from '#grader/parts/lab2a/contracts/roles';
import { LEADER_TRANSFER } from '#grader/parts/lab3a/contracts/leader-transfer';
import { describeMarks, findUnappliedChange } from '#grader/parts/scenarios/raft/log-facts';
import { watchQueuedContexts } from '#grader/parts/scenarios/raft/queued-contexts';
import { ascending } from '#kit/raft/conf-state';
import { TRANSFER_CONTEXT, contextOf, hasContext } from '#kit/raft/context';
import type { RaftState } from '#kit/raft/state';
import { type Message, MessageType } from '#kit/wire/raft';
import type * as PreVote from '#labs/lab5a/pre-vote';

const ONLY_ASKS: Clause = {
  broken: 'left a wrong role, term, vote or leader when it had to ask for pre-votes',
  hint: 'Nobody has agreed to an election yet. Which role does a node have while it asks, and what must stay as it is?',
};
const CAMPAIGNS_ALONE: Clause = {
  broken: 'did not start the election of the only member of a group',
  hint: 'No answer will ever arrive. When else can this node notice that it has a majority?',
};
const NEW_ROUND: Clause = {
  broken: 'did not begin a new round in `preVoteRound` and `preVotes`',
  hint: 'How does this node tell the answers to this question from those to its earlier questions?',
};
const ASKS_MEMBERS: Clause = {
  broken: 'did not send exactly one pre-vote to each of the other members',
  hint: 'Whose votes would this node need in the election?',
};
const QUESTION: Clause = {
  broken: 'sent a pre-vote with a wrong term, last entry or context',
  hint: 'Which election is the question about, and what does the receiver need in order to answer it?',
};
const COUNTS_ITSELF: Clause = {
  broken: "did not record the node's own yes in `preVotes`, so this yes was not counted",
  hint: 'Where does your code look when it counts the nodes that agree?',
};
const IGNORES_ANSWER: Clause = {
  broken: 'counted an answer that must not count',
  hint: 'Is this a yes to the latest question of this node? What has happened to the node since it asked?',
};
const RECORDS_YES: Clause = {
  broken: 'did not record a yes to its latest question',
  hint: 'The next yes may complete the majority. How does this node remember this one until then?',
};
const WAITS_FOR_MAJORITY: Clause = {
  broken: 'started an election, although it had no majority or was not allowed to campaign',
  hint: 'Which of the nodes that have agreed are members now, and how many are needed? May this node campaign?',
};
const CAMPAIGNS_WITH_MAJORITY: Clause = {
  broken: 'did not start an election, although a majority of the members had agreed',
  hint: 'How many members must agree? Can the number of members change during a round?',
};
const ELECTS_BY_VOTES: Clause = {
  broken: 'did not send exactly one vote request to each of the other members when its election began',
  hint: 'A yes binds nobody. What still has to happen before this node can lead?',
};
const KEEPS_LEADER: Clause = {
  broken: 'changed the leader because of a no',
  hint: 'A no can arrive late. Does it say anything about the leader from which this node has heard since?',
};
const MARKS_TRANSFER: Clause = {
  broken: 'did not give `TRANSFER_CONTEXT` to exactly the vote requests of a transfer',
  hint: 'Which vote requests must a node handle even though it hears from its leader?',
};

/** The call that began a node's latest round, and the node's term at that time. */
const latestRounds = new WeakMap<RaftState, { readonly call: Call; readonly term: number }>();

function expectContexts(call: Call, sent: readonly Message[], isTransfer: boolean): void {
  for (const request of sent.filter(({ msgType }) => msgType === MessageType.MsgRequestVote))
    call.check(hasContext(request, TRANSFER_CONTEXT) === isTransfer, MARKS_TRANSFER, () => ({
      [`context of the request to ${request.to}`]: [isTransfer ? TRANSFER_CONTEXT : undefined, request.context],
    }));
}

/** The function must begin a round. */
function asks(call: Call, state: RaftState, got = ''): void {
  const { config, members, preVoteRound, term } = state;
  const expectRestart = watchTimer(call, state);
  latestRounds.set(state, { call, term });
  watchQueuedContexts(call, state);
  onNode(call, state, {
    got: ({ log }) => `${got}The members were ${showList(members)}. ${describeMarks(log)}`,
    changes: [...ROLE_CHANGE, 'messages'],
    ensure(before, sent) {
      if (isMajority(members, (member) => member === config.id))
        return call.expect(CAMPAIGNS_ALONE, { term: [term + 1, state.term, term] });
      call.expect(ONLY_ASKS, {
        role: ['follower', state.role, before.role],
        term: [term, state.term, term],
        vote: [before.vote, state.vote, before.vote],
        leader: [0, state.leader, before.leader],
      });
      expectSent(call, ASKS_MEMBERS, sent, MessageType.MsgPreVote, otherMembers(state));
      call.expect(NEW_ROUND, {
        preVoteRound: [preVoteRound + 1, state.preVoteRound, preVoteRound],
        'other ids in preVotes': [[], [...state.preVotes].filter((id) => id !== config.id)],
      });
      for (const question of sent)
        call.expect(QUESTION, {
          term: [term + 1, question.term],
          index: [before.log.lastIndex, question.index],
          logTerm: [before.log.lastTerm, question.logTerm],
          context: [contextOf(state.preVoteRound), question.context],
        });
      expectRestart();
    },
  });
}

/** What one answer means for the latest round of its receiver. */
interface Count {
  /** Whether the node is still in the term of the round, and has heard from no leader since. */
  readonly isOpen: boolean;
  /** Whether the answer is a yes to that round. */
  readonly isAwaited: boolean;
  readonly mayCampaign: boolean;
  readonly mustCampaign: boolean;
}

function countWith(state: RaftState, answer: Message): Count {
  const { config, members, preVotes, term } = state;
  const knowsNoLeader = state.leader === 0;
  const isOpen = knowsNoLeader && latestRounds.get(state)?.term === term;
  const isCurrent = answer.term === term + 1 && hasContext(answer, contextOf(state.preVoteRound));
  const isAwaited = knowsNoLeader && isCurrent && !answer.reject;
  const agrees = (id: number): boolean => id === config.id || preVotes.has(id) || (isAwaited && id === answer.from);
  const isAllowed = members.includes(config.id) && findUnappliedChange(state.log) === undefined;
  // A removal can leave a majority without a new yes. The node may notice that at any later answer.
  const mayCampaign = (isOpen || isAwaited) && isAllowed && isMajority(members, agrees);
  const isNewYes = isOpen && isAwaited && members.includes(answer.from) && !preVotes.has(answer.from);
  // lab3a's `mayCampaign` may wait for a snapshot.
  const mustCampaign = mayCampaign && isNewYes && state.pendingSnapshot === undefined;
  return { isOpen, isAwaited, mayCampaign, mustCampaign };
}

function describeRound({ preVoteRound, preVotes, leader, members, log }: RaftState): () => string {
  const agreed = ascending(preVotes);
  const change = findUnappliedChange(log);
  return () =>
    `\`preVoteRound\` was ${preVoteRound}, \`preVotes\` had ${showList(agreed)}, and \`leader\` was ${leader}. ` +
    `The members were ${showList(members)}.` +
    (change ? ` The change at ${change.index} was committed, but not applied.` : '');
}

function expectElection(call: Call, state: RaftState, before: Before, count: Count): void {
  const hasCampaigned = state.term !== before.term;
  if (hasCampaigned ? count.mayCampaign : !count.mustCampaign) return;
  const { id } = state.config;
  // `preVotes` may lack the node itself if the code that counts makes up for it, so that is blamed only now.
  if (!hasCampaigned)
    latestRounds.get(state)?.call.expect(COUNTS_ITSELF, { [`preVotes.has(${id})`]: [true, state.preVotes.has(id)] });
  const tooEarly = count.isAwaited ? WAITS_FOR_MAJORITY : IGNORES_ANSWER;
  call.expect(hasCampaigned ? tooEarly : CAMPAIGNS_WITH_MAJORITY, {
    term: [hasCampaigned ? before.term : before.term + 1, state.term, before.term],
  });
}

export const ASKING: Contracts<typeof PreVote> = {
  tickPreVote(call, state) {
    if (state.role === 'leader') return;
    const ticks = state.electionElapsed + 1;
    const got = `This was tick ${ticks} of a timeout of ${state.electionTimeout}. `;
    if (ticks >= state.electionTimeout) return asks(call, state, got);
    onNode(call, state, {
      got: () => got,
      changes: ['timer'],
      ensure: (before) => expectTickCounted(call, state, before),
    });
  },

  startPreVote(call, state) {
    if (state.role !== 'leader') asks(call, state);
  },

  handlePreVoteResponse(call, state, message) {
    const { from, reject } = message;
    const [count, describe] = [countWith(state, message), describeRound(state)];
    const hadAgreed = state.preVotes.has(from);
    onNode(call, state, {
      got: () => `${describeReceived(message)} ${describe()}`,
      changes: (sent) => {
        if (sent.length > 0 || state.role === 'leader') return [...ROLE_CHANGE, 'messages'];
        // A node may give up a round that was refused.
        return reject ? ['role', 'timer'] : [];
      },
      ensure(before, sent) {
        expectElection(call, state, before, count);
        if (state.term !== before.term) {
          expectSent(call, ELECTS_BY_VOTES, sent, MessageType.MsgRequestVote, otherMembers(state));
          return expectContexts(call, sent, false);
        }
        if (reject) call.expect(KEEPS_LEADER, { leader: [before.leader, state.leader] });
        if (!count.isOpen || hadAgreed || !state.members.includes(from)) return;
        const clause = count.isAwaited ? RECORDS_YES : IGNORES_ANSWER;
        call.expect(clause, { [`preVotes.has(${from})`]: [count.isAwaited, state.preVotes.has(from)] });
      },
    });
  },

  campaignForTransfer(call, state) {
    const queued = state.messages.length;
    LEADER_TRANSFER.handleTimeoutNow!(call, state);
    watchQueuedContexts(call, state);
    call.onReturn(() => expectContexts(call, state.messages.slice(queued), true));
  },
};
