import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { TIMEOUTS } from '#grader/parts/scenarios/raft/election-settings';
import { paper } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { check } from '#harness/scenario/check';
import type { Message } from '#kit/wire/raft';
import {
  heartbeatResponse,
  repeated,
  storageWith,
  vote,
  voteRequest,
} from '#grader/parts/scenarios/raft/fake-messages';
import { ScriptedGroup } from '#grader/parts/scenarios/raft/scripted-group';
import { NODE_SITUATIONS } from '#grader/parts/scenarios/raft/situations';

import { currentTermAnywhere } from './election-situations';
import { hasRestartedTimer, tickIgnoringRepeats } from './election-ticks';
import { groupWith, ROLES } from './roles';

const PROPERTY = 'election timeout';

export const electionTimer = gradedTest('lab2aa', 'election-timer', {
  title:
    'A rejection in the current term does not restart the election timer. Repeating a vote and stepping down as ' +
    'leader both restart it',
  points: 1,
  settings: TIMEOUTS,
  references: paper('section 5.2'),
  docsAnchor: 'timeouts',
  cases: () => [
    testCase('A follower that rejects vote requests does not restart its timer', rejectedRequests),
    testCase('A candidate that sends or receives rejections does not restart its timer', receivedRejections),
    testCase('A later term restarts the timer of a leader, and may restart that of others', newTerms),
    testCase('If a defeated candidate restarts its timer, it waits a whole timeout', lostElection),
    testCase('A node that grants the same vote again restarts its timer', repeatedGrant),
    testCase('In any role, only a granted vote or a leader restarts the timer within a term', currentTermAnywhere, {
      each: NODE_SITUATIONS,
    }),
  ],
});

/** A follower of term 3, which has voted for node 2, rejects one vote request per tick. */
async function rejectedRequests(context: ScenarioContext): Promise<void> {
  const requests: readonly (readonly [string, Message])[] = [
    [
      'of its term by node 3, after it voted for node 2',
      voteRequest({ from: 3, to: 1, term: 3 }, { index: 9, logTerm: 2 }),
    ],
    ['of its term by node 3, whose log is behind', voteRequest({ from: 3, to: 1, term: 3 }, { index: 1, logTerm: 1 })],
    ['of an earlier term', voteRequest({ from: 3, to: 1, term: 2 }, { index: 9, logTerm: 1 })],
  ];
  for (const [what, request] of requests) {
    const group = await ScriptedGroup.start(context, {
      size: 3,
      replicates: false,
      storage: () => storageWith([1, 1]),
    });
    group.step(1, voteRequest({ from: 2, to: 1, term: 3 }, { index: 2, logTerm: 1 }));
    group.takeInFlight();
    expectElection(group, `A follower rejected one vote request per tick ${what}`, request);
  }
}

/** The rejections come from a minority, so the candidate has not lost its election. */
async function receivedRejections(context: ScenarioContext): Promise<void> {
  const messages: readonly (readonly [string, (term: number) => Message])[] = [
    ['received one rejection of node 2 per tick', (term) => vote({ from: 2, to: 1, term }, true)],
    ['rejected one vote request of its term per tick', (term) => voteRequest({ from: 2, to: 1, term })],
  ];
  for (const [what, make] of messages) {
    const group = await ScriptedGroup.start(context, { size: 5, replicates: false });
    group.becomeCandidate(1);
    expectElection(group, `A candidate ${what}`, make(group.status(1).term));
  }
}

/** Checks that node 1 starts an election although it receives `message` after every tick. */
function expectElection(group: ScriptedGroup, what: string, message: Message): void {
  for (let tick = 0; tick < 2 * group.electionTicks; tick++) {
    tickIgnoringRepeats(group, 1);
    if (group.inFlight.length > 0) return;
    group.responsesTo(1, message);
  }
  check(
    false,
    PROPERTY,
    () => `${what}. Expected an election of its own within ${2 * group.electionTicks} ticks, found none.`,
  );
}

/**
 * The node enters the term just before the timer can expire, through a message that has no other reason to restart the
 * timer. A follower or candidate may keep its timer running. If it restarts the timer, it must wait a whole timeout.
 */
async function newTerms(context: ScenarioContext): Promise<void> {
  const messages: readonly (readonly [string, (term: number) => Message])[] = [
    ['a vote request, which it rejects,', (term) => voteRequest({ from: 3, to: 1, term }, { index: 1, logTerm: 1 })],
    ['a rejection of its vote request', (term) => vote({ from: 3, to: 1, term }, true)],
    ['a response to a heartbeat', (term) => heartbeatResponse({ from: 3, to: 1, term })],
  ];
  for (const role of ROLES) {
    for (const [what, make] of messages) {
      const group = await groupWith(context, role, {
        size: 3,
        replicates: false,
        storage: () => storageWith(repeated(2, 2)),
      });
      // Repeat, because a single random timeout could hide a timer that was not reset.
      for (let time = 0; time < 5; time++)
        entersTerm(group, `A ${time === 0 ? role : 'node'} entered a later term by ${what}`, make);
    }
  }
}

function entersTerm(group: ScriptedGroup, what: string, make: (term: number) => Message): void {
  group.tick(1, group.electionTicks - 1);
  const { role, term } = group.status(1);
  group.step(1, make(term + 3));
  if (role === 'leader' || hasRestartedTimer(group)) expectQuiet(group, what);
}

/** Shortly before its timer can expire, a candidate is refused by a majority. It may restart its timer. */
async function lostElection(context: ScenarioContext): Promise<void> {
  // Repeat, because a single random timeout could hide a timer that was not reset.
  for (let time = 0; time < 5; time++) {
    const group = await ScriptedGroup.start(context, { size: 3, replicates: false });
    group.becomeCandidate(1);
    group.tick(1, group.electionTicks - 1);
    for (const from of [2, 3]) group.step(1, vote({ from, to: 1, term: group.status(1).term }, true));
    if (hasRestartedTimer(group)) expectQuiet(group, 'A majority refused a candidate');
  }
}

/** The response to a candidate was lost, and the candidate asks again. */
async function repeatedGrant(context: ScenarioContext): Promise<void> {
  // Repeat, because a single random timeout could hide a timer that was not reset.
  for (let time = 0; time < 5; time++) {
    const group = await ScriptedGroup.start(context, { size: 3, replicates: false });
    const request = voteRequest({ from: 2, to: 1, term: 5 });
    group.step(1, request);
    group.tick(1, group.electionTicks - 1);
    group.step(1, request);
    expectQuiet(group, 'A node granted its vote to the same candidate for the second time');
  }
}

function expectQuiet(group: ScriptedGroup, what: string): void {
  group.takeInFlight();
  for (let tick = 1; tick < group.electionTicks; tick++) tickIgnoringRepeats(group, 1);
  check(
    group.inFlight.length === 0,
    PROPERTY,
    () => `${what}. Expected it to wait at least ${group.electionTicks} ticks after that, found a message after fewer.`,
  );
}
