import { gradedTest } from '#grader/catalogue/define-test';
import { storageWith } from '#grader/parts/scenarios/raft/fake-messages';
import { ELECTION_TICKS } from '#grader/parts/scenarios/raft/scripted-group';
import { thesis } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import type { MemoryRaftStorage } from '#kit/raft/storage';

import { PreVoteGroup } from './pre-vote-group';
import { SITUATIONS, checkTermsInRole } from './terms-in-every-role';

const PROPERTY = 'lower terms';
const WITHIN_TICKS = 40 * ELECTION_TICKS;

export const otherTerms = gradedTest('lab5a', 'nodes-in-other-terms', {
  title:
    'Nodes in different terms elect a leader, also if the nodes in later terms have shorter logs; ' +
    'a leader in an earlier term steps down',
  points: 8,
  references: thesis('section 9.6'),
  docsAnchor: 'nodes-in-other-terms',
  async run(context) {
    for (const part of [shortLogInLaterTerm, eachInItsTerm, leaderInEarlierTerm]) await context.part(part);
    for (const situation of SITUATIONS) await context.part(() => checkTermsInRole(context, situation));
  },
});

/** Builds each node's storage from the terms of its entries and its current term. */
function storages(
  ...nodes: readonly (readonly [term: number, log: readonly number[]])[]
): (id: number) => MemoryRaftStorage {
  return (id) => {
    const [term, log] = nodes[id - 1]!;
    return storageWith(log, { term });
  };
}

/** Only node 2 can win, with the vote of node 3. Node 3 is in a term that node 2 does not know. */
async function shortLogInLaterTerm(context: ScenarioContext): Promise<void> {
  const group = await PreVoteGroup.start(context, { size: 3, storage: storages([2, [1, 2]], [2, [1, 2]], [9, [1]]) });
  group.isolate(1);
  const what = 'Node 1 is down. Node 2 is in term 2 and has the longer log, node 3 is in term 9';
  const leader = await group.expectLeader(WITHIN_TICKS, PROPERTY, what, [2, 3]);
  group.expect(leader, { leader: 2 }, PROPERTY, what);
}

async function eachInItsTerm(context: ScenarioContext): Promise<void> {
  const nodes = [
    [3, [1, 2, 3]],
    [5, [1, 2, 2]],
    [7, [1, 2]],
    [9, [1]],
    [11, []],
  ] as const;
  const group = await PreVoteGroup.start(context, { size: 5, storage: storages(...nodes) });
  const what = 'Each of 5 nodes has started in another term, and those in later terms have shorter logs';
  await group.expectLeader(WITHIN_TICKS, PROPERTY, what);
}

/**
 * Node 3 is in a later term and rejects the leader's messages. The leader must learn that term, or node 3 never follows
 * again.
 */
async function leaderInEarlierTerm(context: ScenarioContext): Promise<void> {
  const group = await PreVoteGroup.start(context, { size: 3, storage: storages([2, [1, 2]], [2, [1, 2]], [9, [1]]) });
  group.isolate(3);
  await group.elect(1);
  group.heal();
  const what = 'Node 1 leads an earlier term than that of node 3, which was cut off and has returned';
  await group.expectLeader(WITHIN_TICKS, PROPERTY, what);
}
