/**
 * Goal: no rule of this part ends after some time, or after some number of attempts. Method: one node among fake
 * members waits for thousands of ticks, or gets the same request again and again. Then the situation changes.
 */
import { addNode, removeNode } from '#grader/parts/scenarios/raft/changes';
import { changeEntry } from '#grader/parts/scenarios/raft/drawn-storage';
import { SLOW_REPETITIONS_MAX } from '#grader/parts/scenarios/raft/extremes';
import { ELECTION_TICKS } from '#grader/parts/scenarios/raft/scripted-group';
import { check, checkEqual, checkRefused } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { padding } from '#harness/scenario/padding';
import { EMPTY_BYTES } from '#kit/bytes';
import { quantity } from '#kit/quantity';
import { describeConfChange } from '#kit/raft/message';
import { MessageType } from '#kit/wire/raft';

import { expectAccepted, expectTimeoutNow } from './expectations';
import { MemberNode } from './member-node';

/** A change costs more time than the other steps, whether it is applied or refused. */
const CHANGES_MAX = 330;

/** The host is slow to apply a change. If that change removes node 1, the node waits even after it is applied. */
export async function waitsForLong(context: ScenarioContext, isRemoved: boolean): Promise<void> {
  const node = await MemberNode.found(context, [1, 2, 3], 'campaigns of members');
  const [term, index] = [node.status.term + 1, node.status.lastIndex + 1];
  node.receive(term, [changeEntry(term, index, isRemoved ? removeNode(1) : addNode(4))], index);
  if (isRemoved) node.settle();
  const ticks = padding(context, 'ticks');
  node.repeat(ticks, () => node.tick(1));
  const what = `Node 1 ${isRemoved ? 'was removed' : 'has an unapplied change'}, and ${quantity(ticks, 'tick')} passed`;
  node.expectStatus({ role: 'follower', term }, what, () => ({ unsafe: node.status.role === 'candidate' }));
  node.answer(MessageType.MsgHeartbeat, 2);
  node.tick(2 * ELECTION_TICKS);
  node.expectStatus({ role: 'follower', term, leader: 0 }, `${what}. Its leader sent one more heartbeat, and died`);
  if (isRemoved) return;
  node.settle();
  node.tick(2 * ELECTION_TICKS);
  node.expectStatus({ role: 'candidate' }, `${what}. Then it applied the change, and two timeouts passed`);
}

/** Both followers are silent, while time passes, clients write, and the scheduler repeats its request. */
export async function blocksForLong(context: ScenarioContext): Promise<void> {
  const property = 'one change at a time';
  const node = await MemberNode.lead(context, [1, 2, 3]);
  const index = node.proposeChange(addNode(4));
  const ticks = padding(context, 'ticks');
  node.repeat(ticks, (tick) => {
    node.tick(1);
    if (tick % 4 !== 1) return;
    node.node.propose(EMPTY_BYTES);
    node.node.takeMessages();
  });
  const what = `A change has been uncommitted for ${quantity(ticks, 'tick')}, with a proposal at every fourth`;
  const propose = (): number => node.proposeChange(removeNode(3));
  const attempts = 1 + padding(context, 'more attempts', CHANGES_MAX);
  for (let attempt = 1; attempt <= attempts; attempt++)
    await checkRefused('ConfChangeRefused', property, `${what}: attempt ${attempt} to remove node 3`, propose);
  node.acknowledge(2, index);
  node.settle();
  expectAccepted(property, `${what}. Now it is applied, but no later entry is: a proposal to remove node 3`, propose);
}

