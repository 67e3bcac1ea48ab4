/**
 * Goal: changes, elections and transfers depend on the whole log, however long it is. Method: give one node a
 * `PaddedLog`, with the entry that matters before, within or behind the padding.
 */
import { addNode, removeNode } from '#grader/parts/scenarios/raft/changes';
import { changeEntry } from '#grader/parts/scenarios/raft/drawn-storage';
import { storageOfLog } from '#grader/parts/scenarios/raft/extremes';
import { PaddedLog } from '#grader/parts/scenarios/raft/padded-log';
import { ELECTION_TICKS } from '#grader/parts/scenarios/raft/scripted-group';
import { check, checkEqual, checkRefused } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Property } from '#harness/verdict/property';
import { quantity } from '#kit/quantity';
import { MessageType } from '#kit/wire/raft';

import { expectAccepted, expectTimeoutNow } from './expectations';
import { MemberNode } from './member-node';

function paddedLog(context: ScenarioContext, long: number): PaddedLog {
  return new PaddedLog(context, long, { hasChanges: false, hasLargeEntries: true });
}

/** Of six entries, the first is applied and four are committed. `change` gives the index of the only change. */
const BACKLOGS: readonly { readonly long: number; readonly change: (log: PaddedLog) => number }[] = [
  { long: 1, change: (log) => log.index(1) },
  { long: 1, change: (log) => log.index(2) },
  { long: 3, change: (log) => log.index(2) },
  { long: 3, change: (log) => Math.ceil(log.index(3) / 2) },
  { long: 3, change: (log) => log.index(4) },
  { long: 3, change: (log) => log.index(5) },
  { long: 6, change: (log) => log.index(4) },
  { long: 6, change: (log) => log.index(5) },
];

export async function findsChangeInHugeLog(context: ScenarioContext): Promise<void> {
  const logs = new Map<number, PaddedLog>();
  for (const { long, change } of context.inputs.some('logs', BACKLOGS)) {
    const log = logs.get(long) ?? paddedLog(context, long);
    logs.set(long, log);
    const [applied, commit, index] = [log.index(1), log.index(4), change(log)];
    const entries = log.entries([1, 1, 1, 1, 1, 1]).with(index - 1, changeEntry(1, index, addNode(4)));
    const storage = storageOfLog(entries, commit);
    storage.setAppliedIndex(applied);
    if (index <= applied) storage.setMembers([1, 2, 3, 4]);
    const node = await MemberNode.start(context, { storage, property: 'timeout now' });
    const mustWait = applied < index && index <= commit;
    const what = `The commit index is ${commit}, and the applied index ${applied}. Entry ${index} is a change`;
    // If the node must wait, the only wrong answer lets it campaign with the old members.
    const about = () => ({ unsafe: mustWait });
    const lead = `${what}. Expected mayCampaign to return`;
    checkEqual(node.node.mayCampaign(), !mustWait, 'campaigns of members', lead, undefined, about);
    node.answer(MessageType.MsgTimeoutNow, 2);
    node.expectStatus({ role: mustWait ? 'follower' : 'candidate' }, `${what}. A MsgTimeoutNow arrived`, about);
  }
}

/** A node is asked at every tick, so it could remember the answer for a backlog. But the backlog grows and shrinks. */
export async function followsHugeBacklog(context: ScenarioContext): Promise<void> {
  const log = paddedLog(context, 1);
  const node = await MemberNode.start(context, { storage: storageOfLog(log.entries([1]), log.index(1)) });
  const backlog = quantity(log.index(1), 'committed entry', 'committed entries');
  const expect = (isAllowed: boolean, event: string): void => {
    const lead = `A follower has not applied ${backlog}${event}. Expected mayCampaign to return`;
    const about = () => ({ unsafe: !isAllowed });
    checkEqual(node.node.mayCampaign(), isAllowed, 'campaigns of members', lead, undefined, about);
  };
  expect(true, '');
  const index = log.index(2);
  node.receive(1, [changeEntry(1, index, addNode(4))], index - 1);
  expect(true, '. Then it receives a change');
  node.answer(MessageType.MsgHeartbeat, 2, { commit: index });
  expect(false, '. Then a change is committed');
  node.applyBacklog();
  expect(true, '. Then a change is committed, and it applies all entries');
}

