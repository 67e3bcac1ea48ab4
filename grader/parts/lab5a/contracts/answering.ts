/** The contracts of the functions with which a node handles the messages of others. */
import type { Call, Clause, Contracts } from '#grader/diagnosis/contracts/contract';
import { ELECTION } from '#grader/parts/lab2a/contracts/election';
import { describeReceived, expectSent, onNode } from '#grader/parts/lab2a/contracts/node-call';
import { describeMarks, isAsRecent } from '#grader/parts/scenarios/raft/log-facts';
import { ascending } from '#kit/raft/conf-state';
import { TRANSFER_CONTEXT, hasContext } from '#kit/raft/context';
import type { RaftState } from '#kit/raft/state';
import { type Message, MessageType } from '#kit/wire/raft';
import type * as PreVote from '#labs/lab5a/pre-vote';

import { isNearEndOfIgnoring } from '../tests/pre-vote-group';

const PROTECTS_LEADER: Clause = {
  broken: 'let a request pass, although the node was the leader or had recently heard from its leader',
  hint: 'Which two kinds of request can depose a working leader? Which is the only exception to the rule?',
};
const LETS_PASS: Clause = {
  broken: 'ignored a message that the node had to handle',
  hint: 'Which messages may a node ignore, and for how many ticks does it trust its leader?',
};
const PASSES_ASKED_TERM: Clause = {
  broken: 'took a term that was only asked about for the real term of the sender',
  hint: 'Which messages carry the term of an election that may never take place?',
};
const ANSWERS_QUESTION: Clause = {
  broken: 'did not send exactly one answer to the node that asked',
  hint: 'What does the node that asked need to hear, whatever the decision is?',
};
const REFUSES: Clause = {
  broken: 'said yes, although it had to say no',
  hint: 'Would this node vote for the sender in the term of the question? Compare the terms, and compare the logs.',
};
const AGREES: Clause = {
  broken: 'said no, although it had to say yes',
  hint: 'Which are the only two reasons to say no?',
};
const ANSWER: Clause = {
  broken: 'sent an answer with a wrong term or context',
  hint: 'How does the node that asked recognize a yes to its latest question, and what should it learn from a no?',
};
const KEEPS_ROUND: Clause = {
  broken: "changed the node's own round of pre-votes",
  hint: 'Two nodes can ask at the same time. Does a yes oblige this node to anything?',
};

/**
 * A node that has a leader may let a pre-vote pass, and answer it with no. So the call that has let it pass is blamed
 * only when the answer is yes.
 */
const passedQuestions = new WeakMap<Message, Call>();

function hasWorkingLeader({ role, leader, electionElapsed, config }: RaftState): boolean {
  return role === 'leader' || (leader !== 0 && electionElapsed < config.electionTicks);
}

function overlooksTick(call: Call, state: RaftState): boolean {
  return call.overlooked.includes('safe durations') && isNearEndOfIgnoring(state);
}

export const ANSWERING: Contracts<typeof PreVote> = {
  ignoresCampaign(call, state, message) {
    const isQuestion = message.msgType === MessageType.MsgPreVote;
    const isOrdinaryRequest = message.msgType === MessageType.MsgRequestVote && !hasContext(message, TRANSFER_CONTEXT);
    const isRequest = isQuestion || isOrdinaryRequest;
    if (isRequest && overlooksTick(call, state)) return;
    const mayIgnore = isRequest && hasWorkingLeader(state);
    const canDepose = mayIgnore && message.term > state.term;
    onNode(call, state, {
      got: ({ leader, electionElapsed }) =>
        `${describeReceived(message)} \`leader\` was ${leader}, \`electionElapsed\` ${electionElapsed}, ` +
        `and \`electionTicks\` ${state.config.electionTicks}.`,
      changes: [],
      ensure(_before, _sent, result) {
        if (result) return call.check(mayIgnore, LETS_PASS, () => ({ result: [false, result] }));
        if (canDepose && isQuestion) passedQuestions.set(message, call);
        else call.check(!canDepose, PROTECTS_LEADER, () => ({ result: [true, result] }));
      },
    });
  },

  checkTermWithPreVote(call, state, message) {
    const isYes = message.msgType === MessageType.MsgPreVoteResp && !message.reject;
    if (!isYes && message.msgType !== MessageType.MsgPreVote) return ELECTION.checkTerm!(call, state, message);
    onNode(call, state, {
      got: () => describeReceived(message),
      changes: [],
      ensure: ({ term }, _sent, result) =>
        call.expect(PASSES_ASKED_TERM, { term: [term, state.term, term], result: [true, Boolean(result)] }),
    });
  },

  handlePreVote(call, state, message) {
    const { term, vote, preVoteRound } = state;
    const agreed = ascending(state.preVotes);
    const couldVote = message.term > term || (message.term === term && [0, message.from].includes(vote));
    const mayAgree = couldVote && isAsRecent({ index: message.index, term: message.logTerm }, state.log);
    const mayRefuse = !mayAgree || message.term === term || hasWorkingLeader(state) || overlooksTick(call, state);
    const passed = passedQuestions.get(message);
    passedQuestions.delete(message);
    onNode(call, state, {
      got: ({ log }) => `${describeReceived(message)} ${describeMarks(log)} \`vote\` was ${vote}.`,
      changes: ['messages'],
      ensure(_before, sent) {
        expectSent(call, ANSWERS_QUESTION, sent, MessageType.MsgPreVoteResp, [message.from]);
        for (const answer of sent) {
          if (answer.reject) call.check(mayRefuse, AGREES, () => ({ reject: [false, true] }));
          else call.check(mayAgree, REFUSES, () => ({ reject: [true, false] }));
          call.expect(ANSWER, {
            [answer.reject ? 'term of the no' : 'term of the yes']: [answer.reject ? term : message.term, answer.term],
            context: [message.context, answer.context],
          });
        }
        call.expect(KEEPS_ROUND, {
          preVoteRound: [preVoteRound, state.preVoteRound],
          preVotes: [agreed, ascending(state.preVotes)],
        });
        if (sent.some(({ reject }) => !reject)) passed?.expect(PROTECTS_LEADER, { result: [true, false] });
      },
    });
  },
};
