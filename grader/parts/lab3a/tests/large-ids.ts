/**
 * Goal: the functions of this part treat an id as a whole number, however large it is. Method: the other cases use ids
 * from 1 on. These repeat their main steps with `idOffset`, and use the small ids as non-members: those can equal the
 * ids of members in their lower 32 bits.
 */
import { addNode, removeNode } from '#grader/parts/scenarios/raft/changes';
import { vote } from '#grader/parts/scenarios/raft/fake-messages';
import { MemberGroup } from '#grader/parts/scenarios/raft/member-group';
import { NODE_IDS } from '#grader/parts/scenarios/raft/node-among-fakes';
import { ID_OFFSET } from '#grader/parts/scenarios/settings';
import { checkEqual } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { bytesOf } from '#kit/bytes';

import { catchUp, expectChangeAccepted, expectChangeRefused, expectProposalAccepted } from './expectations';

interface LargeGroup {
  readonly group: MemberGroup;
  /** The leader, two followers, and a new peer. */
  readonly ids: readonly [number, number, number, number];
}

export async function groupWithLargeIds(context: ScenarioContext): Promise<LargeGroup> {
  const idOffset = context.setting(ID_OFFSET);
  const ids = [idOffset + 1, idOffset + 2, idOffset + 3, idOffset + 4] as const;
  return { group: await MemberGroup.led(context, { founders: ids.slice(0, 3), newPeers: [ids[3]], idOffset }), ids };
}

export async function proposesLargeIds(context: ScenarioContext): Promise<void> {
  const { group, ids } = await groupWithLargeIds(context);
  const [id, second, third] = ids;
  const members = (): string => `Node ${id} leads the members ${group.status(id).members.join(', ')}`;
  for (const change of [addNode(second), removeNode(2)])
    await expectChangeRefused(group, { id, change }, 'proposing a change', members());
  expectChangeAccepted(group, id, removeNode(third), 'proposing a change', members());
  await catchUp(group, id);
  await expectChangeRefused(group, { id, change: removeNode(id) }, 'proposing a change', members());
  expectChangeAccepted(group, id, addNode(2), 'proposing a change', members());
}

export async function addsLargeIds(context: ScenarioContext): Promise<void> {
  const { group, ids } = await groupWithLargeIds(context);
  const [leader, follower, , added] = ids;
  const { index } = group.addMember(leader, added);
  await catchUp(group, leader);
  const when = `Node ${added} was added, and all messages were delivered`;
  for (const id of ids) group.expectMembers(id, ids, 'membership', when);
  group.expectCommit(added, index, 'membership', when);
  for (const id of NODE_IDS) group.apply(follower, addNode(id));
  group.expectMembers(follower, [...NODE_IDS, ...ids], 'membership', `Nodes ${NODE_IDS.join(', ')} were added`);
  group.apply(follower, removeNode(added));
  group.expectMembers(follower, [...NODE_IDS, ...ids.slice(0, 3)], 'membership', `Node ${added} was removed again`);
}

export async function removesLargeIds(context: ScenarioContext): Promise<void> {
  const { group, ids } = await groupWithLargeIds(context);
  const [leader, second, third, fourth] = ids;
  group.isolate(third);
  group.propose(leader, bytesOf('x'));
  await group.settle();
  // Students write `transferLeader` in a later task.
  Object.assign(group.driver(leader).node.inspect(), { transferTarget: third });
  for (const removed of [2, third]) group.apply(leader, removeNode(removed));
  const when = `The removals of node 2 and of node ${third}, the target of a transfer, were applied`;
  group.expectMembers(leader, [leader, second], 'membership', when);
  checkEqual(
    group.minMatch(leader),
    group.status(leader).lastIndex,
    'membership',
    `${when}. Expected that all match to`,
  );
  expectProposalAccepted(group, leader, 'end of a transfer', when);
  group.apply(leader, removeNode(leader));
  group.expect(leader, { role: 'follower' }, 'removed leader', `Node ${leader} has applied its own removal`);

  group.takeInFlight();
  for (const added of [fourth, fourth + 1]) group.apply(second, addNode(added));
  group.becomeCandidate(second);
  const { term } = group.status(second);
  group.step(second, vote({ from: third, to: second, term }));
  group.apply(second, removeNode(third));
  group.step(second, vote({ from: fourth, to: second, term }));
  const votes = `Node ${third} voted for node ${second} and was removed; then one more of the 4 members voted for it`;
  group.expect(second, { role: 'candidate' }, 'membership', votes);
}

export async function transfersToLargeId(context: ScenarioContext): Promise<void> {
  const { group, ids } = await groupWithLargeIds(context);
  const [leader, , target] = ids;
  const { term } = group.status(leader);
  group.transfer(leader, 3);
  group.isolate(target);
  expectProposalAccepted(
    group,
    leader,
    'leader transfer',
    'The leader was asked for a transfer to node 3, a non-member',
  );
  await group.settle();
  group.heal();
  group.transfer(leader, target);
  await group.settle();
  group.expectLeader(
    target,
    'leader transfer',
    `Node ${leader} transferred its leadership to node ${target}`,
    term + 1,
  );
}
