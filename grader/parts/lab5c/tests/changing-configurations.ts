/**
 * Goal: each change produces the right next configuration. Method: apply scripted sequences of changes and check the
 * expected configurations. Then apply random changes and compare with a model.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import { Draws } from '#grader/parts/scenarios/draws';
import { type ScriptedCode, loadCode } from '#grader/parts/scenarios/raft/scripted-node';
import { paper } from '#grader/parts/scenarios/references';
import { checkAccepted, checkData, checkRefused } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { purpose } from '#harness/simulation/choices/choices';
import type { Modules } from '#harness/simulation/modules';
import { frozen } from '#harness/simulation/own-data';
import { describeConfState, newConfState } from '#kit/raft/conf-state';
import { describeConfChangeV2 } from '#kit/raft/message';
import { ConfChangeTransition, ConfChangeV2, type ConfStateV2 } from '#kit/wire/raft';

import { configurationAfter, drawChange, drawConfiguration } from './drawn-configurations';
import { LEAVE, add, changeOf, learn, remove } from './joint-changes';
import { confFields, confStateOf } from './joint-group';

const PROPERTY = 'changes of configurations';
const CHANGES = purpose('joint: drawn changes of configurations');
const DRAWN_CHANGES = 400;
const { Implicit, Explicit } = ConfChangeTransition;

export type ConfigurationCode = Modules['#labs/lab5c/configuration'];

export function configurationOf(code: ScriptedCode): ConfigurationCode {
  return code.load('#labs/lab5c/configuration');
}

/** A change, and the non-empty fields of the resulting configuration; `refused` if the change must be rejected. */
type Step = readonly [ConfChangeV2, Partial<ConfStateV2> | 'refused'];

interface Sequence {
  readonly voters: readonly number[];
  readonly steps: readonly Step[];
}

const SIMPLE: Sequence = {
  voters: [1],
  steps: [
    [changeOf([add(3)]), { voters: [1, 3] }],
    [changeOf([learn(4)]), { voters: [1, 3], learners: [4] }],
    [changeOf([learn(2)]), { voters: [1, 3], learners: [2, 4] }],
    [changeOf([add(2)]), { voters: [1, 2, 3], learners: [4] }],
    [changeOf([learn(1)]), { voters: [2, 3], learners: [1, 4] }],
    [changeOf([remove(4)]), { voters: [2, 3], learners: [1] }],
    [changeOf([remove(3)]), { voters: [2], learners: [1] }],
  ],
};

const WITHOUT_EFFECT: Sequence = {
  voters: [1, 2],
  steps: [
    [changeOf([add(2)]), { voters: [1, 2] }],
    [changeOf([remove(9)]), { voters: [1, 2] }],
    [changeOf([learn(3)]), { voters: [1, 2], learners: [3] }],
    [changeOf([learn(3)]), { voters: [1, 2], learners: [3] }],
  ],
};

const JOINT: Sequence = {
  voters: [1, 2, 3],
  steps: [
    [changeOf([add(4), remove(3)]), { voters: [1, 2, 4], votersOutgoing: [1, 2, 3], autoLeave: true }],
    [LEAVE, { voters: [1, 2, 4] }],
    [
      changeOf([add(10), add(9), remove(1), remove(2), remove(4)]),
      { voters: [9, 10], votersOutgoing: [1, 2, 4], autoLeave: true },
    ],
    [LEAVE, { voters: [9, 10] }],
  ],
};

const TRANSITIONS: Sequence = {
  voters: [1, 2],
  steps: [
    [changeOf([add(3)], Implicit), { voters: [1, 2, 3], votersOutgoing: [1, 2], autoLeave: true }],
    [LEAVE, { voters: [1, 2, 3] }],
    [changeOf([remove(3)], Explicit), { voters: [1, 2], votersOutgoing: [1, 2, 3] }],
    [LEAVE, { voters: [1, 2] }],
    [changeOf([], Explicit), { voters: [1, 2], votersOutgoing: [1, 2] }],
    [LEAVE, { voters: [1, 2] }],
  ],
};

