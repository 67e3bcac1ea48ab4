import type { Property } from '#harness/verdict/property';
import type { Peer } from '#cluster/store/peer';
import { check } from '#harness/scenario/check';
import type { WriteOperation } from '#kit/engine';
import type { Ready } from '#kit/raft/ready';
import type { Region } from '#kit/wire/meta';
import type { Snapshot } from '#kit/wire/raft';

import { NEW_DATA, NEW_REGION, snapshotBytes, storeDisk } from './store-disk';
import { type SnapshotFields, snapshotAt, snapshotMessage } from './compacted-log';

/** The region's log before the installation: entries 7 to 12, applied up to 9. */
const OLD_LOG = {
  terms: [1, 1, 1, 1, 2, 2, 2, 2, 2, 2, 3, 3],
  applyState: { appliedIndex: 9, truncatedIndex: 6, truncatedTerm: 2 },
  commit: 9,
};

export function diskBefore(): WriteOperation[] {
  return storeDisk(OLD_LOG);
}

/** The first snapshot lies beyond the end of the log. The second replaces the end of the log. */
export const SNAPSHOTS: readonly SnapshotFields[] = [
  { index: 20, term: 4 },
  { index: 10, term: 3 },
];

/** The peer has led the terms of its proposals, so the sender of a snapshot leads a later one. */
function termOfSender({ raft, proposals }: Peer, termMin: number): number {
  return Math.max(termMin, raft.status().term, (proposals.at(-1)?.term ?? 0) + 1);
}

/**
 * Gives the peer's Raft node the state that it has during an installation, without the solution's `handleSnapshot`.
 * @returns the snapshot to install
 */
export function restoreRaft(peer: Peer, { index, term }: SnapshotFields, region: Region, data: Uint8Array): Snapshot {
  const state = peer.inspect();
  const members = region.peers.map(({ id }) => id);
  Object.assign(state, { term: termOfSender(peer, term), leader: members[1], members });
  Object.assign(state.log, { snapshotIndex: index, snapshotTerm: term, entries: [] });
  Object.assign(state.log, { committed: index, applied: index, stable: index });
  return snapshotAt({ index, term, members, data });
}

/** Steps a snapshot of the leader into Raft. @returns the ready that contains it */
export function readyWithSnapshot(peer: Peer, property: Property, fields: SnapshotFields, content = NEW_DATA): Ready {
  const { raft } = peer;
  const members = NEW_REGION.peers.map(({ id }) => id);
  raft.step(snapshotMessage(termOfSender(peer, 4), { members, ...fields, data: snapshotBytes(content) }));
  const ready = raft.ready();
  const what = `A snapshot as of ${fields.index}@${fields.term} arrived, and the log does not have that entry`;
  const found = ready.snapshot?.metadata?.index;
  check(
    found === fields.index,
    property,
    () => `${what}. Expected the snapshot in the ready, found ${found === undefined ? 'none' : `one as of ${found}`}.`,
  );
  return ready;
}
