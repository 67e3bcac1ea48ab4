/**
 * Goal: the rules hold however long the log is, however far a member is behind, and however long it is silent. Method:
 * one node among fake ones gets the hard cases of the other tests, with padding entries and ticks.
 */
import { START } from '#grader/parts/scenarios/raft/changes';
import { fillerEntries } from '#grader/parts/scenarios/raft/drawn-padding';
import { appendResponse, heartbeat, heartbeatResponse, vote } from '#grader/parts/scenarios/raft/fake-messages';
import { NodeAmongFakes } from '#grader/parts/scenarios/raft/node-among-fakes';
import { ELECTION_TICKS, HEARTBEAT_TICKS } from '#grader/parts/scenarios/raft/scripted-group';
import { check, checkAccepted } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { type Place, among, padding } from '#harness/scenario/padding';
import type { Property } from '#harness/verdict/property';
import { bytesOf } from '#kit/bytes';
import { quantity } from '#kit/quantity';
import { describeConfChangeV2, makeEntry } from '#kit/raft/message';
import { ConfChangeTransition, ConfChangeV2, type ConfStateV2, type Entry, EntryType } from '#kit/wire/raft';

import { LEAVE, add, changeOf, remove } from './joint-changes';
import { JOINT_CONFIG, REPLACING, checkWithMembers, confStateOf, storageWithConfiguration } from './joint-group';

const WITH_LEARNER = confStateOf({ voters: [1, 2, 3], learners: [4] });
const REPLACE = [add(4), remove(3)] as const;

function startNode(context: ScenarioContext, confState: ConfStateV2, entries: Entry[] = []): Promise<NodeAmongFakes> {
  const storage = storageWithConfiguration(confState);
  storage.append(entries);
  const ticks = { electionTicks: ELECTION_TICKS, heartbeatTicks: HEARTBEAT_TICKS };
  return NodeAmongFakes.of(context, { ...JOINT_CONFIG, ...ticks, id: 1, members: [] }, storage);
}

async function startLeader(
  context: ScenarioContext,
  confState: ConfStateV2,
  entries: Entry[] = [],
): Promise<NodeAmongFakes> {
  const node = await startNode(context, confState, entries);
  node.campaign(1);
  for (const from of node.peers) node.step(1, vote({ from, to: 1, term: node.state.term }));
  node.expect(1, { role: 'leader' }, 'elected leader', 'All members have voted for node 1');
  return node;
}

/**
 * Appends the run's padding to the leader's log, and then proposes one entry. The padding is not proposed, because a
 * plain `maybeCommitJoint` would then look at each entry after each proposal.
 */
function appendMany(node: NodeAmongFakes): void {
  const count = padding(node.context, 'other entries');
  const { term, lastIndex } = node.status(1);
  node.onState(1, `${quantity(count, 'entry', 'entries')} are appended`, ({ log, progress }) => {
    for (const entry of fillerEntries(term, lastIndex + 1, count)) log.entries.push(entry);
    Object.assign(progress.get(1)!, { match: lastIndex + count, next: lastIndex + count + 1 });
  });
  node.propose(1, bytesOf('x'));
}

function acknowledge(node: NodeAmongFakes, from: number, index = node.status(1).lastIndex): void {
  node.step(1, appendResponse({ from, to: 1, term: node.state.term }, index));
}

/**
 * A new leader has inherited many entries, and the others receive them in several appends. None of these entries is
 * committed before the leader's own (figure 8 of the Raft paper).
 */
