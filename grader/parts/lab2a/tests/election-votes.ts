import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { CONGRUENT_NUMBERS, storageOfLog } from '#grader/parts/scenarios/raft/extremes';
import { INDEX_OFFSET, TERM_OFFSET, TIMEOUTS } from '#grader/parts/scenarios/raft/election-settings';
import { PaddedLog } from '#grader/parts/scenarios/raft/padded-log';
import { paper } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING } from '#harness/scenario/padding';
import { check } from '#harness/scenario/check';
import { alwaysUnsafe } from '#harness/verdict/cause';
import type { Property } from '#harness/verdict/property';
import type { MemoryRaftStorage } from '#kit/raft/storage';
import { type Message, MessageType } from '#kit/wire/raft';
import { compactTo, heartbeat, storageWith, voteRequest } from '#grader/parts/scenarios/raft/fake-messages';
import { ScriptedGroup } from '#grader/parts/scenarios/raft/scripted-group';
import { ScriptedNode } from '#grader/parts/scenarios/raft/scripted-node';

import { comparesCongruentLogs, votesOncePerCongruentTerm } from './congruent-numbers';
import { storageWithOffsets, withOffsets } from './election-logs';
import { votesForLong } from './election-long-failures';

const PROPERTY = 'votes';

export const oneVote = gradedTest('lab2aa', 'one-vote', {
  title: 'A node votes for at most one candidate per term, even if it restarts',
  points: 1,
  settings: [CONGRUENT_NUMBERS],
  references: paper('section 5.2'),
  docsAnchor: 'votes',
  cases: () => [
    testCase('A node votes for only one candidate per term, even after a restart', voterKeepsItsVote),
    testCase('A candidate has voted for itself, so it rejects all others in that term', candidateHasVoted),
    testCase('A voter tells huge ids and terms apart', votesOncePerCongruentTerm, { onlyWith: CONGRUENT_NUMBERS }),
    testCase('A node votes once in each of many terms', votesForLong, { onlyWith: PADDING }),
  ],
});

async function voterKeepsItsVote(context: ScenarioContext): Promise<void> {
  const group = await ScriptedGroup.start(context, { size: 5, replicates: false });
  expectVote(group, 2, 4, true, 'which asked first');
  expectVote(group, 3, 4, false, 'which asked after node 2 received the vote');
  expectVote(group, 2, 4, true, 'which asked again, since the first response may be lost');
  group.step(1, heartbeat({ from: 5, to: 1, term: 4 }));
  group.takeInFlight();
  expectVote(group, 3, 4, false, 'which asked after node 2 received the vote and node 5 became leader');
  await group.restart(1);
  expectVote(group, 3, 4, false, 'which asked after the voter restarted');
  expectVote(group, 2, 4, true, 'which has the vote, and asked again after the voter restarted');
  expectVote(group, 3, 5, true, 'which asked in the next term');
  await group.restart(1);
  expectVote(group, 2, 5, false, 'which asked after the voter restarted again');
}

async function candidateHasVoted(context: ScenarioContext): Promise<void> {
  const group = await ScriptedGroup.start(context, { size: 5, replicates: false });
  group.becomeCandidate(1);
  const { term } = group.status(1);
  expectVote(group, 2, term, false, 'which asked a candidate of that term');
  group.step(1, heartbeat({ from: 5, to: 1, term }));
  group.takeInFlight();
  expectVote(group, 2, term, false, 'which asked a node that was a candidate of that term, and now follows its leader');
  await group.restart(1);
  expectVote(group, 2, term, false, 'which asked a node that was a candidate of that term before it restarted');
}

/** Node `from` requests the vote of node 1 in `term`. Node 1 must respond, and grant it only if `granted` is true. */
function expectVote(group: ScriptedGroup, from: number, term: number, granted: boolean, when: string): void {
  const found = voteOf(group, voteRequest({ from, to: 1, term }));
  checkAnswer(found, granted, PROPERTY, `Expected ${printVote(granted)} for node ${from}, ${when} (term ${term})`);
  const { vote } = group.status(1);
  if (granted)
    check(
      vote === from,
      PROPERTY,
      () => `The vote in term ${term} was granted to node ${from}. Expected that vote in the status, found ${vote}.`,
      alwaysUnsafe,
    );
}

