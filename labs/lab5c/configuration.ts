// Part lab5c: write what throws NotImplemented, then run `npx typekv grade lab5c`. `npx typekv docs lab5c` opens the page.
/**
 * Part 5c, configurations: who votes, and how a change leads from one configuration to the next (Raft, section 6). Everything here is a pure
 * function of a `ConfStateV2`. Each list of ids in it is ascending, and no id is twice in a list.
 *
 * A configuration is **joint** while `votersOutgoing` is not empty. Then two groups of voters are in force: `voters`, those of the new
 * configuration, and `votersOutgoing`, those of the old one. A decision needs a majority of each.
 */

import { NotImplemented } from '#kit/errors';
import type { ConfChangeV2, ConfStateV2 } from '#kit/wire/raft';

/** Whether `node` votes: in the new configuration, in the old one, or in both. */
export function isVoter({ voters, votersOutgoing }: ConfStateV2, node: number): boolean {
  throw new NotImplemented('lab5c: isVoter');
}

/** All nodes that receive the log, ascending: the voters of both configurations, and the learners. */
export function membersOf({ voters, votersOutgoing, learners }: ConfStateV2): number[] {
  throw new NotImplemented('lab5c: membersOf');
}

/**
 * Whether a majority agrees: more than half of `voters`, and if the configuration is joint, also more than half of `votersOutgoing`. All other
 * nodes do not count.
 *
 * @param agrees whether a node agrees: it has voted for a candidate, has an entry, or has answered
 */
export function hasMajority({ voters, votersOutgoing }: ConfStateV2, agrees: (node: number) => boolean): boolean {
  throw new NotImplemented('lab5c: hasMajority');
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
  throw new NotImplemented('lab5c: changeConfiguration');
}