export async function earlierTermsInLongLog(context: ScenarioContext): Promise<void> {
  const property = 'joint majorities';
  const count = 2 + padding(context, 'other entries');
  const entries = fillerEntries(START.term, START.index + 1, count);
  const node = await startLeader(context, { ...REPLACING, autoLeave: false }, entries);
  const lead = `Node 1 leads term ${node.state.term}. Its entries up to ${START.index + count} have term ${START.term}`;
  for (const index of [START.index + (count >> 1), START.index + count]) {
    for (const from of node.peers) acknowledge(node, from, index);
    node.expect(1, { commit: START.index }, property, `${lead}. All nodes have entry ${index}`, () => ({
      unsafe: node.status(1).commit > START.index,
    }));
  }
  const { lastIndex } = node.status(1);
  acknowledge(node, 2);
  node.expect(1, { commit: lastIndex }, property, `${lead}. Node 2 has entry ${lastIndex}`, () => ({ unsafe: false }));
}

/** A committed change keeps a voter from campaigning, wherever it is among the entries that are not applied. */
export async function changeInLongLog(context: ScenarioContext, place: Place): Promise<void> {
  const others = fillerEntries(START.term, 0, padding(context, 'other entries'));
  const change = makeEntry(START.term, 0, ConfChangeV2.encode(changeOf(REPLACE)).finish(), EntryType.EntryConfChangeV2);
  const entries = among([change], others, place).map((entry, i) => ({ ...entry, index: START.index + 1 + i }));
  const { index } = entries.find(({ entryType }) => entryType !== EntryType.EntryNormal)!;
  const node = await startNode(context, WITH_LEARNER, entries);
  for (const commit of [index - 1, entries.at(-1)!.index]) {
    node.step(1, heartbeat({ from: 2, to: 1, term: START.term }, commit));
    const may = commit < index;
    check(
      node.driver(1).node.mayCampaign() === may,
      'joint majorities',
      () =>
        `Node 1 is a voter. It has committed entry ${commit}, and applied entry ${START.index}. Entry ${index} is a ` +
        `change. Expected ${may} from mayCampaignJoint, found ${!may}.`,
      () => ({ unsafe: !may }),
    );
  }
}

/**
 * Only node 2 responds, so the learner is far behind and silent for long. The leader still promotes it when asked,
 * and neither proposes anything by itself nor waits with leaving.
 */
export async function changesWithSilentMembers(
  context: ScenarioContext,
  transition: ConfChangeTransition,
): Promise<void> {
  const property = 'joint changes';
  const node = await startLeader(context, WITH_LEARNER);
  const replicate = (): void => {
    acknowledge(node, 2);
    while (node.driver(1).node.hasReady()) node.processReady();
  };
  const propose = (change: ConfChangeV2): void => {
    const what = `proposeConfChangeV2: ${describeConfChangeV2(change)}`;
    checkAccepted(property, `Only node 2 has responded to node 1. ${what}`, () =>
      node.handle(what, property, (raft) => raft.proposeConfChangeV2(change)),
    );
    replicate();
  };
  appendMany(node);
  replicate();
  expectIdle(node, property);
  propose(changeOf(REPLACE, transition));
  if (transition === ConfChangeTransition.Explicit) {
    expectIdle(node, property);
    propose(LEAVE);
  }
  replicate();
  const lead = 'Node 4 has replaced node 3, and both are silent. Node 2 has all entries. Expected of node 1:';
  checkWithMembers(node.state, confStateOf({ voters: [1, 2, 4] }), property, lead);
}

/** Lets the run's padding pass as ticks, in which only node 2 responds. The leader must append nothing. */
function expectIdle(node: NodeAmongFakes, property: Property): void {
  const ticks = padding(node.context, 'silent ticks');
  const { term, lastIndex } = node.status(1);
  const response = heartbeatResponse({ from: 2, to: 1, term });
  const what = `${quantity(ticks, 'tick')}, in which only node 2 responds`;
  node.flush();
  node.handle(what, property, (raft) => {
    for (let left = ticks; left > 0; left--) {
      raft.tick();
      raft.step(response);
      raft.takeMessages();
      node.context.simulation.reportProgress();
    }
  });
  node.expect(1, { role: 'leader', lastIndex }, property, `Nobody has proposed anything for ${what}`);
}
