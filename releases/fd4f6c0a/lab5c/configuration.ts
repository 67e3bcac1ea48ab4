/**
 * Part 5c, configurations: who votes, and how a change leads from one configuration to the next (Raft, section 6). Everything here is a pure
 * function of a `ConfStateV2`. Each list of ids in it is ascending, and no id is twice in a list.
 *
 * A configuration is **joint** while `votersOutgoing` is not empty. Then two groups of voters are in force: `voters`, those of the new
 * configuration, and `votersOutgoing`, those of the old one. A decision needs a majority of each.
 */
import { TypeKVError } from '#kit/errors';
import { ascending, describeConfState } from '#kit/raft/conf-state';
import { type ConfChangeSingle, ConfChangeTransition, ConfChangeType, type ConfChangeV2, type ConfStateV2 } from '#kit/wire/raft';

/** Whether `node` votes: in the new configuration, in the old one, or in both. */
export function isVoter({ voters, votersOutgoing }: ConfStateV2, node: number): boolean {
  return voters.includes(node) || votersOutgoing.includes(node);
}

/** All nodes that receive the log, ascending: the voters of both configurations, and the learners. */
export function membersOf({ voters, votersOutgoing, learners }: ConfStateV2): number[] {
  return ascending(new Set([...voters, ...votersOutgoing, ...learners]));
}

/**
 * Whether a majority agrees: more than half of `voters`, and if the configuration is joint, also more than half of `votersOutgoing`. All other
 * nodes do not count.
 *
 * @param agrees whether a node agrees: it has voted for a candidate, has an entry, or has answered
 */
export function hasMajority({ voters, votersOutgoing }: ConfStateV2, agrees: (node: number) => boolean): boolean {
  const isMajority = (group: readonly number[]): boolean => 2 * group.filter(agrees).length > group.length;
  return isMajority(voters) && (votersOutgoing.length === 0 || isMajority(votersOutgoing));
}

/**
 * The configuration after `change`. There are three kinds of changes, as in etcd's raft:
 *
 * - **Leave**: the change has no `changes`, and its transition is `Auto`. The old voters do not vote any more, and `learnersNext` become learners.
 * - **Simple**: one entry in `changes`, and the transition `Auto`. It takes effect at once. At most one voter differs, so the majorities of
 *   both configurations have a member in common.
 * - **Enter**: all others. The present `voters` become `votersOutgoing`, and `changes` are applied to `voters`, one after the other. `autoLeave` is
 *   true unless the transition is `Explicit`.
 *
 * What each entry of `changes` does to a node:
 *
 * - `AddNode`: it votes in the new configuration, and is no learner any more.
 * - `RemoveNode`: it does not vote in the new configuration, and is no learner any more.
 * - `AddLearnerNode`: it learns, and does not vote in the new configuration. As long as it votes in the old one, it is in `learnersNext`
 *   instead of `learners`.
 *
 * A change that a node has already gone through has no effect on it, and is no error.
 *
 * @throws TypeKVError `ConfChangeRefused` for one of these changes. The message says why:
 *
 * - it is to leave a configuration that is not joint;
 * - it is simple or is to enter, and the configuration is already joint;
 * - the new configuration would have no voters.
 */
export function changeConfiguration(confState: ConfStateV2, { transition, changes }: ConfChangeV2): ConfStateV2 {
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
    : { ...confState, votersOutgoing: confState.voters, autoLeave: transition !== ConfChangeTransition.Explicit };
  const changed = changes.reduce(applySingle, entered);
  if (changed.voters.length === 0) throw refused(confState, 'nobody would vote');
  return changed;
}

function refused(confState: ConfStateV2, why: string): TypeKVError {
  return new TypeKVError('ConfChangeRefused', `${why}; the configuration is: ${describeConfState(confState)}`);
}

function leave({ voters, learners, learnersNext }: ConfStateV2): ConfStateV2 {
  return { voters, learners: ascending([...learners, ...learnersNext]), votersOutgoing: [], learnersNext: [], autoLeave: false };
}

function applySingle(confState: ConfStateV2, { changeType, nodeId }: ConfChangeSingle): ConfStateV2 {
  const without = (ids: readonly number[]): number[] => ids.filter((id) => id !== nodeId);
  const withNode = (ids: readonly number[]): number[] => ascending([...without(ids), nodeId]);
  const { voters, learners, learnersNext, votersOutgoing } = confState;
  const removed = { ...confState, voters: without(voters), learners: without(learners), learnersNext: without(learnersNext) };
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
