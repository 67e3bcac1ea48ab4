/**
 * The command that changes the roles of several peers at once (`ChangePeerV2`), through a joint configuration of the
 * region's Raft group (part 5c).
 */
import { RaftNode } from '#cluster/raft-node';
import type { WriteOperation } from '#kit/engine';
import { TypeKVError } from '#kit/errors';
import type { Ready } from '#kit/raft/ready';
import type { Callback } from '#kit/store/callback';
import { commandOf, encodeCommand, refusal } from '#kit/store/command';
import { putRegion } from '#kit/store/records';
import { peerOnStore } from '#kit/store/region';
import { adminRefused, notLeader } from '#kit/store/region-errors';
import { isJoint, isLearner, withChangedRoles } from '#kit/store/roles';
import type { AppliedAdmin, StorePeer } from '#kit/store/store-peer';
import type { Peer, Region } from '#kit/wire/meta';
import { ConfChangeTransition, ConfChangeType, type ConfChangeV2, type Entry, EntryType } from '#kit/wire/raft';
import {
  AdminCmdType,
  type ChangePeerRequest,
  type ChangePeerV2Request,
  type RaftCmdRequest,
} from '#kit/wire/raft-command';

export interface ChangingPeer extends StorePeer {
  readonly raft: RaftNode;
  /** Whether a peer of the region is too far behind to count as a replica. */
  isPending(peer: Peer): boolean;
}

/**
 * Proposes the command. The host calls this on a leader whose region has the epoch of the command. A change that is not
 * possible is answered at once.
 */
export function proposeChangeRoles(peer: ChangingPeer, command: RaftCmdRequest, callback: Callback): void {
  const request = command.adminRequest!.changePeerV2!;
  const refuse = (error: ReturnType<typeof adminRefused>): void =>
    callback.answer(refusal(peer.raft.status().term, error));
  const why = whyImpossible(peer, request);
  if (why !== undefined) return refuse(adminRefused(why));
  try {
    const { index, term } = peer.raft.proposeConfChangeV2(confChangeOf(request, encodeCommand(command)));
    peer.proposals.push({ index, term, callback });
  } catch (error) {
    if (!(error instanceof TypeKVError)) throw error;
    refuse(error.code === 'NotLeader' ? notLeader(peer.regionId, undefined) : adminRefused(error.message));
  }
}

function whyImpossible(peer: ChangingPeer, { changes }: ChangePeerV2Request): string | undefined {
  const { region } = peer;
  if (changes.length === 0) return `region ${region.id} leaves a joint configuration by itself`;
  if (new Set(changes.map((change) => change.peer?.id)).size < changes.length)
    return 'each peer can have only one change at a time';
  const why = changes.map((change) => whyNoChange(peer, region, change)).find((reason) => reason !== undefined);
  if (why !== undefined || changes.length === 1 || isJoint(withChangedRoles(region, { changes }))) return why;
  return 'learners are added one at a time';
}

function whyNoChange(host: ChangingPeer, region: Region, { changeType, peer }: ChangePeerRequest): string | undefined {
  if (peer === undefined || changeType === ConfChangeType.RemoveNode)
    return 'a peer is removed with the command ChangePeer';
  const { id, storeId } = peer;
  const known = peerOnStore(region, storeId);
  if (known !== undefined && known.id !== id)
    return `store ${storeId} already has peer ${known.id} of region ${region.id}: remove that peer first`;
  if (changeType === ConfChangeType.AddLearnerNode)
    return known !== undefined && isLearner(known) ? `peer ${id} is already a learner` : undefined;
  if (known === undefined) return `peer ${id} must be a learner of region ${region.id} before it can vote`;
  if (!isLearner(known)) return `peer ${id} votes already`;
  return host.isPending(known) ? `peer ${id} does not have the data of region ${region.id} yet` : undefined;
}

/**
 * Applies the command: the region and the configuration of its Raft group change together, as in part 3b. The record of
 * the region has both.
 */
export function applyChangeRoles(
  peer: ChangingPeer,
  request: ChangePeerV2Request,
  batch: WriteOperation[],
): AppliedAdmin {
  peer.region = withChangedRoles(peer.region, request);
  peer.raft.applyConfChangeV2(confChangeOf(request, new Uint8Array(0)));
  batch.push(putRegion(peer.region));
  return { response: { cmdType: AdminCmdType.ChangePeerV2, changePeerV2: { region: peer.region } } };
}

function confChangeOf({ changes }: ChangePeerV2Request, context: Uint8Array): ConfChangeV2 {
  const singles = changes.map(({ changeType, peer }) => ({ changeType, nodeId: peer!.id }));
  return { transition: ConfChangeTransition.Auto, changes: singles, context };
}

/**
 * The Raft node of a region with lab5c. It disguises committed `EntryConfChangeV2` entries as `EntryConfChange`.
 *
 * lab2b expects the data of every entry to be an encoded command. The data of a V2 entry is a `ConfChangeV2`, which has
 * the command in its context. So we give lab2b a copy of the entry that contains only the command. Entries that are
 * persisted or sent keep their real form.
 */
export class JointRaftNode extends RaftNode {
  override ready(): Ready {
    const ready = super.ready();
    if (!ready.committedEntries.some(isChange)) return ready;
    return {
      ...ready,
      committedEntries: ready.committedEntries.map((entry) => (isChange(entry) ? asCommand(entry) : entry)),
    };
  }

  /** lab2ac is promised the same ready that it has returned, so it must not get the copy. */
  override advance(done: Ready): void {
    super.advance(this.readyInFlight ?? done);
  }
}

function isChange({ entryType }: Entry): boolean {
  return entryType === EntryType.EntryConfChangeV2;
}

function asCommand(entry: Entry): Entry {
  return { ...entry, entryType: EntryType.EntryConfChange, data: commandOf(entry) };
}
