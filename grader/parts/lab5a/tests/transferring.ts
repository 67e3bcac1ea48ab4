import { gradedTest } from '#grader/catalogue/define-test';
import { appendMessage, entriesOf, heartbeat } from '#grader/parts/scenarios/raft/fake-messages';
import { ELECTION_TICKS } from '#grader/parts/scenarios/raft/scripted-group';
import { thesis } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { TRANSFER_CONTEXT, hasContext } from '#kit/raft/context';
import { makeMessage, messageName } from '#kit/raft/message';
import { MessageType } from '#kit/wire/raft';

import { checkDrawnInputs } from './drawn-inputs';
import { PreVoteGroup, ofType, preVote, receivers, withChange } from './pre-vote-group';

const PROPERTY = 'transfers with PreVote';

export const transferring = gradedTest('lab5a', 'transfer-with-pre-vote', {
  title:
    'A leader transfer works while everybody hears from the leader: ' +
    'its election needs no pre-vote, and its requests are not ignored',
  points: 8,
  references: thesis('sections 3.10 and 4.2.3'),
  docsAnchor: 'leader-transfer',
  async run(context) {
    for (const part of [transfers, marksRequests, marksNoOther, marksNoWaiting, mayNotCampaign, leaderStays])
      await context.part(part);
    await checkDrawnInputs(context, 'transferring');
  },
});

async function transfers(context: ScenarioContext): Promise<void> {
  for (const size of [2, 3, 5]) {
    const group = await PreVoteGroup.led(context, { size });
    for (const [leader, target] of [
      [1, 2],
      [2, size],
    ] as const) {
      if (leader === target) continue;
      const { term } = group.status(leader);
      const sent = group.sent.length;
      group.transfer(leader, target);
      await group.settle();
      const what = `Node ${leader} of ${size} transferred its leadership to node ${target}, and no time has passed`;
      group.expect(target, { role: 'leader', term: term + 1 }, PROPERTY, what);
      const { length } = ofType(group.sent.slice(sent), MessageType.MsgPreVote);
      check(
        length === 0,
        PROPERTY,
        () => `${what}. Expected an election without a question before it, found ${length} pre-votes.`,
      );
      await group.run(ELECTION_TICKS);
    }
  }
}

async function marksRequests(context: ScenarioContext): Promise<void> {
  const group = await PreVoteGroup.led(context, { size: 3 });
  const { term } = group.status(2);
  const sent = group.responsesTo(2, makeMessage(MessageType.MsgTimeoutNow, 2, { from: 1, term }));
  const requests = ofType(sent, MessageType.MsgRequestVote).filter((message) => hasContext(message, TRANSFER_CONTEXT));
  const found = receivers(requests);
  check(
    found === '1, 3',
    PROPERTY,
    () =>
      'Node 2 received MsgTimeoutNow. Expected vote requests with the context TRANSFER_CONTEXT to the nodes 1, ' +
      `3, found receivers: ${found}.`,
  );
}

/**
 * Only the vote requests of a leadership transfer may carry `TRANSFER_CONTEXT`, which makes voters answer although they
 * have a leader. Otherwise any election could depose a leader.
 */
async function marksNoOther(context: ScenarioContext): Promise<void> {
  const group = await PreVoteGroup.start(context, { size: 3 });
  const requests = ofType(group.becomeCandidate(1), MessageType.MsgRequestVote);
  const marked = requests.filter((message) => hasContext(message, TRANSFER_CONTEXT));
  check(
    requests.length > 0 && marked.length === 0,
    PROPERTY,
    () =>
      'Node 1 campaigns after its election timeout. Expected vote requests without the context TRANSFER_CONTEXT, ' +
      `found ${marked.length} with it.`,
  );
}

/**
 * A leadership transfer marks its vote requests with `TRANSFER_CONTEXT`. It must not mark older messages that are still
 * in the node's outbox: here a pre-vote response, an earlier vote request and two responses to the leader.
 */
async function marksNoWaiting(context: ScenarioContext): Promise<void> {
  const group = await PreVoteGroup.start(context, { size: 3, onlyAnswering: [2] });
  group.together(2, () => {
    group.step(2, preVote({ from: 3, to: 2, term: 1 }));
    group.campaign(2);
    group.step(2, appendMessage({ from: 1, to: 2, term: 1 }, { index: 0, logTerm: 0, entries: entriesOf([1]) }));
    group.step(2, heartbeat({ from: 1, to: 2, term: 1 }));
    group.step(2, makeMessage(MessageType.MsgTimeoutNow, 2, { from: 1, term: 1 }));
  });
  const marked = group.takeInFlight((message) => hasContext(message, TRANSFER_CONTEXT));
  const others = marked.filter(({ msgType, term }) => msgType !== MessageType.MsgRequestVote || term !== 2);
  const found = others
    .map(({ msgType, to, term }) => `${messageName(msgType)} to node ${to} in term ${term}`)
    .join(', ');
  check(
    others.length === 0,
    PROPERTY,
    () =>
      'Node 2 received MsgTimeoutNow in term 1, while earlier messages waited to be sent. ' +
      `Expected the context TRANSFER_CONTEXT only in the vote requests of term 2, found it also in: ${found}.`,
  );
}

/** The rules of part 3a about who may campaign also apply to the election of a transfer. */
async function mayNotCampaign(context: ScenarioContext): Promise<void> {
  const group = await withChange(context);
  group.step(1, heartbeat({ from: 3, to: 1, term: 1 }, 1));
  group.step(1, makeMessage(MessageType.MsgTimeoutNow, 1, { from: 3, term: 1 }));
  const what =
    'Node 1 knows that entry 1, which adds a member, is committed, and has not applied it. It receives MsgTimeoutNow';
  group.expect(1, { role: 'follower', term: 1 }, PROPERTY, what, () => ({ unsafe: group.hasCampaignedAfter(1, 1) }));
}

async function leaderStays(context: ScenarioContext): Promise<void> {
  const group = await PreVoteGroup.led(context, { size: 3 });
  const { term } = group.status(1);
  group.step(1, makeMessage(MessageType.MsgTimeoutNow, 1, { from: 2, term }));
  group.expect(1, { role: 'leader', term }, PROPERTY, 'Node 1 leads, and receives MsgTimeoutNow');
}
