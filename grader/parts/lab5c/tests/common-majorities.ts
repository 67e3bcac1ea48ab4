/**
 * Goal: the quorums of two configurations that are one change apart always intersect. Method: try all changes of up to
 * two nodes, in all orders, from all groups of up to four voters. For each change, try all ways to divide the nodes
 * into two sides.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import { loadCode } from '#grader/parts/scenarios/raft/scripted-node';
import { allStates } from '#grader/parts/scenarios/all-states';
import { paper } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { describeConfState, newConfState } from '#kit/raft/conf-state';
import { describeConfChangeV2 } from '#kit/raft/message';
import { ConfChangeTransition, type ConfChangeV2, type ConfStateV2 } from '#kit/wire/raft';

import { type ConfigurationCode, configurationOf } from './changing-configurations';
import { LEAVE, add, changeOf, learn, remove } from './joint-changes';
import { confFields } from './joint-group';
import { subsetsOf } from './subsets';

const NODES = [1, 2, 3, 4] as const;
const SIDES = subsetsOf(NODES);
/** Far above the number of configurations that four nodes can have. */
const STATES_MAX = 10_000;

const SINGLES = NODES.flatMap((node) => [add(node), remove(node), learn(node)]);
const PAIRS = SINGLES.flatMap((one) => SINGLES.filter(({ nodeId }) => nodeId > one.nodeId).map((two) => [one, two]));
const CHANGES: readonly ConfChangeV2[] = [
  LEAVE,
  ...SINGLES.map((single) => changeOf([single])),
  ...PAIRS.map((pair) => changeOf(pair)),
  ...PAIRS.map((pair) => changeOf(pair, ConfChangeTransition.Explicit)),
];

export const commonMajorities = gradedTest('lab5c', 'common-majorities', {
  method: 'exploration',
  title:
    'Among four nodes, any majority before a change of up to two nodes and any majority after it have a ' +
    'node in common',
  points: 8,
  seeds: 1,
  references: paper('section 6'),
  docsAnchor: 'common-majorities',
  async run(context) {
    const code = configurationOf(await loadCode(context));
    const states = new Map<string, ConfStateV2>();
    const found = (confState: ConfStateV2): void => void states.set(JSON.stringify(confFields(confState)), confState);
    for (const voters of SIDES.slice(1)) found(newConfState(voters));
    // This loop also visits the states that are added to the map while it runs.
    for (const before of states.values()) {
      const name = describeConfState(before);
      for (const change of CHANGES) {
        context.simulation.reportProgress();
        const after = afterChange(code, before, change);
        if (after === undefined) continue;
        checkCommon(code, before, after, `The configuration is: ${name}. The change: ${describeConfChangeV2(change)}`);
        found(after);
      }
      check(
        states.size < STATES_MAX,
        'common majorities',
        () => `Expected a few hundred configurations of four nodes, found ${STATES_MAX}.`,
      );
    }
    context.simulation.record('world', 'explored', { states: states.size, complete: true });
    context.cover(allStates(states.size));
  },
});

/** Returns the configuration after a change, or `undefined` if the solution rejects it. */
function afterChange(
  { changeConfiguration }: ConfigurationCode,
  before: ConfStateV2,
  change: ConfChangeV2,
): ConfStateV2 | undefined {
  try {
    return changeConfiguration(before, change);
  } catch (error) {
    if ((error as { code?: unknown }).code === 'ConfChangeRefused') return undefined;
    throw error;
  }
}

function checkCommon({ hasMajority }: ConfigurationCode, before: ConfStateV2, after: ConfStateV2, what: string): void {
  for (const side of SIDES) {
    const isDivided =
      hasMajority(before, (node) => side.includes(node)) && hasMajority(after, (node) => !side.includes(node));
    check(
      !isDivided,
      'common majorities',
      () => {
        const others = NODES.filter((node) => !side.includes(node));
        return (
          `${what}. Afterwards it is: ${describeConfState(after)}. Expected a node in each two majorities, found ` +
          `that the nodes ${side.join(', ')} decide by the old one, and the nodes ${others.join(', ')} by ` +
          'the new one.'
        );
      },
      alwaysUnsafe,
    );
  }
}
