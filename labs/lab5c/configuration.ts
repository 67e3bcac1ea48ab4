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
 * Returns all nodes that receive the log, whether or not they vote, each once
 * and in ascending order.
 */
export function membersOf({
  voters,
  votersOutgoing,
  learners,
}: ConfStateV2): number[] {
  throw new NotImplemented('lab5c: membersOf');
}

/**
 * Returns whether the nodes that agree can decide for the group. They can if
 * they are a majority of each group of voters that is in force, so that no
 * other nodes can decide differently.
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
 * Returns the configuration after `change`, without modifying the arguments.
 * Every majority before the change shares a node with every majority after it.
 *
 * With the transition `Auto`, one entry in `changes` needs no joint
 * configuration, and no entry means "leave the joint configuration". Every
 * other change enters one. `autoLeave` is true only in a joint configuration
 * whose transition was not `Explicit`.
 *
 * The last entry of `changes` that names a node decides what that node becomes.
 * An old voter keeps its vote until the group leaves the joint configuration,
 * and no node is a learner while it votes. A change without effect is not an
 * error.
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
