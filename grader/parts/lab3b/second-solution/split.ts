// Makes two regions out of one.
import { assert } from '#kit/assert';
import { copyBytes, equalBytes } from '#kit/bytes';
import type { WriteOperation } from '#kit/engine';
import type { Callback } from '#kit/store/callback';
import { refusal } from '#kit/store/command';
import { initialLog, putInitialPeer } from '#kit/store/initial-peer';
import { putRegion, putTombstone } from '#kit/store/records';
import { confVerOf, hasPeer, peerOnStore, versionOf } from '#kit/store/region';
import { adminRefused } from '#kit/store/region-errors';
import type { RegionPeer } from '#kit/store/region-peer';
import type { AppliedAdmin } from '#kit/store/store-peer';
import type { Region } from '#kit/wire/meta';
import { AdminCmdType, type RaftCmdRequest, type SplitRequest } from '#kit/wire/raft-command';
import { proposeCommand } from '#labs/lab2b/propose';

export function proposeSplit(peer: RegionPeer, command: RaftCmdRequest, callback: Callback): void {
  const objection = objectionTo(peer.region, command.adminRequest?.split);
  if (objection === undefined) proposeCommand(peer, command, callback);
  else callback.answer(refusal(peer.raft.status().term, adminRefused(objection)));
}

function objectionTo({ peers, startKey }: Region, split: SplitRequest | undefined): string | undefined {
  if (split?.newPeerIds.length !== peers.length) return `a split of this region needs ${peers.length} new peer ids`;
  return equalBytes(split.splitKey, startKey) ? 'a split at the start key would leave an empty region' : undefined;
}

export function applySplit(peer: RegionPeer, request: SplitRequest, batch: WriteOperation[]): AppliedAdmin {
  const whole = peer.region;
  const half = (fields: Partial<Region>): Region => ({
    ...whole,
    ...fields,
    regionEpoch: { version: versionOf(whole) + 1, confVer: confVerOf(whole) },
  });
  const peers = whole.peers.map((old, position) => {
    const id = request.newPeerIds[position];
    assert(id !== undefined, `a committed split has no new id for peer ${old.id}`);
    return { ...old, id };
  });
  // Choice: the halves may share their epoch and their boundary. Here each has its own.
  const left = half({ endKey: copyBytes(request.splitKey) });
  const right = half({ id: request.newRegionId, startKey: copyBytes(request.splitKey), peers });
  const response = { cmdType: AdminCmdType.Split, split: { regions: [left, right] } };
  peer.region = left;
  // This peer was removed earlier in the round. Its tombstone covers both halves, and must stay.
  if (!hasPeer(whole, peer.self.id)) return { response };
  const tombstone = peer.tombstoneOf(right);
  // Choice: the order within a batch is free. The right half comes first.
  const afterWrite = tombstone ? bury(peer, right, tombstone, batch) : create(peer, right, batch);
  batch.push(putRegion(left));
  return { response, afterWrite };
}

function create(peer: RegionPeer, region: Region, batch: WriteOperation[]): () => void {
  const { raftState, applyState } = initialLog();
  const early = peer.hardStateOf(region.id);
  const { term, vote } = early.term >= raftState.hardState.term ? early : raftState.hardState;
  const initial = {
    region,
    applyState,
    raftState: { ...raftState, hardState: { term, vote, commit: raftState.hardState.commit } },
  };
  batch.push(...putInitialPeer(initial).reverse());
  return () => peer.startPeer(initial);
}

function bury(peer: RegionPeer, right: Region, { regionEpoch }: Region, batch: WriteOperation[]): () => void {
  const removed = peerOnStore(right, peer.self.storeId);
  assert(removed !== undefined, `region ${right.id} has no peer on this store`);
  const region = { ...right, regionEpoch, peers: [removed] };
  batch.push(putTombstone(region, removed));
  return () => peer.discard(region);
}
