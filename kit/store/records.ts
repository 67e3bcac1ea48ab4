/** A store's own records. The functions `put…` and `delete…` write nothing: they return an operation for a batch. */
import { assert } from '#kit/assert';
import type { DeleteOperation, PutOperation } from '#kit/engine';
import { encode } from '#kit/wire/encode';
import type { Peer, Region } from '#kit/wire/meta';
import { Entry, type HardState } from '#kit/wire/raft';
import {
  type CommittedEntry,
  PeerState,
  RaftApplyState,
  RaftLocalState,
  RegionLocalState,
} from '#kit/wire/raft-server';

import { RAFT_COLUMN_FAMILY, applyStateKey, entryKey, raftStateKey, regionStateKey } from './layout';
import { withRemoved } from './region';

/** The persisted state of a peer's log, without the entries. */
export interface DurableRaftState {
  readonly hardState: HardState;
  /** The index and term of the last entry on disk; if there are no entries, those of the last discarded entry. */
  readonly lastIndex: number;
  readonly lastTerm: number;
}

/** The persisted applied index of a peer, and the part of its log that was discarded. */
export interface DurableApplyState {
  /** The index of the last entry that was applied to the data. */
  readonly appliedIndex: number;
  /** The index and term of the last discarded entry; 0 and 0 if no entry was discarded. */
  readonly truncatedIndex: number;
  readonly truncatedTerm: number;
}

/** The operation that stores a log entry. It replaces the entry with the same index. */
export function putEntry(regionId: number, entry: Entry): PutOperation {
  return put(entryKey(regionId, entry.index), encode(Entry, entry));
}

/** The operation that deletes the log entry at `index`. */
export function deleteEntry(regionId: number, index: number): DeleteOperation {
  return { type: 'delete', cf: RAFT_COLUMN_FAMILY, key: entryKey(regionId, index) };
}

/** The operation that stores a peer's hard state, and the index and term of its last entry. */
export function putRaftState(regionId: number, { hardState, lastIndex, lastTerm }: DurableRaftState): PutOperation {
  return put(raftStateKey(regionId), encode(RaftLocalState, { hardState, lastIndex, lastTerm }));
}

/** The operation that stores a peer's applied index, and how far its log was discarded. */
export function putApplyState(
  regionId: number,
  { appliedIndex, truncatedIndex: index, truncatedTerm: term }: DurableApplyState,
): PutOperation {
  return put(applyStateKey(regionId), encode(RaftApplyState, { appliedIndex, truncatedState: { index, term } }));
}

/** The operation that stores a region's range, epoch and peers. It replaces a tombstone of the region. */
export function putRegion(region: Region): PutOperation {
  return put(regionStateKey(region.id), encode(RegionLocalState, { state: PeerState.Normal, region }));
}

/**
 * Returns the operation that writes a region's tombstone, after the peer `removed` was removed from this store. The
 * store deletes the region's keys. The tombstone names the removed peer, so that no late message creates it again.
 *
 * @param committed the last log entry that the peer knew to be committed. Solutions omit it; the store passes it when
 *   it deletes the peer's log
 */
export function putTombstone(region: Region, removed: Peer, committed?: CommittedEntry): PutOperation {
  const tombstone = withRemoved(region, removed);
  return put(
    regionStateKey(region.id),
    encode(RegionLocalState, { state: PeerState.Tombstone, region: tombstone, committed }),
  );
}

function put(key: Uint8Array, value: Uint8Array): PutOperation {
  return { type: 'put', cf: RAFT_COLUMN_FAMILY, key, value };
}

/** Decodes the value that `putEntry` wrote. */
export function decodeEntry(bytes: Uint8Array): Entry {
  return Entry.decode(bytes);
}

/**
 * Decodes the value that `putRaftState` wrote.
 * @param bytes `undefined` if the peer has not written it yet
 */
export function decodeRaftState(bytes: Uint8Array | undefined): DurableRaftState {
  const { hardState, lastIndex, lastTerm } = RaftLocalState.decode(bytes ?? new Uint8Array(0));
  return { hardState: hardState ?? { term: 0, vote: 0, commit: 0 }, lastIndex, lastTerm };
}

/**
 * Decodes the value that `putApplyState` wrote.
 * @param bytes `undefined` if the peer has not written it yet
 */
export function decodeApplyState(bytes: Uint8Array | undefined): DurableApplyState {
  const { appliedIndex, truncatedState } = RaftApplyState.decode(bytes ?? new Uint8Array(0));
  return { appliedIndex, truncatedIndex: truncatedState?.index ?? 0, truncatedTerm: truncatedState?.term ?? 0 };
}

/** Decodes the region in a value that `putRegion` or `putTombstone` wrote. */
export function decodeRegion(bytes: Uint8Array): Region {
  return decodeRegionState(bytes).region;
}

/** The record of a region. */
export interface RegionState {
  readonly region: Region;
  readonly isTombstone: boolean;
  /** See `putTombstone`. */
  readonly committed?: CommittedEntry | undefined;
}

/** Decodes the value that `putRegion` or `putTombstone` wrote. */
export function decodeRegionState(bytes: Uint8Array): RegionState {
  const { region, state, committed } = RegionLocalState.decode(bytes);
  assert(region !== undefined, 'a region state on disk has no region');
  return { region, isTombstone: state === PeerState.Tombstone, committed };
}
