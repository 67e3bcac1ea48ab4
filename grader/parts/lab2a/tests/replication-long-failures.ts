/**
 * Goal: neither a leader nor a follower ever gives up. Method: the same failure happens again and again to one node
 * among fake members. Then it ends, and replication must continue.
 */
import { SLOW_REPETITIONS_MAX, storageOfLog } from '#grader/parts/scenarios/raft/extremes';
import { entriesOf } from '#grader/parts/scenarios/raft/fake-messages';
import { PaddedLog } from '#grader/parts/scenarios/raft/padded-log';
import { ScriptedNode } from '#grader/parts/scenarios/raft/scripted-node';
import { check, checkEqual } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { padding } from '#harness/scenario/padding';
import { quantity } from '#kit/quantity';
import { MessageType } from '#kit/wire/raft';

import { awaitElection } from './election-long-failures';
import { catchUp, takeAppends } from './fake-follower';

const PROPERTY = 'pipelining';

/** @param isProbing whether node 2 has not even acknowledged the no-op */
export async function resendsForLong(context: ScenarioContext, isProbing: boolean): Promise<void> {
  const node = await ScriptedNode.start(context, { property: PROPERTY });
  node.win();
  if (!isProbing) node.acknowledge(2, 1);
  node.propose('x');
  const { term } = node.status;
  const lost = padding(context, 'lost appends');
  node.repeat(lost, (count) => {
    node.tick(1);
    node.node.takeMessages();
    node.step(MessageType.MsgHeartbeatResponse, 2, { term });
    check(
      takeAppends(node, 2).length > 0,
      PROPERTY,
      () =>
        `All appends to node 2 are lost. Expected another one after its response to heartbeat ${count}, found none.`,
    );
  });
  catchUp(node, { id: 2, match: isProbing ? 0 : 1 });
  node.expectStatus({ commit: 2 }, `${quantity(lost, 'append')} to node 2 got lost, and then no more`);
}

/** Each time, the leader falls back to probing. In the end it must pipeline again. */
export async function recoversEveryTime(context: ScenarioContext): Promise<void> {
  const node = await ScriptedNode.start(context, { property: PROPERTY });
  node.win();
  node.acknowledge(2, 1);
  const losses = padding(context, 'losses', SLOW_REPETITIONS_MAX);
  node.repeat(losses, (match) => {
    node.propose('lost');
    node.node.takeMessages();
    catchUp(node, { id: 2, match });
    node.expectStatus({ commit: match + 1 }, `Node 2 missed an append, and then responded again (loss ${match})`);
  });
  node.node.takeMessages();
  for (const text of ['a', 'b']) node.propose(text);
  const sent = takeAppends(node, 2).flatMap(({ entries }) => entries).length;
  const what = `Node 2 has caught up after each of ${quantity(losses, 'loss', 'losses')}. Two proposals followed`;
  checkEqual(sent, 2, PROPERTY, `${what}. Expected as entries in flight:`);
}

/** The rejections are lost, so the leader repeats its probe at every tick. */
export async function rejectsForLong(context: ScenarioContext): Promise<void> {
  const node = await ScriptedNode.start(context, { property: 'appends' });
  const probes = padding(context, 'rejected appends');
  node.repeat(probes, (count) => {
    node.tick(1);
    node.append(1, [1, 1], []);
    const [first] = node.node.takeMessages();
    check(
      first?.msgType === MessageType.MsgAppendResponse && first.reject,
      'appends',
      () => `An empty follower gets the same append after 1@1 at every tick. Expected rejection ${count}, found none.`,
    );
  });
  node.append(1, [0, 0], entriesOf([1]), 1);
  const what = `A follower rejected ${quantity(probes, 'append')}, and then received 1@1 with commit index 1`;
  node.expectStatus({ lastIndex: 1, commit: 1 }, what);
}

/** Each message of the leader commits one more entry. However long that has worked, the timeout stays the same. */
export async function commitsForLong(context: ScenarioContext): Promise<void> {
  const entries = new PaddedLog(context, 1).entries([1]);
  for (const msgType of [MessageType.MsgHeartbeat, MessageType.MsgAppend]) {
    const node = await ScriptedNode.start(context, { storage: storageOfLog(entries), property: 'commit' });
    const previous = msgType === MessageType.MsgAppend ? { index: entries.length, logTerm: 1 } : {};
    node.repeat(entries.length, (commit) => {
      node.tick(1);
      node.step(msgType, 2, { term: 1, commit, ...previous });
      node.node.takeMessages();
    });
    const what = `Each of ${quantity(entries.length, 'message')} of the leader committed one more entry`;
    node.expectStatus({ role: 'follower', commit: entries.length }, what);
    awaitElection(node, () => `${what}. Then the leader died`);
  }
}
