/** Random configurations and changes, and a model of `configuration.ts` that tests compare a solution with. */
import type { Draws } from '#grader/parts/scenarios/draws';
import { NODE_IDS } from '#grader/parts/scenarios/raft/node-among-fakes';
import { equalValues } from '#harness/checkers/difference';
import { ascending } from '#kit/raft/conf-state';
import { ConfChangeTransition, ConfChangeType, type ConfChangeV2, type ConfStateV2 } from '#kit/wire/raft';

import { LEAVE, add, changeOf, learn, remove } from './joint-changes';
import { subsetsOf } from './subsets';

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
  const named = new Set(changes.map(({ nodeId }) => nodeId));
  const nodesWith = (type: ConfChangeType, earlier: readonly number[]): number[] =>
    ascending(new Set(earlier).union(named)).filter((node) => {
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

/**
 * Whether a leader has the choice to refuse a possible change, as it would in lab3a: the change has no effect, or it
 * takes the vote from the leader of two voters.
 */
export function mayRefuse(before: ConfStateV2, change: ConfChangeV2, leader: number): boolean {
  const after = configurationAfter(before, change);
  if (after === undefined || before.votersOutgoing.length > 0) return false;
  const hasEffect = !equalValues([after.voters, after.learners], [before.voters, before.learners]);
  return !hasEffect || (before.voters.length === 2 && !votersOf(after).includes(leader));
}

/** Runs a proposal. @returns its result, or `undefined` if it throws `ConfChangeRefused` and `isOptional` is set */
export function unlessRefused<Result>(isOptional: boolean, propose: () => Result): Result | undefined {
  try {
    return propose();
  } catch (error) {
    if (!isOptional || (error as { code?: unknown }).code !== 'ConfChangeRefused') throw error;
    return undefined;
  }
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

/** Whether a majority of one configuration and a majority of the other can have no node in common. */
export function canDecideApart(one: ConfStateV2, other: ConfStateV2): boolean {
  const othersThan = (side: readonly number[]): number[] => votersOf(other).filter((node) => !side.includes(node));
  return subsetsOf(votersOf(one)).some(
    (side) => isJointMajority(one, side) && isJointMajority(other, othersThan(side)),
  );
}
