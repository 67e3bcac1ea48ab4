// Pure functions on configurations: who votes, what a majority is, and what a change leads to.
import { TypeKVError } from '#kit/errors';
import { ascending } from '#kit/raft/conf-state';
import {
  type ConfChangeSingle,
  ConfChangeTransition,
  ConfChangeType,
  type ConfChangeV2,
  type ConfStateV2,
} from '#kit/wire/raft';

export function isVoter({ voters, votersOutgoing }: ConfStateV2, node: number): boolean {
  return [voters, votersOutgoing].some((group) => group.includes(node));
}

export function membersOf({ voters, votersOutgoing, learners }: ConfStateV2): number[] {
  return ascending(new Set([...voters, ...votersOutgoing, ...learners]));
}

export function hasMajority({ voters, votersOutgoing }: ConfStateV2, agrees: (node: number) => boolean): boolean {
  const carries = (group: readonly number[]): boolean => 2 * group.filter((node) => agrees(node)).length > group.length;
  return (votersOutgoing.length === 0 || carries(votersOutgoing)) && carries(voters);
}

export function changeConfiguration(confState: ConfStateV2, { transition, changes }: ConfChangeV2): ConfStateV2 {
  const isAuto = transition === ConfChangeTransition.Auto;
  const leaves = isAuto && changes.length === 0;
  const enters = !isAuto || changes.length > 1;
  const isJoint = confState.votersOutgoing.length > 0;
  if (leaves !== isJoint)
    throw new TypeKVError('ConfChangeRefused', `the configuration is ${isJoint ? 'already' : 'not'} joint`);

  // Choice: the page defines the result. It is computed from the last change of each node, not by editing four lists.
  const voters = nodesWith(ConfChangeType.AddNode, confState.voters, changes);
  if (voters.length === 0) throw new TypeKVError('ConfChangeRefused', 'the configuration would have no voters');
  const learning = nodesWith(
    ConfChangeType.AddLearnerNode,
    [...confState.learners, ...confState.learnersNext],
    changes,
  );
  const votersOutgoing = enters ? [...confState.voters] : [];
  return {
    voters,
    votersOutgoing,
    learners: learning.filter((node) => !votersOutgoing.includes(node)),
    learnersNext: learning.filter((node) => votersOutgoing.includes(node)),
    autoLeave: enters && transition !== ConfChangeTransition.Explicit,
  };
}

/** The nodes that have a role after `changes`. @param role the type of the change that gives it */
function nodesWith(role: ConfChangeType, before: readonly number[], changes: readonly ConfChangeSingle[]): number[] {
  const nodes = ascending(new Set([...before, ...changes.map(({ nodeId }) => nodeId)]));
  return nodes.filter((node) => (changes.findLast(({ nodeId }) => nodeId === node)?.changeType ?? role) === role);
}
