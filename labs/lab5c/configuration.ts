// Part lab5c: write the functions that throw NotImplemented, then run
// `npx typekv grade lab5c`. `npx typekv docs lab5c` opens the lesson.
/**
 * Part 5c, configurations: who votes, and how a change leads from one
 * configuration to the next (Raft, section 6). Everything here is a pure
 * function of a `ConfStateV2`. Each list of ids in it is ascending, and no id
 * is twice in a list.
 *
 * A configuration is **joint** while `votersOutgoing` is not empty. Then two
 * groups of voters are in force: `voters`, those of the new configuration, and
 * `votersOutgoing`, those of the old one. A decision needs a majority of each.
 */

import { NotImplemented } from '#kit/errors';
import type { ConfChangeV2, ConfStateV2 } from '#kit/wire/raft';

/**
 * Whether `node` votes: in the new configuration, in the old one, or in both.
 */
export function isVoter(
  { voters, votersOutgoing }: ConfStateV2,
  node: number,
): boolean {
  throw new NotImplemented('lab5c: isVoter');
}

/**
 * All nodes that receive the log, ascending: the voters of both configurations,
 * and the learners.
 */
export function membersOf({
  voters,
  votersOutgoing,
  learners,
}: ConfStateV2): number[] {
  throw new NotImplemented('lab5c: membersOf');
}

/**
 * Whether a majority agrees: more than half of `voters`, and if the
 * configuration is joint, also more than half of `votersOutgoing`. All other
 * nodes do not count.
 *
 * @param agrees whether a node agrees: it has voted for a candidate, has an
 *   entry, or has answered
 */
export function hasMajority(
  { voters, votersOutgoing }: ConfStateV2,
  agrees: (node: number) => boolean,
): boolean {
  throw new NotImplemented('lab5c: hasMajority');
}

/**
 * The configuration after `change`. The arguments are not modified. There are
 * three kinds of changes, as in etcd's raft:
 *
 * - **Leave**: no `changes`, and the transition `Auto`. The old voters stop
 *   voting, `learnersNext` become learners, and `autoLeave` is false.
 * - **Simple**: one entry in `changes`, and the transition `Auto`. It takes
 *   effect at once.
 * - **Enter**: all others. The present `voters` become `votersOutgoing`, and
 *   `changes` apply in order. `autoLeave` is true unless the transition is
 *   `Explicit`.
 *
 * In the new configuration, the node of an `AddNode` is a voter, that of an
 * `AddLearnerNode` is a learner, and that of a `RemoveNode` is neither,
 * whatever it was before. No node is a learner while it votes: an old voter
 * waits in `learnersNext`. A change without effect is no error.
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
