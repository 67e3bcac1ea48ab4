import { gradedTest } from '#grader/catalogue/define-test';
import { compactTo, heartbeat, storageWith } from '#grader/parts/scenarios/raft/fake-messages';
import { ELECTION_TICKS } from '#grader/parts/scenarios/raft/scripted-group';
import { thesis } from '#grader/parts/scenarios/references';
import { forgetsVote } from '#harness/checkers/raft/harm';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { padding } from '#harness/scenario/padding';
import { equalBytes, printBytes } from '#kit/bytes';
import { quantity } from '#kit/quantity';
import { contextOf } from '#kit/raft/context';
import { type Message, MessageType } from '#kit/wire/raft';

import { checkDrawnInputs } from './drawn-inputs';
import { PreVoteGroup, ROUND, ofType, preVote } from './pre-vote-group';

const PROPERTY = 'answers to pre-votes';

/** The voter is in this term, in which it has voted for node 2. */
const TERM = 5;
/** The log of the voter ends with entry 3 of term 4. */
const LOG = [1, 4, 4] as const;

interface Question {
  readonly term: number;
  /** The index and term of the last entry of the node that requests the pre-vote. */
  readonly log: readonly [index: number, term: number];
  readonly agrees: boolean;
}

const QUESTIONS: readonly Question[] = [
  { term: TERM + 1, log: [3, 4], agrees: true },
  { term: TERM + 9, log: [4, 4], agrees: true },
  { term: TERM + 1, log: [1, 5], agrees: true },
  { term: TERM + 1, log: [2, 4], agrees: false },
  { term: TERM + 9, log: [9, 3], agrees: false },
  { term: TERM, log: [9, 4], agrees: false },
  { term: TERM - 2, log: [9, 4], agrees: false },
];

export const answering = gradedTest('lab5a', 'answer-pre-votes', {
  title:
    'A node agrees to an election in a later term of a node whose log is up to date; ' +
    'the answer changes nothing and promises nothing',
  points: 8,
  references: thesis('section 9.6'),
  docsAnchor: 'answering',
  async run(context) {
    for (const part of [eachQuestion, severalAgreements, timerContinues, candidateAnswers, keepsLeader])
      await context.part(part);
    await checkDrawnInputs(context, 'answering');
  },
});

/**
 * Checks the response to each kind of pre-vote request, from a voter with a full log and from one with a compacted log.
 */
async function eachQuestion(context: ScenarioContext): Promise<void> {
  for (const discarded of [0, LOG.length]) {
    const storage = () => compactTo(storageWith(LOG, { term: TERM, vote: 2 }), discarded);
    const group = await PreVoteGroup.start(context, { size: 3, storage });
    for (const question of QUESTIONS) expectAnswer(group, 3, question);
  }
}

/** Sends a pre-vote request from node `from` to node 1, and checks the response. */
function expectAnswer(group: PreVoteGroup, from: number, { term, log: [index, logTerm], agrees }: Question): void {
  const { role, term: own, vote, leader } = group.status(1);
  const responses = group.responsesTo(1, preVote({ from, to: 1, term }, { index, logTerm }));
  const what =
    `Node 1 is in term ${own}, and its log ends at 3@4. ` +
    `Node ${from}, whose log ends at ${index}@${logTerm}, asks for term ${term}`;
  const [answer, ...more] = ofType(responses, MessageType.MsgPreVoteResp);
  check(
    answer !== undefined && more.length === 0,
    PROPERTY,
    () => `${what}. Expected one MsgPreVoteResp, found ${quantity(responses.length, 'message')}.`,
  );
  const yesOrNo = (yes: boolean): string => (yes ? 'yes' : 'no (reject)');
  check(
    answer.reject === !agrees,
    PROPERTY,
    () => `${what}. Expected the answer ${yesOrNo(agrees)}, found ${yesOrNo(!agrees)}.`,
  );
  expectFields(answer, { from, term: agrees ? term : own, what: `${what}, and gets the answer ${yesOrNo(agrees)}` });
  group.expect(
    1,
    { role, term: own, vote, leader },
    PROPERTY,
    `${what}. It got an answer, which changes nothing`,
    () => ({ unsafe: forgetsVote({ term: own, vote }, group.status(1)) }),
  );
}

