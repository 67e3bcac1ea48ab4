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
  /** To the peer. */
  | 'deliver'
  /** To a new, uninitialized peer. */
  | 'create'
  /** The peer was removed at this epoch, and stops. */
  | { readonly removedAt: RegionEpoch }
  /** The sender was removed, and does not know it: answer with a tombstone message that has this epoch. */
  | { readonly senderRemovedAt: RegionEpoch };

/** The messages that create a peer: a member of the group wants a vote, or leads and sends its log. */
const CREATING: ReadonlySet<MessageType> = new Set([
  MessageType.MsgPreVote,
  MessageType.MsgRequestVote,
  MessageType.MsgHeartbeat,
  MessageType.MsgAppend,
]);

/**
 * The route of a message. Two facts decide about removals:
 *
 * - The ids of peers ascend. A store has at most one peer of a region at a time, so a message for a higher id shows
 *   that the store's own peer was removed.
 * - Each change of peers increases the confVer. So a sender that is not in a region with a higher confVer was removed:
 *   a peer that is added later has a confVer that is at least that of its addition.
 */
export function routeMessage(message: RaftMessage, known: KnownRegion): Route {
  if (message.toPeer === undefined || message.regionEpoch === undefined) return 'drop';
  return known.peer === undefined ? routeToNobody(message, known.tombstone) : routeToPeer(message, known.peer);
}

function routeToPeer(message: RaftMessage, { self, region }: NonNullable<KnownRegion['peer']>): Route {
  const { id } = message.toPeer!;
  const isNewer = confVerOf(message) > confVerOf(region);
  if (message.isTombstone) return id === self.id && isNewer ? { removedAt: message.regionEpoch! } : 'drop';
  if (id > self.id) return isNewer ? { removedAt: beforeAddition(message.regionEpoch!) } : 'drop';
  if (id < self.id) return 'drop';
  return isSenderRemoved(message, region) ? { senderRemovedAt: region.regionEpoch! } : 'deliver';
}

/** The removal came before the addition of the new peer, which the sender knows. */
function beforeAddition(epoch: RegionEpoch): RegionEpoch {
  return { ...epoch, confVer: epoch.confVer - 1 };
}

/**
 * A tombstone stays: a late message must not create the peer again. A message for a later peer of the region does
 * create that one.
 */
function routeToNobody(message: RaftMessage, tombstone: Region | undefined): Route {
  if (tombstone !== undefined && message.toPeer!.id <= removedPeer(tombstone, message.toPeer!).id)
    return !message.isTombstone && hasOtherPeers(tombstone) && isSenderRemoved(message, tombstone)
      ? { senderRemovedAt: tombstone.regionEpoch! }
      : 'drop';
  return !message.isTombstone && CREATING.has(message.message?.msgType ?? MessageType.MsgHup) ? 'create' : 'drop';
}

function removedPeer(tombstone: Region, { storeId }: PeerId): PeerId {
  return peerOnStore(tombstone, storeId)!;
}

/** Some tombstones contain only the removed peer. */
function hasOtherPeers({ peers }: Region): boolean {
  return peers.length > 1;
}

function isSenderRemoved({ fromPeer, regionEpoch }: RaftMessage, region: Region): boolean {
  const isKnown = isInitialized(region) && fromPeer !== undefined;
  return isKnown && !hasPeer(region, fromPeer.id) && confVerOf({ regionEpoch }) < confVerOf(region);
}

/**
 * Whether the sender of a message lacks a change that `region` has, and has no leader from which it will learn of it.
 * @param region as this store knows it
 */
export function hasStaleMembership(message: RaftMessage, region: Region): boolean {
  return confVerOf(message) < confVerOf(region) && seeksLeader(message);
}

/** It asks for a vote, or refuses one, or asks whether the others are awake. */
function seeksLeader({ message, isTombstone, committed }: RaftMessage): boolean {
  if (message === undefined) return !isTombstone && committed === undefined;
  const { msgType, reject } = message;
  if (msgType === MessageType.MsgRequestVote || msgType === MessageType.MsgPreVote) return true;
  return reject && (msgType === MessageType.MsgRequestVoteResponse || msgType === MessageType.MsgPreVoteResp);
}
