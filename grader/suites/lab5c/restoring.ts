import { gradedTest } from '#grader/catalogue/define-test';
import { ELECTION_TICKS, HEARTBEAT_TICKS } from '#grader/scenarios/raft/scripted-group';
import { paper } from '#grader/suites/references';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { bytesOf } from '#kit/bytes';
import { makeMessage } from '#kit/raft/message';
import { ConfChangeTransition, type ConfStateV2, MessageType } from '#kit/wire/raft';

import { add, changeOf, learn } from './joint-changes';
import { JointGroup, confStateOf } from './joint-group';

const PROPERTY = 'restored configurations';

/** Has all kinds of nodes. */
const CONFIGURATION = confStateOf({ voters: [1, 2, 4], votersOutgoing: [1, 2, 3], learners: [5], learnersNext: [3] });

export const restoring = gradedTest('lab5c', 'restore-configuration', {
  title: 'A node has the right configuration after a snapshot and after a restart, also a joint one',
  points: 6,
  references: paper('sections 6 and 7'),
  docsAnchor: 'snapshots-and-restarts',
  async run(context) {
    for (const part of [bySnapshot, byRestart, withoutVoters]) await context.part(part);
  },
});

/** Nodes 4 and 5 need a snapshot, because the logs of the others begin later. Node 3 was away. */
async function bySnapshot(context: ScenarioContext): Promise<void> {
  const group = await JointGroup.ledBy(1, context, { confState: confStateOf({ voters: [1, 2, 3] }), size: 5 });
  group.isolate(3);
  group.proposeV2(1, changeOf([add(4), learn(3), learn(5)], ConfChangeTransition.Explicit));
  await group.run(3 * HEARTBEAT_TICKS, [1]);
  group.propose(1, bytesOf('x'));
  await group.run(2 * HEARTBEAT_TICKS, [1]);
  group.expectConfiguration([1, 2, 4, 5], CONFIGURATION, PROPERTY, 'Nodes 4 and 5 were added, and have received a snapshot');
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
  // Node 3 could lead: it becomes a learner, and steps down.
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

/** The snapshot of a node that does not have this part yet. Nothing of the configuration before it stays. */
async function withoutVoters(context: ScenarioContext): Promise<void> {
  for (const before of [confStateOf({ voters: [1, 2] }), { ...CONFIGURATION, autoLeave: true }]) {
    const group = await JointGroup.of(context, { confState: before, size: 3 });
    const metadata = { index: 9, term: 1, confState: { nodes: [1, 2, 3] } };
    group.step(3, makeMessage(MessageType.MsgSnapshot, 3, { from: 1, term: 1, snapshot: { data: bytesOf(''), metadata } }));
    const what = 'Node 3 received a snapshot with the members 1, 2 and 3, and without voters';
    group.expectConfiguration([3], confStateOf({ voters: [1, 2, 3] }), PROPERTY, what);
  }
}
