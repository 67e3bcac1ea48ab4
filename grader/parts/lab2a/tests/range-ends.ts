/** Goal: a node works with every legal configuration. Method: give one node the extreme values, and fake messages. */
import { hasWrongEntry } from '#harness/checkers/raft/harm';
import type { RaftConfig } from '#kit/raft/config';
import { nearValues } from '#grader/parts/scenarios/near-duplicates';
import { EXTREME_TIMEOUTS, checkManyEntries } from '#grader/parts/scenarios/raft/extremes';
import { ScriptedNode } from '#grader/parts/scenarios/raft/scripted-node';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { quantity } from '#kit/quantity';
import { makeEntry } from '#kit/raft/message';
import { type Entry, MessageType } from '#kit/wire/raft';

import { expectInRange } from './election-ticks';
import { storageAfter } from './log-settings';

/** The node draws the least or the greatest random number. */
export async function waitsExtremeTimeouts(context: ScenarioContext): Promise<void> {
  for (const [i, timeouts] of EXTREME_TIMEOUTS.entries()) {
    const { electionTicks, heartbeatTicks } = timeouts;
    const random = (limit: number): number => (i === 1 || i === 2 ? 0 : limit - 1);
    const { node } = await following(context, { ...timeouts, random });
    let ticks = 0;
    for (; node.inspect().messages.length === 0 && ticks < 2 * electionTicks; ticks++) node.tick();
    expectInRange(ticks, `a follower with heartbeatTicks ${heartbeatTicks}`, electionTicks);
  }
}

async function following(context: ScenarioContext, config: Partial<RaftConfig>): Promise<ScriptedNode> {
  const node = await ScriptedNode.start(context, { config: { ...config, replicates: false } });
  node.step(MessageType.MsgHeartbeat, 2, { term: 1 });
  node.node.takeMessages();
  return node;
}

/** A follower responds before the first quorum check, and none before the second. */
export async function leadsWithExtremeTimeouts(context: ScenarioContext): Promise<void> {
  for (const timeouts of EXTREME_TIMEOUTS) {
    const { electionTicks, heartbeatTicks } = timeouts;
    const config = { ...timeouts, replicates: false, checkQuorum: true };
    const node = await ScriptedNode.start(context, { config, property: 'quorum check' });
    node.win();
    node.node.takeMessages();
    node.answer(MessageType.MsgHeartbeatResponse, 2);
    const ticks = 2 * electionTicks - 1;
    node.tick(ticks);
    const what = `With electionTicks ${electionTicks} and heartbeatTicks ${heartbeatTicks}, node 2 responded once`;
    node.expectStatus({ role: 'leader' }, `${what}, and ${quantity(ticks, 'tick')} passed`);
    const sent = node.node.takeMessages().filter(({ msgType, to }) => msgType === MessageType.MsgHeartbeat && to === 2);
    const intervals = Math.floor(ticks / heartbeatTicks);
    check(
      sent.length === intervals || sent.length === intervals + 1,
      'heartbeats',
      () =>
        `${what}. Expected ${intervals} or ${quantity(intervals + 1, 'heartbeat')} in ` +
        `${quantity(ticks, 'tick')}, found ${sent.length}.`,
    );
    node.tick(1);
    node.expectStatus({ role: 'follower' }, `${what}, and ${ticks + 1} ticks passed`);
  }
}

/** Ids, terms and limits are the greatest safe integers, and the sum of two indexes is still one. */
export async function replicatesNearDuplicates(context: ScenarioContext): Promise<void> {
  const max = Number.MAX_SAFE_INTEGER;
  const start = { index: 2 ** 52 - 10, term: max - 1 };
  const config = { sendsSnapshots: false, maxAppendBytes: max, maxInflightAppends: max };
  const startNode = (): Promise<ScriptedNode> =>
    ScriptedNode.start(context, { members: [1, 2, max], storage: storageAfter(start), property: 'commit', config });
  const [leader, follower] = [await startNode(), await startNode()];
  leader.win();
  leader.acknowledge(max, start.index + 1);
  leader.node.takeMessages();
  const entries = nearValues().map((data, i) => makeEntry(max, start.index + 2 + i, data));
  for (const data of nearValues()) leader.node.propose(data);
  const sent = new Map<number, Entry>();
  for (const { index } of entries) {
    for (const message of leader.node.takeMessages())
      if (message.to === max) for (const entry of message.entries) sent.set(entry.index, entry);
    leader.acknowledge(max, index);
  }
  const what = `Four large commands are equal or differ in one byte, in term ${max}`;
  checkManyEntries([...sent.values()], entries, 'appends', `${what}. The entries that the leader sends`);
  leader.expectStatus({ commit: entries.at(-1)!.index }, `${what}. Node ${max} has acknowledged them`);
  const log = [makeEntry(max, start.index + 1), ...entries];
  follower.append(max, [start.index, start.term], log);
  checkManyEntries(follower.node.inspect().log.entries, log, 'log matching', `${what}. The log of a follower`, () => ({
    unsafe: hasWrongEntry(follower.node.inspect().log.entries, log),
  }));
}