/** Whether the response grants the vote; `undefined` if there is none. */
function voteOf(group: ScriptedGroup, request: Message): boolean | undefined {
  const isResponse = ({ msgType, to }: Message): boolean =>
    msgType === MessageType.MsgRequestVoteResponse && to === request.from;
  const responses = group.responsesTo(request.to, request).filter(isResponse);
  return responses.length === 0 ? undefined : responses.some(({ reject }) => !reject);
}

/** A wrong rejection only delays an election. A wrong vote can elect a second leader, or one whose log is behind. */
function checkAnswer(found: boolean | undefined, granted: boolean, property: Property, expectation: string): void {
  const grantsForbiddenVote = found === true && !granted;
  const message = (): string => `${expectation}, found ${printVote(found)}.`;
  check(found === granted, property, message, () => ({ unsafe: grantsForbiddenVote }));
}

function printVote(granted: boolean | undefined): string {
  return granted === undefined ? 'no response' : granted ? 'a granted vote' : 'a rejection';
}

const VOTER_END = { index: 4, logTerm: 3 };

/** @param discarded how many of the voter's four entries were compacted */
function voterStorage(context: ScenarioContext, discarded: number): MemoryRaftStorage {
  const storage = storageWithOffsets(context, [1, 1, 2, 3]);
  return discarded === 0 ? storage : compactTo(storage, discarded + context.setting(INDEX_OFFSET));
}

/** The last entry of a candidate, and whether a voter whose log ends with 4@3 grants its vote. */
type Candidate = readonly [lastIndex: number, lastTerm: number, granted: boolean];

const CANDIDATES: readonly Candidate[] = [
  [4, 3, true],
  [5, 3, true],
  [1, 4, true],
  [4, 4, true],
  [9, 5, true],
  [3, 3, false],
  [1, 3, false],
  [5, 2, false],
  [100, 2, false],
  [100, 1, false],
  [0, 0, false],
];

export const upToDate = gradedTest('lab2aa', 'up-to-date', {
  title: "A node grants its vote only if the candidate's log is at least as up to date as the node's own log",
  points: 1,
  settings: [...TIMEOUTS, INDEX_OFFSET, TERM_OFFSET, CONGRUENT_NUMBERS],
  references: paper('section 5.4.1'),
  docsAnchor: 'votes',
  casesAreParts: false,
  cases: () => [
    testCase('A candidate gets the vote unless its log is behind', comparesLogs, { each: CANDIDATES }),
    testCase("A vote request has the index and term of the candidate's last entry", requestHasLastEntry),
    testCase('Rejecting a vote request does not restart the election timer', rejectionKeepsTimer),
    testCase('A voter tells apart indexes and terms that are equal modulo 2^32', comparesCongruentLogs, {
      onlyWith: CONGRUENT_NUMBERS,
      isPart: true,
    }),
    testCase('A voter compares the last entries, however long the logs are', comparesPaddedLogs, {
      each: [1, 4, 5],
      onlyWith: PADDING,
      isPart: true,
    }),
  ],
});

/** The log whose last entry has the later term is more up to date. Only if the terms are equal does the index count. */
async function comparesLogs(context: ScenarioContext, [lastIndex, lastTerm, granted]: Candidate): Promise<void> {
  const own = withOffsets(context, VOTER_END);
  const later = own.logTerm + 3;
  const { index, logTerm } = withOffsets(context, { index: lastIndex, logTerm: lastTerm });
  // Compaction does not change how up to date a log is.
  for (const discarded of [0, 3, 4]) {
    const storage = (): MemoryRaftStorage => voterStorage(context, discarded);
    const group = await ScriptedGroup.start(context, { size: 3, replicates: false, storage });
    const answer = voteOf(group, voteRequest({ from: 2, to: 1, term: later }, { index, logTerm }));
    const compacted = discarded > 0 ? ` (compacted up to ${discarded + context.setting(INDEX_OFFSET)})` : '';
    const voter = `${own.index}@${own.logTerm}${compacted}`;
    const logs = `The log of the voter ends with ${voter}, the log of the candidate with ${index}@${logTerm}`;
    checkAnswer(answer, granted, discarded > 0 ? 'log window' : PROPERTY, `${logs}. Expected ${printVote(granted)}`);
    const { term } = group.status(1);
    check(
      term === later,
      'terms',
      () => `Expected term ${later} after a vote request of term ${later}, found term ${term}.`,
    );
  }
}

