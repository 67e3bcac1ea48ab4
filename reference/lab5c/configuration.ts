/**
 * Part 5c, configurations: who votes, and how a change leads from one configuration to the next
 * (Raft, section 6). Everything here is a pure function of a `ConfStateV2`. Each list of ids in it
 * is in ascending order, without duplicates (see `ascending` in `#kit/raft/conf-state`).
 *
 * A configuration is **joint** while `votersOutgoing` is not empty. Then two groups of voters are
 * in force: the new ones in `voters`, and the old ones in `votersOutgoing`. A decision needs a
 * majority of each.
 */
import { TypeKVError } from '#kit/errors';
import { ascending, describeConfState } from '#kit/raft/conf-state';
import {
  type ConfChangeSingle,
  ConfChangeTransition,
  ConfChangeType,
  type ConfChangeV2,
  type ConfStateV2,
} from '#kit/wire/raft';

/** Returns whether `node` votes: in the new configuration, in the old one, or in both. */
export function isVoter({ voters, votersOutgoing }: ConfStateV2, node: number): boolean {
  return voters.includes(node) || votersOutgoing.includes(node);
}

/**
 * Returns all nodes that receive the log, whether or not they vote, each once and in ascending
 * order.
 *
 * @hint
 * Join `voters`, `votersOutgoing` and `learners` in a set. The nodes of `learnersNext` are old
 * voters, so they are in it already.
 */
export function membersOf({ voters, votersOutgoing, learners }: ConfStateV2): number[] {
  return ascending(new Set([...voters, ...votersOutgoing, ...learners]));
}

/**
 * Returns whether the nodes that agree can decide for the group. They can if they are a majority of
 * each group of voters that is in force, so that no other nodes can decide differently.
 *
 * @param agrees tells whether one node agrees: for example, whether it has voted for a candidate,
 *   has an entry, or has answered
 * @hint
 * Count the nodes of `voters` that agree, and require more than half. Do the same for
 * `votersOutgoing`, unless it is empty.
 */
export function hasMajority(
  { voters, votersOutgoing }: ConfStateV2,
  agrees: (node: number) => boolean,
): boolean {
  const isMajority = (group: readonly number[]): boolean =>
    2 * group.filter(agrees).length > group.length;
  return isMajority(voters) && (votersOutgoing.length === 0 || isMajority(votersOutgoing));
}

/**
 * Returns the configuration after `change`, without modifying the arguments. Every majority before
 * the change shares a node with every majority after it.
 *
 * With the transition `Auto`, one entry in `changes` needs no joint configuration, and no entry
 * means "leave the joint configuration". Every other change enters one. `autoLeave` is true only in
 * a joint configuration whose transition was not `Explicit`.
 *
 * The last entry of `changes` that names a node decides what that node becomes. An old voter keeps
 * its vote until the group leaves the joint configuration, and no node is a learner while it votes.
 * A change without effect is not an error.
 *
 * @throws TypeKVError `ConfChangeRefused`, with the reason as its message, if there is no joint
 *   configuration to leave, if a joint configuration gets any other change, or if `voters` would be
 *   empty
 *
 * @hint
 * Decide first whether the change leaves, enters or is simple, and refuse what is impossible. To
 * leave, move `learnersNext` to `learners`, and clear `votersOutgoing` and `autoLeave`. To enter,
 * copy `voters` to `votersOutgoing`.
 *
 * For each entry of `changes`, take the node out of `voters`, `learners` and `learnersNext`, and
 * add it to one of them, or to none. A demoted node of `votersOutgoing` goes to `learnersNext`.
 * Check `voters` at the end.
 */
export function changeConfiguration(
  confState: ConfStateV2,
  { transition, changes }: ConfChangeV2,
): ConfStateV2 {
  const isJoint = confState.votersOutgoing.length > 0;
  const isAuto = transition === ConfChangeTransition.Auto;
  if (changes.length === 0 && isAuto) {
    if (!isJoint) throw refused(confState, 'there is no joint configuration to leave');
    return leave(confState);
  }
  if (isJoint) throw refused(confState, 'the group must leave its joint configuration first');
  const isSimple = changes.length === 1 && isAuto;
  const entered = isSimple
    ? confState
    : {
        ...confState,
        votersOutgoing: confState.voters,
        autoLeave: transition !== ConfChangeTransition.Explicit,
      };
  const changed = changes.reduce(applySingle, entered);
  if (changed.voters.length === 0) throw refused(confState, 'nobody would vote');
  return changed;
}

function refused(confState: ConfStateV2, why: string): TypeKVError {
  return new TypeKVError(
    'ConfChangeRefused',
    `${why}; the configuration is: ${describeConfState(confState)}`,
  );
}

function leave({ voters, learners, learnersNext }: ConfStateV2): ConfStateV2 {
  return {
    voters,
    learners: ascending([...learners, ...learnersNext]),
    votersOutgoing: [],
    learnersNext: [],
    autoLeave: false,
  };
}

function applySingle(
  confState: ConfStateV2,
  { changeType, nodeId }: ConfChangeSingle,
): ConfStateV2 {
  const without = (ids: readonly number[]): number[] => ids.filter((id) => id !== nodeId);
  const withNode = (ids: readonly number[]): number[] => ascending([...without(ids), nodeId]);
  const { voters, learners, learnersNext, votersOutgoing } = confState;
  const removed = {
    ...confState,
    voters: without(voters),
    learners: without(learners),
    learnersNext: without(learnersNext),
  };
  switch (changeType) {
    case ConfChangeType.AddNode:
      return { ...removed, voters: withNode(voters) };
    case ConfChangeType.RemoveNode:
      return removed;
    case ConfChangeType.AddLearnerNode:
      return votersOutgoing.includes(nodeId)
        ? { ...removed, learnersNext: withNode(learnersNext) }
        : { ...removed, learners: withNode(learners) };
  }
}
