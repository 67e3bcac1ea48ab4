// Replaces the data and the log of a peer by a snapshot, within one batch.
import { assert } from '#kit/assert';
import { equalBytes, toHex } from '#kit/bytes';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import type { Engine, EngineSnapshot, KeyRange, KeyValue, WriteOperation } from '#kit/engine';
import { refusal } from '#kit/store/command';
import { RAFT_COLUMN_FAMILY, entryRange } from '#kit/store/layout';
import { putApplyState, putRaftState, putRegion } from '#kit/store/records';
import { staleCommand } from '#kit/store/region-errors';
import { decodeSnapshotData, rangeOf } from '#kit/store/snapshot-data';
import type { Proposal, StorePeer } from '#kit/store/store-peer';
import type { Snapshot, SnapshotMetadata } from '#kit/wire/raft';

export async function installSnapshot(
  engine: Engine,
  peer: StorePeer,
  snapshot: Snapshot,
  batch: WriteOperation[],
): Promise<void> {
  const { metadata } = snapshot;
  assert(metadata !== undefined, 'a snapshot has no metadata');
  const { region, entries } = decodeSnapshotData(snapshot.data);
  const reader = engine.snapshot();
  try {
    for (const cf of DATA_COLUMN_FAMILIES) {
      const wanted = entries.filter((entry) => entry.cf === cf);
      await addDifference(reader, cf, rangeOf(peer.region), wanted, batch);
    }
    // Choice: the log on disk must become empty. Its entries are found on the disk, not computed from the states.
    await addDifference(reader, RAFT_COLUMN_FAMILY, entryRange(peer.regionId), [], batch);
  } finally {
    reader.close();
  }
  const { index, term } = metadata;
  peer.region = region;
  peer.raftState = { hardState: peer.raftState.hardState, lastIndex: index, lastTerm: term };
  peer.applyState = { appliedIndex: index, truncatedIndex: index, truncatedTerm: term };
  batch.push(
    putApplyState(peer.regionId, peer.applyState),
    putRaftState(peer.regionId, peer.raftState),
    putRegion(region),
  );
  endProposals(peer, metadata);
}

// Choice: the page says what the data must become. A key that already has its value is neither deleted nor written.
async function addDifference(
  reader: EngineSnapshot,
  cf: string,
  range: KeyRange,
  wanted: readonly KeyValue[],
  batch: WriteOperation[],
): Promise<void> {
  const missing = new Map(wanted.map((entry) => [toHex(entry.key), entry]));
  const iterator = reader.iterator(cf, range);
  for (let stored = await iterator.next(); stored; stored = await iterator.next()) {
    const name = toHex(stored.key);
    const replacement = missing.get(name);
    if (!replacement) batch.push({ type: 'delete', cf, key: stored.key });
    else if (equalBytes(replacement.value, stored.value)) missing.delete(name);
  }
  iterator.close();
  for (const { key, value } of missing.values()) batch.push({ type: 'put', cf, key, value });
}

// Choice: a later proposal of a lower term "may" be answered as lost now. It is.
function endProposals(peer: StorePeer, { index, term }: SnapshotMetadata): void {
  const waits = (proposal: Proposal): boolean => proposal.index > index && proposal.term >= term;
  const ended = peer.proposals.filter((proposal) => !waits(proposal));
  peer.proposals = peer.proposals.filter(waits);
  for (const proposal of ended) {
    if (proposal.index <= index) proposal.callback.outcomeUnknown();
    else proposal.callback.answer(refusal(term, staleCommand()));
  }
}
