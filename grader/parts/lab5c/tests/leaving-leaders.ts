import { gradedTest } from '#grader/catalogue/define-test';
import { ELECTION_TICKS, HEARTBEAT_TICKS } from '#grader/parts/scenarios/raft/scripted-group';
import { paper } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { bytesOf } from '#kit/bytes';
import { type ConfChangeSingle, ConfChangeTransition } from '#kit/wire/raft';

import { LEAVE, add, changeOf, learn, remove } from './joint-changes';
import { JointGroup, type JointGroupOptions, confStateOf } from './joint-group';

const PROPERTY = 'leaders that leave';
const BEFORE = confStateOf({ voters: [1, 2, 3] });

export const leavingLeaders = gradedTest('lab5c', 'leaving-leader', {
  title:
    'A leader that is not a voter of the new configuration leads until the group has left the old one, then ' +
    'steps down; the others continue',
  points: 8,
  references: paper('section 6'),
  docsAnchor: 'leaders-that-leave',
  async run(context) {
    await context.part(() => leaves(context, remove(1), confStateOf({ voters: [2, 3, 4] })));
    await context.part(() => leaves(context, learn(1), confStateOf({ voters: [2, 3, 4], learners: [1] })));
    await context.part(() => doesNotCount(context));
    await context.part(() => lastHeartbeatsLost(context));
  },
});

async function leaves(
  context: ScenarioContext,
  own: ConfChangeSingle,
  after: ReturnType<typeof confStateOf>,
): Promise<void> {
  const group = await JointGroup.ledBy(1, context, { confState: BEFORE, size: 4 });
  const { term } = group.status(1);
  group.proposeV2(1, changeOf([add(4), own], ConfChangeTransition.Explicit));
  await group.run(2 * ELECTION_TICKS, [1]);
  const what = 'The leader, node 1, does not vote in the new configuration';
  group.expectLeader(1, PROPERTY, `${what}. The group is in the joint configuration`, term);
  const { index } = group.proposeV2(1, LEAVE);
  await group.settle();
  const left = `${what}, and the group has left the old one with entry ${index}`;
  const { role, leader } = group.status(1);
  check(
    role === 'follower' && leader === 0,
    PROPERTY,
    () => `${left}. Expected that node 1 is a follower without a leader, found a ${role} with leader ${leader}.`,
  );
  const knowing = [2, 3, 4].filter((id) => group.status(id).commit >= index);
  check(
    knowing.length > 0,
    PROPERTY,
    () => `${left}. Expected that another node knows that the entry is committed, found none.`,
  );
  group.tick(1, 5 * ELECTION_TICKS);
  group.campaign(1);
  const found = group.status(1);
  check(
    found.role === 'follower' && found.term === term,
    PROPERTY,
    () => `${left}. Expected that node 1 never campaigns, found a ${found.role} in term ${found.term}.`,
  );
  const next = await group.expectElection([2, 3, 4], PROPERTY, left);
  const entry = group.propose(next, bytesOf('x')).index;
  await group.run(2 * HEARTBEAT_TICKS, [next]);
  for (const id of [2, 3, 4])
    group.expectCommit(id, entry, PROPERTY, `${left}. Node ${next} leads, and proposed entry ${entry}`);
  group.expectConfiguration([2, 3, 4], after, PROPERTY, left);
}

/** A leader that is not a voter in the new configuration does not count towards its majority. */
async function doesNotCount(context: ScenarioContext): Promise<void> {
  const confState = confStateOf({ voters: [2, 3], votersOutgoing: [1, 2, 3] });
  const group = await JointGroup.ledBy(1, context, { confState });
  group.connectOnly(1, 2);
  const { commit } = group.status(1);
  const { index } = group.propose(1, bytesOf('x'));
  await group.run(HEARTBEAT_TICKS, [1]);
  group.expectCommit(
    1,
    commit,
    PROPERTY,
    `Node 1 leads, and nodes 2 and 3 are the new voters. Of these, only node 2 has entry ${index}`,
  );
}

/**
 * The last heartbeats of the leaving leader, node 1, are lost. The others then need its vote, although its log is
 * longer than theirs.
 */
export async function lastHeartbeatsLost(
  context: ScenarioContext,
  options: Partial<JointGroupOptions> = {},
): Promise<void> {
  for (const [confState, change] of [
    [confStateOf({ voters: [1, 2] }), changeOf([remove(1)])],
    [confStateOf({ voters: [2], votersOutgoing: [1], learnersNext: [1] }), LEAVE],
  ] as const) {
    const group = await JointGroup.ledBy(1, context, { ...options, confState });
    const index = group.tryToPropose(1, change)?.index;
    if (index === undefined) continue;
    for (let left = group.inFlight.length; left > 0; left--) group.deliver();
    group.isDropped = ({ from }) => from === 1;
    group.propose(1, bytesOf('only on node 1'));
    await group.settle();
    group.heal();
    const what =
      `Node 1 applied entry ${index}, after which it does not vote. ` +
      'Its next entry and its last heartbeat were lost';
    await group.expectElection([2], PROPERTY, what);
  }
}
