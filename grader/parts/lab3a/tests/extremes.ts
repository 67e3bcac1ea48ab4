/**
 * Goal: changes and transfers depend on whole ids and indexes, and on the configured timeouts. Method: give one node
 * members whose ids are equal modulo 2^32, or extreme timeouts.
 */
import { addNode, foundersStorage, removeNode } from '#grader/parts/scenarios/raft/changes';
import { EXTREME_TIMEOUTS, GROUP_SIZES, MODULUS, congruentIds } from '#grader/parts/scenarios/raft/extremes';
import { checkEqual, checkRefused } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { bytesOf } from '#kit/bytes';
import { quantity } from '#kit/quantity';
import { describeConfChange } from '#kit/raft/message';
import { type ConfChange, MessageType } from '#kit/wire/raft';

import { expectAccepted, expectTimeoutNow } from './expectations';
import { MemberNode } from './member-node';

export async function transfersToCongruentId(context: ScenarioContext): Promise<void> {
  const members = congruentIds(5);
  const [first, second, third] = [members[1]!, members[2]!, members[3]!];
  // The no-op gets the index 2^32, which is congruent to the match index of a follower that has not answered.
  const storage = foundersStorage(members, { index: MODULUS - 1, term: 1 });
  const node = await MemberNode.start(context, { storage });
  node.win();
  for (const target of [first, second, 1 + 5 * MODULUS]) node.node.transferLeader(target);
  for (const from of [first, third]) node.acknowledge(from, MODULUS);
  const what = `Node 1 was asked for transfers to node ${first}, to node ${second}, and to a non-member`;
  expectTimeoutNow(node, [], `${what}. Node ${second} has acknowledged nothing`);
  node.node.applyConfChange(removeNode(third));
  node.acknowledge(second, MODULUS);
  expectTimeoutNow(node, [second], `${what}. Node ${third} was removed, and node ${second} has the whole log`);
}

export async function proposesCongruentIds(context: ScenarioContext): Promise<void> {
  const property = 'proposing a change';
  for (const size of [2, ...GROUP_SIZES]) {
    const members = congruentIds(size);
    const [member, stranger] = [members.at(-1)!, 1 + size * MODULUS];
    const what = (change: ConfChange): string =>
      `Node 1 leads ${size} members, with the ids 1, 1 + 2^32 and so on: a proposal to ${describeConfChange(change)}`;
    for (const possible of [addNode(stranger), removeNode(member)]) {
      const node = await MemberNode.lead(context, members);
      for (const change of [addNode(member), removeNode(stranger)])
        await checkRefused('ConfChangeRefused', property, what(change), () => node.proposeChange(change));
      expectAccepted(property, what(possible), () => node.proposeChange(possible));
    }
  }
}

export async function appliesCongruentIds(context: ScenarioContext): Promise<void> {
  for (const size of GROUP_SIZES) {
    const all = congruentIds(size);
    const [added, removed] = [all[2]!, all.at(-1)!];
    const node = await MemberNode.lead(context, all.toSpliced(2, 1));
    for (const change of [addNode(added), removeNode(removed), removeNode(1 + size * MODULUS)])
      node.node.applyConfChange(change);
    const members = all.slice(0, -1);
    const what = `Node 1 has added node ${added}, and removed node ${removed} and a non-member`;
    node.expectStatus({ role: 'leader', members }, what);
    const { progress } = node.node.inspect();
    const wrong = all.find((id) => progress.has(id) !== (id !== removed));
    checkEqual(wrong ?? 'none', 'none', 'membership', `${what}. Expected as a node with missing or surplus progress:`);
  }
}

export async function endsTransferWithExtremeTimeouts(context: ScenarioContext): Promise<void> {
  const property = 'end of a transfer';
  for (const config of EXTREME_TIMEOUTS) {
    const node = await MemberNode.start(context, { storage: foundersStorage([1, 2, 3]), config });
    node.win();
    node.node.transferLeader(2);
    const what = (ticks: number): string =>
      `With electionTicks ${config.electionTicks} and heartbeatTicks ${config.heartbeatTicks}, ` +
      `a transfer began ${quantity(ticks, 'tick')} ago: a proposal`;
    node.tick(config.electionTicks - 1);
    await checkRefused('NotLeader', property, what(config.electionTicks - 1), () => node.propose('early'));
    // The transfer may last up to two election timeouts.
    let ticks = config.electionTicks - 1;
    for (; ticks < 2 * config.electionTicks && node.node.inspect().transferTarget !== 0; ticks++) node.tick(1);
    expectAccepted(property, what(ticks), () => node.node.propose(bytesOf('in time')).index);
  }
}

/** The node draws the longest election timeout, so that it does not campaign meanwhile. */
export async function ignoresStrangerWithExtremeTimeouts(context: ScenarioContext): Promise<void> {
  const max = Number.MAX_SAFE_INTEGER;
  for (const timeouts of EXTREME_TIMEOUTS) {
    const { electionTicks, heartbeatTicks } = timeouts;
    const config = { ...timeouts, random: (limit: number) => limit - 1 };
    const node = await MemberNode.start(context, { storage: foundersStorage([1, 2, max - 1]), config });
    const { term } = node.status;
    node.step(MessageType.MsgHeartbeat, 2, { term: term + 1 });
    node.tick(electionTicks - 2);
    for (const ticks of [electionTicks - 1, electionTicks]) {
      node.tick(1);
      node.step(MessageType.MsgRequestVote, max, { term: max, ...node.node.lastEntry() });
      node.expectStatus(
        { term: ticks < electionTicks ? term + 1 : max },
        `With electionTicks ${electionTicks} and heartbeatTicks ${heartbeatTicks}, a non-member asks for a vote in ` +
          `term ${max}, ${quantity(ticks, 'tick')} after the last heartbeat`,
      );
    }
  }
}
