/**
 * Members that lack a change of the region's peers, although it is committed.
 *
 * Usually the leader that commits a change tells its followers. But a leader that removes a peer can be gone before
 * they hear of it: it was the removed peer, or it crashes. The others still count the removed peer as a member. If the
 * group had an even number of members, half of them are now a majority, and do not know it: they would wait for votes
 * of peers that are gone. So each store that knows of the change tells them, also one that only has the tombstone of
 * the removed peer. (In raft-rs, votes carry the commit index for the same reason.)
 */
import { confVerOf } from '#kit/store/region';
import type { Region } from '#kit/wire/meta';
import { MessageType } from '#kit/wire/raft';
import type { RaftMessage } from '#kit/wire/raft-server';

/**
 * Whether the sender of a message lacks a change that `region` has, and has no leader from which it will learn of it.
 * @param region as this store knows it
 */
export function lacksChange(message: RaftMessage, region: Region): boolean {
  return confVerOf(message) < confVerOf(region) && seeksLeader(message);
}

/** It asks for a vote, or refuses one, or asks whether the others are awake. */
function seeksLeader({ message, isTombstone, committed }: RaftMessage): boolean {
  if (message === undefined) return !isTombstone && committed === undefined;
  const { msgType, reject } = message;
  if (msgType === MessageType.MsgRequestVote || msgType === MessageType.MsgPreVote) return true;
  return reject && (msgType === MessageType.MsgRequestVoteResponse || msgType === MessageType.MsgPreVoteResp);
}
