/** Random configurations and changes, and a model of `configuration.ts` that tests compare a solution with. */
import type { Draws } from '#grader/scenarios/draws';
import { NODE_IDS } from '#grader/scenarios/raft/node-among-fakes';
import { ascending } from '#kit/raft/conf-state';
import { ConfChangeTransition, ConfChangeType, type ConfChangeV2, type ConfStateV2 } from '#kit/wire/raft';

import { LEAVE, add, changeOf, learn, remove } from './joint-changes';

const { Auto, Implicit, Explicit } = ConfChangeTransition;

/** Draws a configuration, which is joint with probability 1/2. */
export function drawConfiguration(draws: Draws): ConfStateV2 {
  const nodes = draws.some(NODE_IDS, draws.between(1, 8));
  const drawGroup = (): number[] => ascending(draws.some(nodes, draws.between(1, nodes.length)));
  const voters = drawGroup();
  const votersOutgoing = draws.oneIn(2) ? drawGroup() : [];
  const learning = ascending(nodes.filter((node) => !voters.includes(node) && !draws.oneIn(3)));
  return {
    voters,
    votersOutgoing,
    ...splitLearners(learning, votersOutgoing),
    autoLeave: votersOutgoing.length > 0 && draws.oneIn(2),
  };
}

/** Draws a change. It may be invalid, have no effect, or name a node several times. */
export function drawChange(draws: Draws, confState: ConfStateV2): ConfChangeV2 {
  if (draws.oneIn(confState.votersOutgoing.length > 0 ? 2 : 10)) return LEAVE;
  const nodes = [...confState.voters, ...confState.learners, ...draws.some(NODE_IDS, 2)];
  const changes = Array.from({ length: draws.oneOf([0, 1, 1, 1, 2, 2, 3, 5]) }, () =>
    draws.oneOf([add, remove, learn])(draws.oneOf(nodes)),
  );
  return changeOf(changes, draws.oneOf([Auto, Auto, Implicit, Explicit]));
}

/**
 * The model's configuration after a change; `undefined` if the change must be rejected. If it names a node twice, the
 * last mention wins.
 */
export function configurationAfter(
  before: ConfStateV2,
  { transition, changes }: ConfChangeV2,
): ConfStateV2 | undefined {
  const leaves = transition === Auto && changes.length === 0;
  if (leaves !== before.votersOutgoing.length > 0) return undefined;
  const enters = transition !== Auto || changes.length > 1;
  const nodesWith = (type: ConfChangeType, earlier: readonly number[]): number[] =>
    NODE_IDS.filter((node) => {
      const last = changes.findLast(({ nodeId }) => nodeId === node);
      return last === undefined ? earlier.includes(node) : last.changeType === type;
    });
  const voters = nodesWith(ConfChangeType.AddNode, before.voters);
  if (voters.length === 0) return undefined;
  const votersOutgoing = enters ? [...before.voters] : [];
  const learning = nodesWith(ConfChangeType.AddLearnerNode, [...before.learners, ...before.learnersNext]);
  return {
    voters,
    votersOutgoing,
    ...splitLearners(learning, votersOutgoing),
    autoLeave: enters && transition !== Explicit,
  };
}

function splitLearners(
  learning: readonly number[],
  votersOutgoing: readonly number[],
): Pick<ConfStateV2, 'learners' | 'learnersNext'> {
  return {
    learners: learning.filter((node) => !votersOutgoing.includes(node)),
    learnersNext: learning.filter((node) => votersOutgoing.includes(node)),
  };
}

/** The voters of both the incoming and the outgoing configuration. */
export function votersOf({ voters, votersOutgoing }: ConfStateV2): number[] {
  return ascending(new Set([...voters, ...votersOutgoing]));
}

export function isJointMajority({ voters, votersOutgoing }: ConfStateV2, agreeing: readonly number[]): boolean {
  const isMoreThanHalf = (group: readonly number[]): boolean =>
    group.filter((node) => agreeing.includes(node)).length > group.length / 2;
  return isMoreThanHalf(voters) && (votersOutgoing.length === 0 || isMoreThanHalf(votersOutgoing));
}
