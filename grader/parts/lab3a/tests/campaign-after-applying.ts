import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { APPEND_LIMITS } from '#grader/parts/scenarios/raft/election-settings';
import { returningLeadersCase } from '#grader/parts/scenarios/raft/returning-leaders';
import { CLUSTER_INPUTS } from '#grader/parts/scenarios/settings';
import { ELECTION_TICKS } from '#grader/parts/scenarios/raft/scripted-group';
import { thesis } from '#grader/parts/scenarios/references';
import { equalValues } from '#harness/checkers/difference';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING } from '#harness/scenario/padding';
import type { Property } from '#harness/verdict/property';
import { bytesOf } from '#kit/bytes';
import { ascending } from '#kit/raft/conf-state';
import { makeEntry } from '#kit/raft/message';
import { ConfChange, type Entry, EntryType, MessageType } from '#kit/wire/raft';
import { addNode, foundersStorage, logStart } from '#grader/parts/scenarios/raft/changes';
import { largeRunsCase } from '#grader/parts/scenarios/raft/drawn-padding';

import { needsRemainingMembers } from './candidate-removes';
import { countsVotesInAnyOrder } from './drawn-election';
import { inputsOfFollower } from './drawn-follower';
import { inputsOfLeader } from './drawn-leader';
import { findsChangeInHugeLog, followsHugeBacklog } from './huge-logs';
import { waitsForLong } from './long-failures';
import { MemberNode } from './member-node';
import { SEARCHES, type Search, afterReplacedEntries } from './replaced-entries';
import { OFFSETS } from './settings';

const PROPERTY = 'campaigns of members';

export const campaignAfterApplying = gradedTest('lab3a', 'campaign-after-applying', {
  title:
    'A node applies all committed changes before it starts an election. It then uses the new list of members to ' +
    'ask for votes',
  points: 2,
  settings: [...OFFSETS, ...APPEND_LIMITS, CLUSTER_INPUTS],
  references: thesis('section 4.1'),
  docsAnchor: 'elections-after-a-change',
  recordsName: true,
  cases: () => [
    testCase('A node starts an election only after it has applied a committed change', waitsForChange, {
      each: [timeout, campaign, timeoutNow],
    }),
    testCase('A restarted node applies a committed change before it campaigns', afterRestart, { each: [0, 2, 1_200] }),
    testCase('Unapplied entries that are not changes do not prevent an election', otherEntries),
    testCase('A change that is not known to be committed does not prevent an election', notCommitted),
    testCase('A node that may not campaign yet still resets its election timer', timerRestarts),
    testCase('An append with a change also commits the previous change', commitComesWithNextChange),
    testCase('mayCampaign finds a change anywhere in a huge log', findsChangeInHugeLog, { onlyWith: PADDING }),
    testCase('A change that has replaced another entry also delays an election', waitsForReplacement, {
      each: SEARCHES,
      onlyWith: CLUSTER_INPUTS,
    }),
    returningLeadersCase('lab3a', { sizes: [5, 3, 2], rounds: 15 }),
    testCase('A candidate that applies a removal needs a majority of the remaining members', needsRemainingMembers, {
      onlyWith: CLUSTER_INPUTS,
    }),
    testCase('Only the votes of a majority elect a candidate that applies a change', countsVotesInAnyOrder),
    testCase('A node that may not campaign waits, however long that takes', waitsForLong, {
      each: [false, true],
      onlyWith: PADDING,
    }),
    testCase('mayCampaign follows a huge backlog as it grows and is applied', followsHugeBacklog, {
      onlyWith: PADDING,
    }),
    largeRunsCase('After any inputs, a node has the right members and campaigns only if it may', 8, inputsOfFollower),
    largeRunsCase('After any inputs, a leader follows the rules of changes and transfers', 12, inputsOfLeader),
  ],
});

/** The term of node 2, the leader, and the index of the first entry that it sends. */
function firstEntry(context: ScenarioContext): { readonly term: number; readonly index: number } {
  const { term, index } = logStart(context);
  return { term: term + 1, index: index + 1 };
}

function changeEntry(term: number, index: number): Entry {
  return makeEntry(term, index, ConfChange.encode(addNode(4)).finish(), EntryType.EntryConfChange);
}

function timeout(node: MemberNode): void {
  for (let tick = 0; tick < 3 * ELECTION_TICKS; tick++) node.node.tick();
}

function campaign(node: MemberNode): void {
  node.node.campaign();
}

function timeoutNow(node: MemberNode): void {
  node.step(MessageType.MsgTimeoutNow, 2, { term: node.status.term });
}

/**
 * Until it applies the change, the node would count votes among the old members.
 * @param trigger tries to make the node start an election
 */
async function waitsForChange(context: ScenarioContext, trigger: (node: MemberNode) => void): Promise<void> {
  const { term, index } = firstEntry(context);
  const node = await MemberNode.found(context, [1, 2, 3]);
  node.receive(term, [changeEntry(term, index)], index - 1);
  node.settled();
  // Commit the entry only now that it is durable: some solutions apply only durable entries.
  node.step(MessageType.MsgHeartbeat, 2, { term, commit: index });
  const ready = node.ready();
  trigger(node);
  expectNoElection(
    node,
    term,
    `Node 1 knows that entry ${index}, which adds node 4, is committed, and has not applied it`,
  );
  node.finish(ready);
  trigger(node);
  expectRequests(
    node,
    [2, 3, 4],
    `Node 1 has applied entry ${index}, which adds node ` +
      `4${trigger === timeoutNow ? ', and received a MsgTimeoutNow' : ''}`,
    trigger === timeoutNow ? 'timeout now' : PROPERTY,
  );
}

