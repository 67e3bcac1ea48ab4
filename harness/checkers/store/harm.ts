/**
 * Decides whether a difference between a store's state and the expected one is harm: see `Diagnosis.unsafe`. These
 * functions run only after a check has failed.
 */
import { compareBytes, equalBytes } from '#kit/bytes';
import type { WriteBatch } from '#kit/engine';
import type { DurableApplyState, DurableRaftState } from '#kit/store/records';
import { confVerOf, versionOf } from '#kit/store/region';
import { roleOf } from '#kit/store/roles';
import type { Region } from '#kit/wire/meta';
import type { Entry } from '#kit/wire/raft';
import { equalValues } from '#harness/checkers/difference';
import { forgetsVote } from '#harness/checkers/raft/harm';
import { isSame } from '#harness/checkers/store/compare-data';

/** A key on a disk. `undefined` means that it has no value. */
export interface StoredValue {
  readonly cf: string;
  readonly key: Uint8Array;
  readonly value: Uint8Array | undefined;
}

/**
 * Whether a key has lost its value, or has one that it must not have. Data that are only ahead of their applied index
 * do no harm, because the store applies these entries again before it answers a read.
 *
 * @param expected the value at the applied index
 * @param later the writes of the committed entries after that index
 */
export function isHarmfulValue(
  { cf, key, value }: StoredValue,
  expected: Uint8Array | undefined,
  later: WriteBatch,
): boolean {
  const laterValues = later
    .filter((write) => write.cf === cf && equalBytes(write.key, key))
    .map((write) => (write.type === 'put' ? write.value : undefined));
  return ![expected, ...laterValues].some((allowed) => isSame(value, allowed));
}

/** The log of a region and its states. */
export interface StoredLog {
  readonly raftState: DurableRaftState;
  readonly applyState: DurableApplyState;
  /** Only a disk has them. An expected entry may omit its content. */
  readonly entries?: readonly (Pick<Entry, 'index' | 'term'> & Partial<Entry>)[];
}

/**
 * Whether a log has lost a term, a vote or an entry, or claims more than it should. Indexes that are too low only make
 * a store repeat work, and discarded entries that are still there are garbage.
 */
export function isHarmfulLog(expected: StoredLog, found: StoredLog): boolean {
  const { hardState, lastIndex, lastTerm } = found.raftState;
  const { appliedIndex, truncatedIndex } = found.applyState;
  if (forgetsVote(expected.raftState.hardState, hardState)) return true;
  if (hardState.commit > Math.max(expected.raftState.hardState.commit, expected.applyState.appliedIndex)) return true;
  if (appliedIndex > expected.applyState.appliedIndex || truncatedIndex > appliedIndex) return true;
  if (lastIndex !== expected.raftState.lastIndex || lastTerm !== expected.raftState.lastTerm) return true;
  return found.entries !== undefined && hasWrongEntries(expected, found);
}

/** Whether the entries after the truncated one have a gap, end elsewhere than the state says, or were changed. */
function hasWrongEntries(expected: StoredLog, { entries = [], raftState, applyState }: StoredLog): boolean {
  const { truncatedIndex, truncatedTerm } = applyState;
  const kept = entries.filter(({ index }) => index > truncatedIndex);
  if (kept.some(({ index }, i) => index !== truncatedIndex + 1 + i)) return true;
  const last = kept.at(-1) ?? { index: truncatedIndex, term: truncatedTerm };
  if (last.index !== raftState.lastIndex || last.term !== raftState.lastTerm) return true;
  const wanted = new Map(expected.entries?.map((entry) => [entry.index, entry]));
  return kept.some((entry) => !equalValues(entry, { ...entry, ...wanted.get(entry.index) }));
}

/**
 * Whether a store serves other keys than it should, accepts a stale epoch, or counts other stores towards a majority. A
 * higher epoch only refuses commands, and the ids and the order of the peers are names on which all stores can agree.
 */
export function isHarmfulRegion(expected: Region, found: Region | undefined): boolean {
  if (found === undefined) return true;
  const hasSameKeys = equalBytes(found.startKey, expected.startKey) && equalBytes(found.endKey, expected.endKey);
  if (!hasSameKeys && !keepsRightHalf(expected, found)) return true;
  if (versionOf(found) < versionOf(expected) || confVerOf(found) < confVerOf(expected)) return true;
  const rolesByStore = ({ peers }: Region): unknown => new Map(peers.map((peer) => [peer.storeId, roleOf(peer)]));
  return !equalValues(rolesByStore(expected), rolesByStore(found));
}

/** Whether a split has given the region's id to the right half, as TiKV safely does, and not to the half `left`. */
export function keepsRightHalf(left: Region, { id, startKey, endKey }: Region): boolean {
  const hasKeys = endKey.length === 0 || compareBytes(startKey, endKey) < 0;
  return id === left.id && left.endKey.length > 0 && equalBytes(startKey, left.endKey) && hasKeys;
}