async function requestHasLastEntry(context: ScenarioContext): Promise<void> {
  const own = withOffsets(context, VOTER_END);
  for (const discarded of [0, 2, 4]) {
    const storage = (): MemoryRaftStorage => voterStorage(context, discarded);
    const group = await ScriptedGroup.start(context, { size: 3, replicates: false, storage });
    const requests = group.becomeCandidate(1).filter(({ msgType }) => msgType === MessageType.MsgRequestVote);
    check(requests.length > 0, PROPERTY, () => 'Expected vote requests of a candidate, found none.');
    for (const { index, logTerm } of requests) {
      // A candidate that understates its log only loses votes.
      const overstatesLog = logTerm > own.logTerm || (logTerm === own.logTerm && index > own.index);
      check(
        index === own.index && logTerm === own.logTerm,
        PROPERTY,
        () =>
          `Expected ${own.index}@${own.logTerm} as last entry in the vote request of a candidate, ` +
          `found ${index}@${logTerm}.`,
        () => ({ unsafe: overstatesLog }),
      );
    }
  }
}

/** With the padding at entry 4, a candidate can be far behind. With the padding at entry 5, it can be far ahead. */
async function comparesPaddedLogs(context: ScenarioContext, long: number): Promise<void> {
  const log = new PaddedLog(context, long);
  const storage = storageOfLog(log.entries([1, 1, 2, 3]));
  const node = await ScriptedNode.start(context, { storage, config: { replicates: false } });
  const own = `${log.index(VOTER_END.index)}@${VOTER_END.logTerm}`;
  for (const [i, [number, logTerm, granted]] of CANDIDATES.entries()) {
    const index = log.index(number);
    node.step(MessageType.MsgRequestVote, 2, { term: 6 + i, index, logTerm });
    const response = node.node.takeMessages().find(({ msgType }) => msgType === MessageType.MsgRequestVoteResponse);
    const logs = `The log of the voter ends with ${own}, the log of the candidate with ${index}@${logTerm}`;
    checkAnswer(response && !response.reject, granted, PROPERTY, `${logs}. Expected ${printVote(granted)}`);
  }
  node.node.campaign();
  const request = node.node.takeMessages().find(({ msgType }) => msgType === MessageType.MsgRequestVote);
  const found = request === undefined ? 'no request' : `${request.index}@${request.logTerm}`;
  check(found === own, PROPERTY, () => `Expected ${own} as last entry in a vote request, found ${found}.`);
}

/** Otherwise a candidate that cannot win could keep all other nodes from starting an election. */
async function rejectionKeepsTimer(context: ScenarioContext): Promise<void> {
  const group = await ScriptedGroup.start(context, { size: 3, replicates: false, storage: () => storageWith([1, 2]) });
  for (let tick = 0; tick < 2 * group.electionTicks; tick++) {
    group.tick(1);
    if (group.inFlight.length > 0) return;
    // The candidate's log is behind. Its term equals the voter's, because a new term could reset the timer.
    group.responsesTo(1, voteRequest({ from: 2, to: 1, term: group.status(1).term }, { index: 1, logTerm: 1 }));
  }
  check(
    false,
    'election timeout',
    () =>
      'A node rejected one vote request per tick of a candidate whose log is behind. ' +
      `Expected an election of its own within ${2 * group.electionTicks} ticks, found none.`,
  );
}
