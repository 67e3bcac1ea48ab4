import { gradedTest } from '#grader/catalogue/define-test';
import { ELECTION_TICKS, HEARTBEAT_TICKS } from '#grader/parts/scenarios/raft/scripted-group';
import { thesis } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { bytesOf } from '#kit/bytes';

import { PreVoteGroup } from './pre-vote-group';

const PROPERTY = 'undisturbed leader';
const AWAY_TICKS = 12 * ELECTION_TICKS;

export const returning = gradedTest('lab5a', 'node-returns', {
  title:
    'A node that was cut off, or that hears nobody, and then returns does not depose the leader and does not ' +
    'raise the term',
  points: 12,
  references: thesis('sections 4.2.3 and 9.6'),
  docsAnchor: 'a-node-that-returns',
  async run(context) {
    for (const part of [cutOff, hearsNobody, onlyFollowersReachIt, restarts]) await context.part(part);
  },
});

/**
 * Cuts a minority of the nodes (those with the highest ids) off from the group for a while, and then reconnects them.
 */
async function cutOff(context: ScenarioContext): Promise<void> {
  for (const [size, away] of [
    [3, 1],
    [5, 2],
  ] as const) {
    const group = await PreVoteGroup.led(context, { size });
    const gone = group.ids.slice(size - away);
    group.isolate(...gone);
    await expectUndisturbed(group, `${printNodes(gone)} cut off for ${AWAY_TICKS} ticks, and returned`);
  }
}

async function hearsNobody(context: ScenarioContext): Promise<void> {
  const group = await PreVoteGroup.led(context, { size: 3 });
  group.isDropped = ({ to }) => to === 3;
  await expectUndisturbed(group, `For ${AWAY_TICKS} ticks, node 3 could send messages and received none`);
}

async function onlyFollowersReachIt(context: ScenarioContext): Promise<void> {
  const group = await PreVoteGroup.led(context, { size: 5 });
  group.isDropped = ({ from, to }) => (from === 1 && to === 5) || (from === 5 && to === 1);
  await expectUndisturbed(group, `For ${AWAY_TICKS} ticks, node 5 could reach all nodes except the leader`);
}

async function restarts(context: ScenarioContext): Promise<void> {
  const group = await PreVoteGroup.led(context, { size: 3 });
  group.isolate(3);
  await group.run(AWAY_TICKS);
  await group.restart(3);
  await expectUndisturbed(group, `Node 3 was cut off for ${2 * AWAY_TICKS} ticks, restarted in between, and returned`);
}

/**
 * Runs the group first with its current network fault and then without it, appending entries in both phases. Checks
 * that the leader and the term stay the same.
 */
async function expectUndisturbed(group: PreVoteGroup, what: string): Promise<void> {
  const { term } = group.status(1);
  const expectSame = (id: number): void => group.expect(id, { term, leader: 1 }, PROPERTY, what);
  for (const isHealed of [false, true]) {
    if (isHealed) group.heal();
    group.expect(1, { role: 'leader', term }, PROPERTY, what);
    group.propose(1, bytesOf(isHealed ? 'after' : 'before'));
    await group.run(isHealed ? 3 * ELECTION_TICKS + HEARTBEAT_TICKS : AWAY_TICKS);
  }
  group.expect(1, { role: 'leader', term }, PROPERTY, what);
  for (const id of group.ids) expectSame(id);
}

function printNodes(ids: readonly number[]): string {
  return ids.length === 1 ? `Node ${ids[0]} was` : `Nodes ${ids.join(' and ')} were`;
}