/** The change is entry 2 of three. The leader has applied all entries before it, or none. */
export async function inheritsChangeInHugeLog(context: ScenarioContext): Promise<void> {
  const property = 'one change at a time';
  const logs = [
    { long: 1, hasApplied: true },
    { long: 1, hasApplied: false },
    { long: 3, hasApplied: true },
  ];
  for (const { long, hasApplied } of context.inputs.some('logs', logs)) {
    const log = paddedLog(context, long);
    const index = log.index(2);
    const entries = log.entries([1, 1, 1]).with(index - 1, changeEntry(1, index, addNode(4)));
    const storage = storageOfLog(entries, index - 1);
    storage.setAppliedIndex(hasApplied ? index - 1 : 0);
    const node = await MemberNode.start(context, { storage });
    node.win();
    const what = `A new leader has ${entries.length} entries, with a change at ${index}`;
    const propose = (): number => node.proposeChange(addNode(5));
    await checkRefused('ConfChangeRefused', property, `${what}, which it has not applied: another change`, propose);
    node.acknowledge(2, node.status.lastIndex);
    node.applyBacklog();
    expectAccepted(property, `${what}, and has applied all of them: another change`, propose);
  }
}

/** Node 1 is elected with a huge log, of which nothing is committed yet. */
async function leadHugeLog(context: ScenarioContext, members: number[], property: Property): Promise<MemberNode> {
  const storage = storageOfLog(paddedLog(context, 1).entries([1, 1]));
  storage.setMembers(members);
  const node = await MemberNode.start(context, { storage, property });
  node.win();
  return node;
}

/** Nodes 1 and 2 of four members have the whole log. They are a majority only if another member is removed. */
export async function removesFromHugeLog(context: ScenarioContext, removed: number): Promise<void> {
  const node = await leadHugeLog(context, [1, 2, 3, 4], 'commit through a removal');
  const { lastIndex } = node.status;
  node.acknowledge(2, lastIndex);
  node.node.applyConfChange(removeNode(removed));
  const what = `Nodes 1 and 2 of four members have ${lastIndex} uncommitted entries. Node ${removed} was removed`;
  node.expectStatus({ commit: removed > 2 ? lastIndex : 0, role: removed === 1 ? 'follower' : 'leader' }, what);
}

/** The first transfer times out while the target catches up, because a large lag does not change the time limit. */
export async function transfersHugeLog(context: ScenarioContext): Promise<void> {
  const node = await leadHugeLog(context, [1, 2, 3], 'leader transfer');
  const state = node.node.inspect();
  const { lastIndex } = node.status;
  node.acknowledge(2, 1);
  node.node.takeMessages();
  node.node.transferLeader(2);
  const what = `A transfer began when its target lacked ${lastIndex - 1} entries`;
  const isSent = state.messages.some(({ msgType, to }) => msgType === MessageType.MsgAppend && to === 2);
  check(isSent, 'leader transfer', () => `${what}. Expected an append to it at once, found none.`);
  node.tick(ELECTION_TICKS - 1);
  checkEqual(state.transferTarget, 2, 'end of a transfer', `${what}. Expected before the time limit as transferTarget`);
  // The target still lacks the largest entries.
  node.acknowledge(2, Math.ceil(lastIndex / 4));
  node.tick(ELECTION_TICKS + 1);
  checkEqual(state.transferTarget, 0, 'end of a transfer', `${what}. Expected after two timeouts as transferTarget`);
  node.node.transferLeader(2);
  node.acknowledge(2, lastIndex - 1);
  expectTimeoutNow(node, [], `${what}. In a second transfer, it still lacks one`);
  node.acknowledge(2, lastIndex);
  expectTimeoutNow(node, [2], `${what}. In a second transfer, it has caught up`);
  node.node.applyConfChange(removeNode(2));
  checkEqual(state.transferTarget, 0, 'end of a transfer', `${what}. It was removed later. Expected as transferTarget`);
}
