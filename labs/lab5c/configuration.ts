// Part lab5c: write the functions that throw NotImplemented, then run
// `npx typekv grade lab5c`. `npx typekv docs lab5c` opens the lesson.
/**
 * Part 5c, configurations: who votes, and how a change leads from one
 * configuration to the next (Raft, section 6). Everything here is a pure
 * function of a `ConfStateV2`. Each list of ids in it is in ascending order,
 * without duplicates (see `ascending` in `#kit/raft/conf-state`).
 *
 * A configuration is **joint** while `votersOutgoing` is not empty. Then two
 * groups of voters are in force: the new ones in `voters`, and the old ones in
 * `votersOutgoing`. A decision needs a majority of each.
 */

import { NotImplemented } from '#kit/errors';
import type { ConfChangeV2, ConfStateV2 } from '#kit/wire/raft';

/**
 * Returns whether `node` votes: in the new configuration, in the old one, or in
 * both.
 */
export function isVoter(
  { voters, votersOutgoing }: ConfStateV2,
  node: number,
): boolean {
  throw new NotImplemented('lab5c: isVoter');
}

/**
 * Returns all nodes that receive the log, in ascending order: the voters of
 * both configurations, and the learners.
 */
export function membersOf({
  voters,
  votersOutgoing,
  learners,
}: ConfStateV2): number[] {
  throw new NotImplemented('lab5c: membersOf');
}

/**
 * Returns whether a majority agrees: more than half of `voters`, and if the
 * configuration is joint, also more than half of `votersOutgoing`. Other nodes
 * do not count.
 *
 * @param agrees tells whether one node agrees: for example, whether it has
 *   voted for a candidate, has an entry, or has answered
 */
export function hasMajority(
  { voters, votersOutgoing }: ConfStateV2,
  agrees: (node: number) => boolean,
): boolean {
  throw new NotImplemented('lab5c: hasMajority');
}

/**
 * Returns the configuration after `change`. The arguments are not modified.
 * There are three kinds of changes, as in etcd's raft:
 *
 * - **Leave**: no `changes`, and the transition `Auto`. The old voters stop
 *   voting, `learnersNext` become learners, and `autoLeave` is false.
 * - **Simple**: one entry in `changes`, and the transition `Auto`. It takes
 *   effect at once.
 * - **Enter**: all other changes. The current `voters` become `votersOutgoing`,
 *   and `changes` apply in order. `autoLeave` is true unless the transition is
 *   `Explicit`.
 *
 * In the new configuration, `AddNode` makes its node a voter, `AddLearnerNode`
 * makes it a learner, and `RemoveNode` makes it neither, whatever it was
 * before. No node is a learner while it votes, so a demoted old voter waits in
 * `learnersNext`. A change without effect is not an error.
 *
 * @throws TypeKVError `ConfChangeRefused`, with the reason as its message, if
 *   there is no joint configuration to leave, if a joint configuration gets any
 *   other change, or if `voters` would be empty
 */
export function changeConfiguration(
  confState: ConfStateV2,
  { transition, changes }: ConfChangeV2,
): ConfStateV2 {
  throw new NotImplemented('lab5c: changeConfiguration');
}