function expectFields(
  answer: Message,
  { from, term, what }: { readonly from: number; readonly term: number; readonly what: string },
): void {
  check(
    answer.to === from,
    PROPERTY,
    () => `${what}. Expected the answer at node ${from}, found it at node ${answer.to}.`,
  );
  check(answer.term === term, PROPERTY, () => `${what}. Expected term ${term} in it, found term ${answer.term}.`);
  const { context } = answer;
  check(
    context !== undefined && equalBytes(context, ROUND),
    PROPERTY,
    () =>
      `${what}. Expected the context of the request in it, ${printBytes(ROUND)}, found ` +
      `${context === undefined ? 'none' : printBytes(context)}.`,
  );
}

/** A node may grant several pre-votes in one term, unlike real votes. */
async function severalAgreements(context: ScenarioContext): Promise<void> {
  const group = await PreVoteGroup.start(context, {
    size: 5,
    storage: () => storageWith(LOG, { term: TERM, vote: 2 }),
  });
  const questions = padding(context, 'earlier questions');
  group.repeatUnheard(1, `node 3 asks ${quantity(questions, 'time')} for term ${TERM + 1}`, questions, (node, round) =>
    node.step(preVote({ from: 3, to: 1, term: TERM + 1 }, { index: 3, logTerm: 4 }, contextOf(round))),
  );
  // A node that was away for long can be many terms and entries behind.
  if (questions > 0) expectAnswer(group, 3, { term: TERM + 1 + questions, log: [3 + questions, 4], agrees: true });
  for (const from of [3, 4, 5, 3]) expectAnswer(group, from, { term: TERM + 1, log: [3, 4], agrees: true });
}

/**
 * A pre-vote request must not reset the receiver's election timer. Otherwise nodes that cannot win could keep the only
 * possible winner from campaigning. In this test, node 1 is configured to start elections without a pre-vote.
 */
async function timerContinues(context: ScenarioContext): Promise<void> {
  const group = await PreVoteGroup.start(context, { size: 3, onlyAnswering: [1], random: () => 0 });
  group.tick(1, group.driver(1).node.inspect().electionTimeout - 1);
  group.responsesTo(1, preVote({ from: 3, to: 1, term: 1 }));
  group.tick(1);
  const what =
    'Node 1 answered a pre-vote one tick before the end of its election timeout, and one more tick has passed';
  group.expect(1, { role: 'candidate' }, PROPERTY, what);
}

async function candidateAnswers(context: ScenarioContext): Promise<void> {
  const group = await PreVoteGroup.start(context, {
    size: 3,
    onlyAnswering: [1],
    storage: () => storageWith(LOG, { term: TERM, vote: 2 }),
  });
  group.campaign(1);
  group.takeInFlight();
  const { term } = group.status(1);
  expectAnswer(group, 3, { term: term + 1, log: [3, 4], agrees: true });
  expectAnswer(group, 3, { term, log: [3, 4], agrees: false });
}

/**
 * Answering a pre-vote does not make a node forget its leader. Here the leader is silent, but the node's own (maximal)
 * election timeout has not elapsed.
 */
async function keepsLeader(context: ScenarioContext): Promise<void> {
  const storage = () => storageWith(LOG, { term: TERM, vote: 2 });
  // Try both extremes, because the solution decides which random number gives a long timeout.
  for (const random of [(bound: number): number => bound - 1, (): number => 0]) {
    const group = await PreVoteGroup.start(context, { size: 3, onlyAnswering: [1], random, storage });
    group.responsesTo(1, heartbeat({ from: 2, to: 1, term: TERM }));
    const { electionTimeout } = group.driver(1).node.inspect();
    if (electionTimeout <= ELECTION_TICKS + 1) continue;
    group.tick(1, electionTimeout - 1);
    for (const question of QUESTIONS) expectAnswer(group, 3, question);
    return;
  }
}
