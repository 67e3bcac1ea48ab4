import { gradedTest } from '#grader/catalogue/define-test';
import { heartbeat, heartbeatResponse, voteRequest } from '#grader/parts/scenarios/raft/fake-messages';
import { thesis } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { MessageType } from '#kit/wire/raft';

import { checkDrawnPromises } from './drawn-promises';
import { canLeaseLast, promiseBounds, roundMs } from './durations';
import { LeaseGroup, PROMISE_MS } from './lease-group';

const PROPERTY = 'promises';

export const promises = gradedTest('lab5b', 'promises', {
  title:
    'A node that has answered a heartbeat ignores vote requests until its promise ends, also if it has restarted ' +
    'or heard of a later term',
  points: 8,
  references: thesis('section 6.4.1'),
  docsAnchor: 'promises',
  async run(context) {
    for (const part of [afterHeartbeat, latestHeartbeat, afterLaterTerm, afterRestart]) await context.part(part);
    await checkDrawnPromises(context, PROPERTY);
  },
});

/**
 * Node 3 sends node 2 a vote request that it would normally grant.
 * @returns whether node 2 grants it
 */
function asksForVote(group: LeaseGroup): boolean {
  const { lastIndex: index, term } = group.status(2);
  const logTerm = group.driver(2).node.termAt(index)!;
  const responses = group.responsesTo(2, voteRequest({ from: 3, to: 2, term: term + 1 }, { index, logTerm }));
  return responses.some(({ msgType, reject }) => msgType === MessageType.MsgRequestVoteResponse && !reject);
}

/** Checks that node 2, which has just promised not to vote, grants no vote until that promise expires. */
function expectPromise(group: LeaseGroup, what: string): void {
  const { holdsMs, overMs } = promiseBounds(group.member(2));
  const lastMs = Math.ceil(holdsMs) - 1;
  const steps = [0, Math.round(lastMs / 2), lastMs];
  for (const [i, ms] of steps.entries()) {
    group.wait(ms - (steps[i - 1] ?? 0));
    const { term, vote } = group.status(2);
    const gets = asksForVote(group);
    const when = `${what}. ${ms} ms later, node 3 asks it for a vote. A promise lasts ${PROMISE_MS} ms`;
    check(
      !gets,
      PROPERTY,
      () => `${when}. Expected that node 2 ignores the request, found a vote.`,
      () => ({ unsafe: canLeaseLast(group.member(2), ms) }),
    );
    group.expect(2, { term, vote }, PROPERTY, when);
  }
  group.wait(overMs - lastMs);
  check(
    asksForVote(group),
    PROPERTY,
    () => `${what}. ${roundMs(overMs)} ms later, node 3 asks it for a vote. Expected a vote, found none.`,
  );
}

async function afterHeartbeat(context: ScenarioContext): Promise<void> {
  const group = await LeaseGroup.led(context, { size: 3 });
  await group.extendLease('a');
  expectPromise(group, 'Node 2 has answered a heartbeat of node 1');
}

async function latestHeartbeat(context: ScenarioContext): Promise<void> {
  const group = await LeaseGroup.led(context, { size: 3 });
  await group.extendLease('a');
  group.wait(PROMISE_MS - 1);
  group.responsesTo(2, heartbeat({ from: 1, to: 2, term: group.status(1).term }));
  expectPromise(
    group,
    `Node 2 has answered two heartbeats of node 1, the second one ${PROMISE_MS - 1} ms after the first one`,
  );
}

/** Node 2 must keep its promise not to vote even after a message of a later term has made it forget its leader. */
async function afterLaterTerm(context: ScenarioContext): Promise<void> {
  const group = await LeaseGroup.led(context, { size: 3 });
  await group.extendLease('a');
  const term = group.status(2).term + 3;
  group.step(2, heartbeatResponse({ from: 3, to: 2, term }));
  expectPromise(
    group,
    `Node 2 has answered a heartbeat of node 1, and then entered term ${term}, because a response had it`,
  );
}

async function afterRestart(context: ScenarioContext): Promise<void> {
  const group = await LeaseGroup.led(context, { size: 3 });
  await group.extendLease('a');
  await group.restart(2);
  expectPromise(group, 'Node 2 has answered a heartbeat of node 1, and restarted at once');
}