async function waitsForReplacement(context: ScenarioContext, search: Search): Promise<void> {
  const { node, index } = await afterReplacedEntries(context, search);
  const { term } = node.status;
  node.step(MessageType.MsgHeartbeat, 3, { term, commit: index });
  campaign(node);
  expectNoElection(node, term, `A change has replaced entry ${index}. It is committed and not applied`);
}

function expectNoElection(node: MemberNode, term: number, when: string): void {
  const { role, term: found, applied, commit } = node.status;
  const campaignsWithOldMembers = role === 'candidate' && applied < commit;
  check(
    role === 'follower' && found === term,
    PROPERTY,
    () =>
      `${when}. Expected that node 1 starts no election and is a follower in term ${term}, found a ${role} in ` +
      `term ${found}.`,
    () => ({ unsafe: campaignsWithOldMembers }),
  );
}

/** @param none the property that a node violates if it requests no vote */
function expectRequests(node: MemberNode, expected: readonly number[], when: string, none: Property = PROPERTY): void {
  const requests = node.node.takeMessages().filter(({ msgType }) => msgType === MessageType.MsgRequestVote);
  const receivers = ascending([...new Set(requests.map(({ to }) => to))]);
  check(
    equalValues(receivers, expected),
    receivers.length === 0 ? none : PROPERTY,
    () => `${when}. Expected vote requests to ${expected.join()}, found requests to ${receivers.join() || 'none'}.`,
  );
}

/**
 * A node persists a committed change, and crashes before applying it.
 * @param before the number of other unapplied entries that precede the change
 */
async function afterRestart(context: ScenarioContext, before: number): Promise<void> {
  const { node, change } = await waitsAfterRestart(context, before);
  node.settled();
  timeout(node);
  expectRequests(node, [2, 3, 4], `Node 1 has applied entry ${change}, which adds node 4`);
}

/** The first half of `afterRestart`, in which the node applies nothing. `change` is the index of the change. */
export async function waitsAfterRestart(
  context: ScenarioContext,
  before: number,
): Promise<{ node: MemberNode; change: number }> {
  const { term, index } = firstEntry(context);
  const storage = foundersStorage([1, 2, 3], logStart(context));
  const change = index + before;
  for (let other = index; other < change; other++) storage.append([makeEntry(term, other, bytesOf('x'))]);
  storage.append([changeEntry(term, change)]);
  storage.setHardState({ term, vote: 0, commit: change });
  const node = await MemberNode.start(context, { storage });
  timeout(node);
  expectNoElection(
    node,
    term,
    `Node 1 has restarted, and entry ${change}, which adds node 4, is committed and not applied`,
  );
  return { node, change };
}

export async function otherEntries(context: ScenarioContext): Promise<void> {
  const { term, index } = firstEntry(context);
  const node = await MemberNode.found(context, [1, 2, 3]);
  node.receive(term, [makeEntry(term, index, bytesOf('x'))], index);
  node.ready();
  timeout(node);
  expectRequests(node, [2, 3], `Entry ${index}, which is no change, is committed and not applied`);
}

/** If the nodes waited for this change, there might never be a leader that commits it. */
export async function notCommitted(context: ScenarioContext): Promise<void> {
  const { term, index } = firstEntry(context);
  const node = await MemberNode.found(context, [1, 2, 3]);
  node.receive(term, [changeEntry(term, index)], index - 1);
  node.settled();
  timeout(node);
  expectRequests(node, [2, 3], `Entry ${index}, which adds node 4, is not known to be committed`);
}

/** Without the reset, all nodes would campaign as soon as they apply the change, and split the vote. */
async function timerRestarts(context: ScenarioContext): Promise<void> {
  const { term, index } = firstEntry(context);
  // Repeat, because a single random timeout could hide a timer that was not reset.
  for (let time = 0; time < 5; time++) {
    const node = await MemberNode.found(context, [1, 2, 3]);
    node.receive(term, [changeEntry(term, index)], index - 1);
    node.settled();
    node.step(MessageType.MsgHeartbeat, 2, { term, commit: index });
    const ready = node.ready();
    for (let tick = 0; tick < 2 * ELECTION_TICKS && node.status.leader !== 0; tick++) node.node.tick();
    node.finish(ready);
    for (let tick = 1; tick < ELECTION_TICKS; tick++) node.node.tick();
    expectNoElection(
      node,
      term,
      `The election timeout of node 1 elapsed while it could not campaign, then it applied entry ${index}, and ` +
        `${ELECTION_TICKS - 1} ticks passed`,
    );
  }
}

/**
 * A node that has two changes in its log must know that the first is committed. Otherwise it could campaign with a
 * configuration that is two changes old.
 */
async function commitComesWithNextChange(context: ScenarioContext): Promise<void> {
  const node = await MemberNode.lead(context, [1, 2, 3]);
  const propose = (id: number): number =>
    node.node.proposeConfChange(addNode(id), ConfChange.encode(addNode(id)).finish()).index;
  const first = propose(4);
  node.settled();
  node.acknowledge(2, first);
  node.settled();
  const second = propose(5);
  node.acknowledge(3, first - 1);
  const appends = node.settled().filter(({ entries }) => entries.some(({ index }) => index === second));
  const early = appends.find(({ commit }) => commit < first);
  check(
    early === undefined,
    PROPERTY,
    () =>
      `Change ${first} is applied, and change ${second} is proposed. Expected that each append with entry ` +
      `${second} has a commit index of at least ${first}, found an append to node ${early!.to} with ` +
      `${early!.commit}.`,
  );
}
