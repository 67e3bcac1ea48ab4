/**
 * The network and the host of TypeKV's nodes compensate for the rules in which etcd's raft deliberately differs, and
 * for nothing else. The page of lab5c lists these rules. For some of them, `recorder/` compensates on the side of
 * etcd's raft.
 */
import type { RaftNode } from '#cluster/raft-node';
import { isVoter } from '#labs/lab5c/configuration';
import { makeMessage } from '#kit/raft/message';
import type { RaftState } from '#kit/raft/state';
import { type Message, MessageType } from '#kit/wire/raft';

/** Whether etcd's raft would send this message, too. It does not send vote requests to learners. */
export function isSent({ confState }: Readonly<RaftState>, { msgType, to }: Message): boolean {
  const asksForVote = msgType === MessageType.MsgRequestVote || msgType === MessageType.MsgPreVote;
  return !asksForVote || isVoter(confState, to);
}

/**
 * Passes a message to a node, or drops it if etcd's raft would ignore it.
 *
 * @returns the answer that etcd's raft gives to a pre-vote that TypeKV ignores while it hears from a leader
 */
export function stepLikeEtcd(node: RaftNode, message: Message): Message | undefined {
  const { config, term, leader, electionElapsed, preVotes } = node.inspect();
  const { msgType, from } = message;
  const hearsFromLeader = leader !== 0 && electionElapsed < config.electionTicks;
  if (msgType === MessageType.MsgPreVote && message.term <= term && hearsFromLeader)
    return { ...makeMessage(MessageType.MsgPreVoteResp, from, { reject: true }), from: config.id, term };
  const isIgnored =
    (msgType === MessageType.MsgRequestVote && message.term < term) ||
    (msgType === MessageType.MsgTimeoutNow && leader === 0 && preVotes.size > 0);
  if (!isIgnored) node.step(message);
  return undefined;
}

/**
 * A leader of etcd's raft announces a new commit index immediately, and TypeKV does not. This class tracks the missing
 * announcements.
 */
export class Announcements {
  /** The last announced commit index, by leader, term and member. */
  private readonly announced = new Map<string, number>();

  /**
   * @returns the members that a leader must tell its commit index now: they have accepted an append, and do not know it
   *   yet
   */
  take({ config, term, log, progress }: Readonly<RaftState>): number[] {
    const keyOf = (member: number): string => `${config.id}@${term}→${member}`;
    const due = [...progress.keys()].filter(
      (member) => !progress.get(member)!.probing && (this.announced.get(keyOf(member)) ?? 0) < log.committed,
    );
    for (const member of due) this.announced.set(keyOf(member), log.committed);
    return due;
  }
}
