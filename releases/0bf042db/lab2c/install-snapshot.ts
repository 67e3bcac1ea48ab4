/**
 * Part 2c, in the store: installs a snapshot, which replaces a peer's data and log.
 *
 * `decodeSnapshotData` and `rangeOf` come from `#kit/store/snapshot-data`. `deleteEntry`, `putRaftState`, `putApplyState`
 * and `putRegion` come from `#kit/store/records`.
 */
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import type { Engine, EngineSnapshot, WriteOperation } from '#kit/engine';
import { deleteEntry, putApplyState, putRaftState, putRegion } from '#kit/store/records';
import { decodeSnapshotData, rangeOf, type SnapshotData } from '#kit/store/snapshot-data';
import type { StorePeer } from '#kit/store/store-peer';
import type { Region } from '#kit/wire/meta';
import type { Snapshot, SnapshotMetadata } from '#kit/wire/raft';

/**
 * Adds to `batch` everything that turns this peer into one that has applied and discarded all entries up to the
 * snapshot's index. It writes nothing itself. Once the batch is written, the region and its data are exactly the
 * snapshot's, and the log is empty. `peer.region`, `peer.raftState` and `peer.applyState` agree with the disk. The hard
 * state, other regions and open readers are not affected.
 *
 * Proposals up to the snapshot's index leave `peer.proposals`, and are answered with `outcomeUnknown`.
 *
 * @param snapshot has its `metadata` and its complete `data`
 * @throws TypeKVError `DiskError` if a read of the engine fails
 * @hint
 * With a reader of your own, add a delete for each key in the old region's range, in every data family. Close the
 * reader also after an error. Then add the snapshot's keys: the later change in a batch wins. Delete the entries from
 * after the old truncated index to the old last index, and put both states and the region.
 *
 * Nothing tells whether the snapshot contains the effect of a proposal, so its callback gets `outcomeUnknown`.
 */
export async function installSnapshot(engine: Engine, peer: StorePeer, snapshot: Snapshot, batch: WriteOperation[]): Promise<void> {
  const data = decodeSnapshotData(snapshot.data);
  await replaceData(engine, peer.region, data, batch);
  replaceState(peer, snapshot.metadata!, data.region, batch);
  answerProposalsUpTo(peer, snapshot.metadata!.index);
}

async function replaceData(engine: Engine, region: Region, { entries }: SnapshotData, batch: WriteOperation[]): Promise<void> {
  const reader = engine.snapshot();
  try {
    for (const cf of DATA_COLUMN_FAMILIES) await deleteAll(reader, cf, region, batch);
  } finally {
    reader.close();
  }
  // After the deletions in the batch, so that a key which existed before and is in the snapshot has its new value.
  for (const entry of entries) batch.push({ type: 'put', ...entry });
}

async function deleteAll(reader: EngineSnapshot, cf: string, region: Region, batch: WriteOperation[]): Promise<void> {
  const iterator = reader.iterator(cf, rangeOf(region));
  for (let entry = await iterator.next(); entry !== undefined; entry = await iterator.next())
    batch.push({ type: 'delete', cf, key: entry.key });
}

function replaceState(peer: StorePeer, { index, term }: SnapshotMetadata, region: Region, batch: WriteOperation[]): void {
  const { regionId, raftState, applyState } = peer;
  for (let gone = applyState.truncatedIndex + 1; gone <= raftState.lastIndex; gone++) batch.push(deleteEntry(regionId, gone));
  peer.raftState = { ...raftState, lastIndex: index, lastTerm: term };
  peer.applyState = { appliedIndex: index, truncatedIndex: index, truncatedTerm: term };
  peer.region = region;
  batch.push(putRaftState(regionId, peer.raftState), putApplyState(regionId, peer.applyState), putRegion(region));
}

function answerProposalsUpTo(peer: StorePeer, index: number): void {
  const covered = peer.proposals.filter((proposal) => proposal.index <= index);
  peer.proposals = peer.proposals.filter((proposal) => proposal.index > index);
  for (const { callback } of covered) callback.outcomeUnknown();
}
