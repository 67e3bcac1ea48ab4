/**
 * etcd's raft deliberately differs from TypeKV's Raft in a few rules, which the page of lab5c lists. This file adapts
 * the network and the host of TypeKV's nodes to hide exactly these differences. `recorder/` hides some of them on
 * etcd's side.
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
 * @returns the answer that etcd's raft would give, if the message is a pre-vote that TypeKV ignores because the node
 *   hears from a leader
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
   * @returns the members to which the leader must now send its commit index: those that have accepted an append but do
   *   not know that index yet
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
