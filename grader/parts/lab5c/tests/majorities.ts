import { gradedTest } from '#grader/catalogue/define-test';
import { Draws } from '#grader/parts/scenarios/draws';
import { NODE_IDS } from '#grader/parts/scenarios/raft/node-among-fakes';
import { loadCode } from '#grader/parts/scenarios/raft/scripted-node';
import { paper } from '#grader/parts/scenarios/references';
import { compareValues } from '#harness/checkers/compare';
import { check, checkEqual } from '#harness/scenario/check';
import { purpose } from '#harness/simulation/choices/choices';
import { frozen } from '#harness/simulation/own-data';
import { describeConfState } from '#kit/raft/conf-state';
import type { ConfStateV2 } from '#kit/wire/raft';

import { type ConfigurationCode, configurationOf } from './changing-configurations';
import { drawConfiguration, isJointMajority, votersOf } from './drawn-configurations';
import { confStateOf, nodesOf } from './joint-group';
import { subsetsOf } from './subsets';

const PROPERTY = 'voters and majorities';
const NODES = [1, 2, 3, 4] as const;
const CONFIGURATIONS = purpose('joint: drawn configurations');
const DRAWN_CONFIGURATIONS = 100;

export const majorities = gradedTest('lab5c', 'majorities', {
  title: 'A majority is more than half of the voters, in a joint configuration of both groups; learners do not count',
  points: 6,
  references: paper('section 6'),
  docsAnchor: 'majorities',
  async run(context) {
    const code = configurationOf(await loadCode(context));
    for (const voters of subsetsOf(NODES).filter(({ length }) => length > 0)) {
      for (const votersOutgoing of subsetsOf(NODES)) {
        const learners = NODES.filter((node) => !voters.includes(node) && !votersOutgoing.includes(node));
        expectAnswers(code, confStateOf({ voters, votersOutgoing, learners }), subsetsOf(NODES));
      }
    }
    const draws = new Draws(context, CONFIGURATIONS);
    for (const _ of draws.steps('configurations', DRAWN_CONFIGURATIONS)) {
      const sides = Array.from({ length: 8 }, () => NODE_IDS.filter(() => draws.oneIn(2)));
      expectAnswers(code, drawConfiguration(draws), sides);
    }
  },
});

/** @param sides each side lists the nodes that agree */
function expectAnswers(
  { hasMajority, isVoter, membersOf }: ConfigurationCode,
  confState: ConfStateV2,
  sides: readonly (readonly number[])[],
): void {
  frozen(confState);
  const what = `The configuration is: ${describeConfState(confState)}`;
  const [expected, found] = [nodesOf(confState).join(', '), membersOf(confState).join(', ')];
  checkEqual(found, expected, 'learners', `${what}. Expected the members`);
  for (const node of [...NODES, ...NODE_IDS]) {
    const votes = votersOf(confState).includes(node);
    check(
      isVoter(confState, node) === votes,
      PROPERTY,
      () => `${what}. Expected that node ${node} ${votes ? 'votes' : 'does not vote'}.`,
      () => ({ comparison: compareValues(votes, !votes) }),
    );
  }
  for (const agreeing of sides) {
    const isMajority = isJointMajority(confState, agreeing);
    check(
      hasMajority(confState, (node) => agreeing.includes(node)) === isMajority,
      PROPERTY,
      () =>
        `${what}. The nodes ${agreeing.join(', ') || 'none'} agree. ` +
        `Expected that they are ${isMajority ? 'a' : 'no'} majority.`,
      () => ({
        unsafe: !isMajority && Boolean(hasMajority(confState, (node) => agreeing.includes(node))),
        comparison: compareValues(isMajority, !isMajority),
      }),
    );
  }
}
