/**
 * Decides what a store does with a message: peers are created, replaced and removed while messages for them are in
 * flight.
 */
import { confVerOf, hasPeer, isInitialized, peerOnStore } from '#kit/store/region';
import type { Peer as PeerId, Region, RegionEpoch } from '#kit/wire/meta';
import { MessageType } from '#kit/wire/raft';
import type { RaftMessage } from '#kit/wire/raft-server';

/** The store's peer of the message's region, and the tombstone of a removed one. */
export interface KnownRegion {
  readonly peer: { readonly self: PeerId; readonly region: Region } | undefined;
  readonly tombstone: Region | undefined;
}

export type Route =
  | 'drop'
  /** Pass the message to the store's existing peer. */
  | 'deliver'
  /** Create an uninitialized peer, and pass the message to it. */
  | 'create'
  /** The peer was removed at this epoch, and stops. */
  | { readonly removedAt: RegionEpoch }
  /** The sender was removed, and does not know it: answer with a tombstone message that has this epoch. */
  | { readonly senderRemovedAt: RegionEpoch };

/**
 * The message types that create a peer: requests for a vote, and the messages with which a leader contacts a follower.
 */
const CREATING: ReadonlySet<MessageType> = new Set([
  MessageType.MsgPreVote,
  MessageType.MsgRequestVote,
  MessageType.MsgHeartbeat,
  MessageType.MsgAppend,
]);

/**
 * Decides what the store does with a message. Two rules reveal that a peer was removed:
 *
 * - Peer ids ascend, and a store has at most one peer of a region at a time. So a message for a higher id shows that
 *   the store's own peer was removed.
 * - Each membership change increases the confVer. So if the store knows the region at a higher confVer than the sender,
 *   and that region lacks the sender, the sender was removed. It cannot be a peer that was added later, because such a
 *   peer would have a higher confVer than the store knows.
 */
export function routeMessage(message: RaftMessage, known: KnownRegion): Route {
  if (message.toPeer === undefined || message.regionEpoch === undefined) return 'drop';
  return known.peer === undefined ? routeWithoutPeer(message, known.tombstone) : routeToPeer(message, known.peer);
}

function routeToPeer(message: RaftMessage, { self, region }: NonNullable<KnownRegion['peer']>): Route {
  const { id } = message.toPeer!;
  const isNewer = confVerOf(message) > confVerOf(region);
  if (message.isTombstone) return id === self.id && isNewer ? { removedAt: message.regionEpoch! } : 'drop';
  if (id > self.id) return isNewer ? { removedAt: beforeAddition(message.regionEpoch!) } : 'drop';
  if (id < self.id) return 'drop';
  return isSenderRemoved(message, region) ? { senderRemovedAt: region.regionEpoch! } : 'deliver';
}

/**
 * The epoch of the old peer's removal. It was removed before the new peer was added, so at least one `confVer` earlier.
 */
function beforeAddition(epoch: RegionEpoch): RegionEpoch {
  return { ...epoch, confVer: epoch.confVer - 1 };
}

/**
 * The route if the store has no peer of the region. A tombstone keeps late messages from creating the removed peer
 * again. A message for a peer with a higher id does create that peer.
 */
function routeWithoutPeer(message: RaftMessage, tombstone: Region | undefined): Route {
  if (tombstone !== undefined && message.toPeer!.id <= removedPeer(tombstone, message.toPeer!).id)
    return !message.isTombstone && hasOtherPeers(tombstone) && isSenderRemoved(message, tombstone)
      ? { senderRemovedAt: tombstone.regionEpoch! }
      : 'drop';
  return !message.isTombstone && CREATING.has(message.message?.msgType ?? MessageType.MsgHup) ? 'create' : 'drop';
}

function removedPeer(tombstone: Region, { storeId }: PeerId): PeerId {
  return peerOnStore(tombstone, storeId)!;
}

/** Whether a tombstone lists the other members of its region. Some tombstones list only the removed peer. */
function hasOtherPeers({ peers }: Region): boolean {
  return peers.length > 1;
}

function isSenderRemoved({ fromPeer, regionEpoch }: RaftMessage, region: Region): boolean {
  const isKnown = isInitialized(region) && fromPeer !== undefined;
  return isKnown && !hasPeer(region, fromPeer.id) && confVerOf({ regionEpoch }) < confVerOf(region);
}

/**
 * Whether the sender of a message has missed a committed membership change, and has no leader to learn it from. The
 * store then replies with its last committed entry.
 *
 * A leader that removes a peer can disappear before its followers learn that the removal is committed: it crashes, or
 * it was the removed peer. The followers then wait for the votes of peers that are gone, although they are a majority
 * of the new members. So every store that knows of the change tells them, even if it has only a tombstone. (In raft-rs,
 * votes carry the commit index for the same reason.)
 * @param region as this store knows it
 */
export function hasStaleMembership(message: RaftMessage, region: Region): boolean {
  return confVerOf(message) < confVerOf(region) && seeksLeader(message);
}

/** Whether the message shows that its sender has no leader: it asks for a vote, rejects one, or is an `Outbox.ask`. */
function seeksLeader({ message, isTombstone, committed }: RaftMessage): boolean {
  if (message === undefined) return !isTombstone && committed === undefined;
  const { msgType, reject } = message;
  if (msgType === MessageType.MsgRequestVote || msgType === MessageType.MsgPreVote) return true;
  return reject && (msgType === MessageType.MsgRequestVoteResponse || msgType === MessageType.MsgPreVoteResp);
}
