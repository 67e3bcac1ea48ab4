/**
 * Goal: while a member is being replaced, the group still tolerates the failure of any single node.
 * Method: perform the replacement step by step. After each step, let each node fail once.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import { ELECTION_TICKS, HEARTBEAT_TICKS } from '#grader/parts/scenarios/raft/scripted-group';
import { thesis } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { bytesOf } from '#kit/bytes';
import { ConfChangeTransition } from '#kit/wire/raft';

import { LEAVE, add, changeOf, learn, remove } from './joint-changes';
import { JointGroup, confStateOf } from './joint-group';

const PROPERTY = 'fault tolerance';
const VOTERS = [1, 2, 3] as const;

const STEPS = [
  { name: 'Node 4 is a new learner', change: changeOf([learn(4)]) },
  {
    name: 'The group is in the joint configuration',
    change: changeOf([add(4), remove(3)], ConfChangeTransition.Explicit),
  },
  { name: 'Node 4 has replaced node 3', change: LEAVE },
] as const;

export const replacing = gradedTest('lab5c', 'replace-member', {
  title: 'While a member is replaced, the group still elects a leader and commits after the failure of any one node',
  points: 10,
  references: thesis('sections 4.2.1 and 4.3'),
  docsAnchor: 'replacing-a-member',
  async run(context) {
    for (let steps = 1; steps <= STEPS.length; steps++)
      for (const lost of [1, 2, 3, 4]) await context.part(() => loseOne(context, steps, lost));
  },
});

async function loseOne(context: ScenarioContext, steps: number, lost: number): Promise<void> {
  const group = await JointGroup.ledBy(1, context, { confState: confStateOf({ voters: [...VOTERS] }), size: 4 });
  for (const { change } of STEPS.slice(0, steps)) {
    group.proposeV2(1, change);
    // The learner has no log yet when it is added.
    if (steps === 1) group.isDropped = ({ from, to }) => from === 4 || to === 4;
    await group.run(2 * HEARTBEAT_TICKS, [1]);
  }
  const what = `${STEPS[steps - 1]!.name}. Node ${lost} fails`;
  group.isolate(lost);
  group.takeInFlight();
  const others = group.ids.filter((id) => id !== lost);
  await group.run(3 * ELECTION_TICKS, others);
  const leader = await group.expectElection(others, PROPERTY, what);
  const { index } = group.propose(leader, bytesOf('x'));
  await group.run(2 * HEARTBEAT_TICKS, others);
  const { commit } = group.status(leader);
  check(
    commit >= index,
    PROPERTY,
    () => `${what}. Expected that node ${leader} commits entry ${index}, found commit index ${commit}.`,
  );
}