/** A demoted voter becomes a learner only when the group leaves the joint configuration. */
const LEARNERS_NEXT: Sequence = {
  voters: [1, 2, 3],
  steps: [
    [
      changeOf([learn(3), learn(5), add(4)]),
      { voters: [1, 2, 4], votersOutgoing: [1, 2, 3], learners: [5], learnersNext: [3], autoLeave: true },
    ],
    [LEAVE, { voters: [1, 2, 4], learners: [3, 5] }],
    [
      changeOf([add(3), learn(1), learn(4)]),
      { voters: [2, 3], votersOutgoing: [1, 2, 4], learners: [5], learnersNext: [1, 4], autoLeave: true },
    ],
    [LEAVE, { voters: [2, 3], learners: [1, 4, 5] }],
  ],
};

/** If a change names a node twice, the last mention wins. */
const SAME_NODE_TWICE: Sequence = {
  voters: [1, 2],
  steps: [
    [changeOf([learn(2), add(2)]), { voters: [1, 2], votersOutgoing: [1, 2], autoLeave: true }],
    [LEAVE, { voters: [1, 2] }],
    [
      changeOf([add(3), learn(3), remove(2), learn(2), remove(2)]),
      { voters: [1], votersOutgoing: [1, 2], learners: [3], autoLeave: true },
    ],
    [LEAVE, { voters: [1], learners: [3] }],
  ],
};

const REFUSED: Sequence = {
  voters: [1],
  steps: [
    [LEAVE, 'refused'],
    [changeOf([remove(1)]), 'refused'],
    [changeOf([learn(1)]), 'refused'],
    [changeOf([remove(1), learn(2)]), 'refused'],
    [changeOf([remove(1), add(2)]), { voters: [2], votersOutgoing: [1], autoLeave: true }],
    [changeOf([add(3)]), 'refused'],
    [changeOf([add(3), add(4)]), 'refused'],
    [changeOf([], Explicit), 'refused'],
    [LEAVE, { voters: [2] }],
    [LEAVE, 'refused'],
  ],
};

export const changingConfigurations = gradedTest('lab5c', 'change-configurations', {
  title:
    'A change leads to the next configuration, at once or through a joint one; ' +
    'a change that is not possible is refused',
  points: 8,
  references: paper('section 6'),
  docsAnchor: 'changes-of-a-configuration',
  async run(context) {
    for (const sequence of [SIMPLE, WITHOUT_EFFECT, JOINT, TRANSITIONS, LEARNERS_NEXT, SAME_NODE_TWICE, REFUSED])
      await context.part(() => follow(context, sequence));
    await context.part(drawnChanges);
  },
});

async function follow(context: ScenarioContext, { voters, steps }: Sequence): Promise<void> {
  const code = configurationOf(await loadCode(context));
  let confState = newConfState(voters);
  for (const [change, next] of steps)
    confState = await expectChange(code, confState, change, next === 'refused' ? undefined : confStateOf(next));
}

async function drawnChanges(context: ScenarioContext): Promise<void> {
  const code = configurationOf(await loadCode(context));
  const draws = new Draws(context, CHANGES);
  for (const _ of draws.steps('changes', DRAWN_CHANGES)) {
    const confState = drawConfiguration(draws);
    const change = drawChange(draws, confState);
    await expectChange(code, confState, change, configurationAfter(confState, change));
  }
}

/**
 * @param next the expected configuration; `undefined` if the change must be rejected
 * @returns the configuration afterwards
 */
async function expectChange(
  code: ConfigurationCode,
  confState: ConfStateV2,
  original: ConfChangeV2,
  next: ConfStateV2 | undefined,
): Promise<ConfStateV2> {
  const change = ConfChangeV2.fromPartial(original);
  const what = `The configuration is: ${describeConfState(confState)}. The change: ${describeConfChangeV2(change)}`;
  const call = (): ConfStateV2 => code.changeConfiguration(frozen(confState), frozen(change));
  let changed = confState;
  if (next === undefined) await checkRefused('ConfChangeRefused', PROPERTY, what, call);
  else {
    changed = checkAccepted(PROPERTY, what, call);
    checkData(confFields(changed), confFields(next), PROPERTY, `${what}. Expected:`, describeConfState);
  }
  return changed;
}
