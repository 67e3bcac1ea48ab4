import { gradedTest } from '#grader/catalogue/define-test';
import { appendMessage, heartbeat } from '#grader/parts/scenarios/raft/fake-messages';
import { HEARTBEAT_TICKS } from '#grader/parts/scenarios/raft/scripted-group';
import { thesis } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY } from '#harness/scenario/padding';
import { bytesOf } from '#kit/bytes';
import { MessageType } from '#kit/wire/raft';

import { ReadGroup } from './read-group';

const PROPERTY = 'reads of a replaced leader';

export const replacedLeader = gradedTest('lab5b', 'replaced-leader', {
  title: 'A leader that was replaced answers no read with old data, also if it is elected again',
  points: 8,
  references: thesis('section 6.4'),
  docsAnchor: 'a-replaced-leader',
  async run(context) {
    for (const part of [doesNotKnowIt, electedAgain, keepsIndexes, keepsIndexesOfFollower]) await context.part(part);
  },
});

/**
 * Node 1 of 5 leads. It is cut off with node 5, and then the others elect node 2, which commits an entry.
 * @returns the index of that entry
 */
async function replace(group: ReadGroup): Promise<number> {
  const isOld = (id: number): boolean => id === 1 || id === 5;
  group.isDropped = ({ from, to }) => isOld(from) !== isOld(to);
  group.readAmongOthers(1, 'a', { largest: MANY });
  group.read(5, 'b');
  await group.settle();
  await group.elect(2);
  const { index } = group.propose(2, bytesOf('new'));
  await group.settle();
  return index;
}

async function doesNotKnowIt(context: ScenarioContext): Promise<void> {
  const group = await ReadGroup.led(context, { size: 5 });
  const index = await replace(group);
  group.read(1, 'c');
  group.read(5, 'd');
  await group.run(2 * HEARTBEAT_TICKS, [1]);
  const what =
    `Nodes 1 and 5 are cut off. Node 2 was elected and has committed entry ${index}, and node 1 still leads ` +
    'its old term';
  for (const name of ['a', 'b', 'c', 'd']) group.expectSeesIfAnswered(name, index, PROPERTY, what);
}

/**
 * A leader is deposed and re-elected. The heartbeats of its new term must not confirm a read index from its old term.
 */
async function electedAgain(context: ScenarioContext): Promise<void> {
  const group = await ReadGroup.led(context, { size: 5 });
  group.read(1, 'first');
  await group.settle();
  const index = await replace(group);
  // Node 1 gets the entry, and does not learn that it is committed.
  const { lastIndex, commit } = group.status(1);
  const { log, term } = group.driver(2).node.inspect();
  const append = {
    index: lastIndex,
    logTerm: group.driver(2).node.termAt(lastIndex)!,
    entries: log.entries.slice(lastIndex),
    commit,
  };
  group.step(1, appendMessage({ from: 2, to: 1, term }, append));
  group.takeInFlight();
  group.isDropped = ({ from, msgType }) => from === 1 && msgType === MessageType.MsgAppend;
  await group.elect(1);
  group.read(1, 'c');
  await group.run(2 * HEARTBEAT_TICKS, [1]);
  const what =
    `Node 1 began to read, and was replaced by node 2, which committed entry ${index}. ` +
    'Then node 1 was elected again';
  for (const name of ['a', 'b']) group.expectSeesIfAnswered(name, index, PROPERTY, what);
  group.expectWaiting(
    ['c'],
    'reads of a new leader',
    `${what}, and began another read. It has committed no entry of its new term`,
    index,
  );
}

/** A read that already has its index survives a change of leader: it only waits until that entry is applied. */
async function keepsIndexes(context: ScenarioContext): Promise<void> {
  for (const returns of [false, true]) {
    const group = await ReadGroup.led(context, { size: 3 });
    const { index } = group.propose(1, bytesOf('committed'));
    for (let left = group.inFlight.length; left > 0; left--) group.deliver();
    group.slow.add(1);
    await group.settle();
    group.readAmongOthers(1, 'a', { largest: MANY });
    await group.settle();
    group.expectWaiting(['a'], 'confirmed reads', `Node 1 has committed entry ${index}, and has not applied it`);
    group.step(1, heartbeat({ from: 2, to: 1, term: group.status(1).term + 1 }));
    group.takeInFlight();
    if (returns) await group.elect(1);
    group.slow.delete(1);
    group.tick(1);
    const next = returns ? 'was replaced, and was elected again' : 'was replaced';
    const what =
      `Node 1 led. A majority confirmed its read, which has index ${index}. Then node 1 ${next}. ` +
      `Now it has applied entry ${index}`;
    group.expectSees('a', index, PROPERTY, what);
  }
}

/** A follower's read keeps its index when the node is elected and deposed, even if the index is not yet committed. */
async function keepsIndexesOfFollower(context: ScenarioContext): Promise<void> {
  const group = await ReadGroup.led(context, { size: 3 });
  const { index } = group.propose(1, bytesOf('committed'));
  // Node 2 gets the entry, and does not learn that it is committed.
  group.isDropped = ({ to, commit }) => to === 2 && commit >= index;
  await group.settle();
  group.isDropped = ({ to, msgType }) => to === 2 && msgType !== MessageType.MsgReadIndexResp;
  group.read(2, 'a');
  await group.settle();
  const what = `Node 2 was a follower, and its read got index ${index} before it knew that this entry is committed`;
  group.expectSeesIfAnswered('a', index, 'confirmed reads', what);
  group.isDropped = ({ from, to, msgType }) => from === 1 || to === 1 || msgType === MessageType.MsgAppend;
  await group.elect(2);
  group.step(2, heartbeat({ from: 3, to: 2, term: group.status(2).term + 1 }));
  group.takeInFlight();
  group.isDropped = ({ from, to }) => from === 1 || to === 1;
  await group.elect(2);
  await group.run(2 * HEARTBEAT_TICKS, [2]);
  group.expectSees(
    'a',
    index,
    PROPERTY,
    `${what}. Then node 2 was elected, replaced and elected again. Now it has applied entry ${index}`,
  );
}
