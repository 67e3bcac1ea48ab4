import { gradedTest } from '#grader/catalogue/define-test';
import { type Draws, drawnRuns } from '#grader/parts/scenarios/draws';
import { NodeAmongFakes } from '#grader/parts/scenarios/raft/node-among-fakes';
import { ELECTION_TICKS, HEARTBEAT_TICKS } from '#grader/parts/scenarios/raft/scripted-group';
import { loadCode } from '#grader/parts/scenarios/raft/scripted-node';
import { paper } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { purpose } from '#harness/simulation/choices/choices';
import { bytesOf } from '#kit/bytes';
import { ascending, newConfState } from '#kit/raft/conf-state';
import { makeMessage } from '#kit/raft/message';
import { ConfChangeTransition, ConfState, type ConfStateV2, MessageType } from '#kit/wire/raft';

import { drawConfiguration } from './drawn-configurations';
import { add, changeOf, learn } from './joint-changes';
import { JOINT_CONFIG, JointGroup, checkWithMembers, confStateOf, nodesOf } from './joint-group';

const PROPERTY = 'restored configurations';
const SNAPSHOTS = purpose('joint: drawn snapshots');

/** A configuration with every kind of node: incoming and outgoing voters, and learners. */
const CONFIGURATION = confStateOf({ voters: [1, 2, 4], votersOutgoing: [1, 2, 3], learners: [5], learnersNext: [3] });

export const restoring = gradedTest('lab5c', 'restore-configuration', {
  title: 'A node has the right configuration after a snapshot and after a restart, also a joint one',
  points: 6,
  references: paper('sections 6 and 7'),
  docsAnchor: 'snapshots-and-restarts',
  async run(context) {
    for (const part of [bySnapshot, byRestart, withoutVoters]) await context.part(part);
    await drawnRuns(context, SNAPSHOTS, 12, (draws) => drawnSnapshots(context, draws));
  },
});

/**
 * Nodes must learn the configuration from a snapshot. The new nodes 4 and 5 need one, because the other nodes' logs do
 * not begin at entry 1. Node 3 is cut off during the change.
 */
async function bySnapshot(context: ScenarioContext): Promise<void> {
  const group = await JointGroup.ledBy(1, context, { confState: confStateOf({ voters: [1, 2, 3] }), size: 5 });
  group.isolate(3);
  group.proposeV2(1, changeOf([add(4), learn(3), learn(5)], ConfChangeTransition.Explicit));
  await group.run(3 * HEARTBEAT_TICKS, [1]);
  group.propose(1, bytesOf('x'));
  await group.run(2 * HEARTBEAT_TICKS, [1]);
  group.expectConfiguration(
    [1, 2, 4, 5],
    CONFIGURATION,
    PROPERTY,
    'Nodes 4 and 5 were added, and have received a snapshot',
  );
  group.compact(1);
  group.heal();
  await group.run(4 * HEARTBEAT_TICKS, [1]);
  const when = 'Node 3 was away while the configuration changed, and has received a snapshot';
  check(
    group.status(3).commit === group.status(1).commit,
    PROPERTY,
    () => `${when}. Expected that it has the whole log, found commit index ${group.status(3).commit}.`,
  );
  group.expectConfiguration([3], CONFIGURATION, PROPERTY, when);
}

async function byRestart(context: ScenarioContext): Promise<void> {
  const group = await JointGroup.ledBy(1, context, { confState: confStateOf({ voters: [1, 2, 3] }), size: 5 });
  group.proposeV2(1, changeOf([add(4), learn(3), learn(5)], ConfChangeTransition.Explicit));
  await group.run(4 * HEARTBEAT_TICKS, [1]);
  for (const id of group.ids) await group.restart(id);
  group.expectConfiguration(group.ids, CONFIGURATION, PROPERTY, 'All nodes have crashed and restarted');
  const leader = await group.expectElection(group.ids, PROPERTY, 'All nodes have crashed and restarted');
  group.change(leader);
  await group.run(2 * HEARTBEAT_TICKS, [leader]);
  // Elect again: if node 3 was the leader, it stepped down when it became a learner.
  const next = await group.expectElection(group.ids, PROPERTY, 'The group has left the joint configuration');
  await group.run(2 * ELECTION_TICKS, [next]);
  const after: ConfStateV2 = confStateOf({ voters: [1, 2, 4], learners: [3, 5] });
  group.expectConfiguration(
    group.ids,
    after,
    PROPERTY,
    'All nodes have crashed and restarted. Then the group left the joint configuration',
  );
}

/** Restores a snapshot from a node without joint consensus. It must replace the previous configuration completely. */
async function withoutVoters(context: ScenarioContext): Promise<void> {
  for (const before of [confStateOf({ voters: [1, 2] }), { ...CONFIGURATION, autoLeave: true }]) {
    const group = await JointGroup.of(context, { confState: before, size: 3 });
    const metadata = { index: 9, term: 1, confState: { nodes: [1, 2, 3] } };
    group.step(
      3,
      makeMessage(MessageType.MsgSnapshot, 3, { from: 1, term: 1, snapshot: { data: bytesOf(''), metadata } }),
    );
    const what = 'Node 3 received a snapshot with the members 1, 2 and 3, and without voters';
    group.expectConfiguration([3], confStateOf({ voters: [1, 2, 3] }), PROPERTY, what);
  }
}

/** A node receives a sequence of random snapshots, whose `nodes` are in any order. */
async function drawnSnapshots(context: ScenarioContext, draws: Draws): Promise<void> {
  // This store stays idle. Its start is part of the trace, which replay files depend on.
  await loadCode(context);
  const node = await NodeAmongFakes.of(context, {
    ...JOINT_CONFIG,
    id: 3,
    members: [],
    electionTicks: ELECTION_TICKS,
    heartbeatTicks: HEARTBEAT_TICKS,
  });
  for (const step of draws.steps('snapshots', 5)) {
    const index = 10 * (step + 1);
    const some = drawConfiguration(draws);
    const drawn = nodesOf(some).includes(3) ? some : { ...some, learners: ascending([...some.learners, 3]) };
    const confState = { nodes: draws.shuffled(nodesOf(drawn)), v2: draws.oneIn(3) ? undefined : drawn };
    const expected = confState.v2 ?? newConfState(confState.nodes);
    const what =
      `Node 3 received a snapshot with the nodes ${confState.nodes.join(', ') || 'none'}, ` +
      `${confState.v2 === undefined ? 'without' : 'and with'} v2`;
    const metadata = { index, term: 1, confState: ConfState.fromPartial(confState) };
    node.step(
      3,
      makeMessage(MessageType.MsgSnapshot, 3, { from: 1, term: 1, snapshot: { data: bytesOf(''), metadata } }),
    );
    checkWithMembers(node.state, expected, PROPERTY, `${what}. Expected:`);
    node.processReady();
    const { nodes, v2 } = node.member(node.id).code.load('#labs/lab5c/joint-consensus').saveConfState(node.state);
    const saved = { confState: v2 ?? newConfState(nodes), members: ascending(nodes) };
    checkWithMembers(saved, expected, PROPERTY, `${what}. Expected from saveConfState:`);
  }
}