/** Node 3 is silent all the time. A new node is added and removed in each round. */
export async function changesEveryTime(context: ScenarioContext): Promise<void> {
  const node = await MemberNode.lead(context, [1, 2, 3]);
  const changes = padding(context, 'changes', CHANGES_MAX);
  for (let count = 0; count < changes; count++) {
    const id = 4 + Math.floor(count / 2);
    const isAdded = count % 2 === 0;
    const change = isAdded ? addNode(id) : removeNode(id);
    const what = `After ${quantity(count, 'change')}, a proposal to ${describeConfChange(change)}`;
    const index = expectAccepted('proposing a change', what, () => node.proposeChange(change));
    for (const from of isAdded ? [2] : [2, id]) node.acknowledge(from, index);
    node.settle();
    node.expectStatus({ members: isAdded ? [1, 2, 3, id] : [1, 2, 3] }, `${what} was committed`);
    const { size } = node.node.inspect().progress;
    checkEqual(size, isAdded ? 4 : 3, 'membership', `${what} was applied. Expected as the size of progress`);
  }
}

/** A removed node campaigns in term after term. Afterwards the leader dies, and the node must listen again. */
export async function ignoresForLong(context: ScenarioContext, isLeader: boolean): Promise<void> {
  const node = await MemberNode.found(context, [1, 2, 3], 'removed members');
  if (isLeader) node.becomeLeader();
  else node.step(MessageType.MsgHeartbeat, 2, { term: node.status.term + 1 });
  const state = node.node.inspect();
  const { term } = state;
  const last = node.node.lastEntry();
  const campaigns = padding(context, 'campaigns');
  node.repeat(campaigns, (count) => {
    if (!isLeader) node.step(MessageType.MsgHeartbeat, 2, { term });
    node.node.takeMessages();
    node.step(MessageType.MsgRequestVote, 4, { term: term + count, ...last });
    check(
      state.term === term && state.messages.length === 0,
      'removed members',
      () =>
        `Node 1 has a working leader in term ${term}. Expected it to ignore vote request ${count} of a non-member, ` +
        `found term ${state.term} and ${quantity(state.messages.length, 'message')}.`,
    );
  });
  if (isLeader) return;
  node.tick(ELECTION_TICKS);
  node.step(MessageType.MsgRequestVote, 4, { term: term + campaigns + 2, ...last });
  const what = `Node 1 has ignored ${quantity(campaigns, 'request')} of node 4. Its leader died, and node 4 asks`;
  node.expectStatus({ vote: 4 }, what);
}

/** Node 2 has the whole log, but every `MsgTimeoutNow` is lost. Node 3 is silent meanwhile, and is the last target. */
export async function transfersEveryTime(context: ScenarioContext): Promise<void> {
  const node = await MemberNode.lead(context, [1, 2, 3]);
  const state = node.node.inspect();
  const failures = padding(context, 'failed transfers', SLOW_REPETITIONS_MAX);
  node.repeat(failures + 1, (count) => {
    const target = count <= failures ? 2 : 3;
    const what = `After ${quantity(count - 1, 'failed transfer')}, one to node ${target} began`;
    node.node.transferLeader(target);
    expectTimeoutNow(node, [target], what);
    let ticks = 0;
    for (; ticks <= 2 * ELECTION_TICKS && state.transferTarget !== 0; ticks++) node.tick(1);
    check(
      ticks >= ELECTION_TICKS && ticks <= 2 * ELECTION_TICKS,
      'end of a transfer',
      () =>
        `${what}. Expected it to last ${ELECTION_TICKS} to ${2 * ELECTION_TICKS} ticks, found transferTarget ` +
        `${state.transferTarget} after ${ticks}.`,
    );
  });
}

/** Node 1 loses each election to node 2, which then hands the leadership to it again. */
export async function campaignsEveryTime(context: ScenarioContext): Promise<void> {
  const node = await MemberNode.found(context, [1, 2, 3], 'timeout now');
  node.repeat(padding(context, 'transfers'), (count) => {
    const term = node.status.term + 1;
    node.step(MessageType.MsgHeartbeat, 2, { term });
    node.step(MessageType.MsgTimeoutNow, 2, { term });
    node.expectStatus({ role: 'candidate', term: term + 1 }, `Node 1 received MsgTimeoutNow number ${count}`);
    node.node.takeMessages();
  });
}
