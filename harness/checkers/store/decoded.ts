/** Decoders for the records on a disk, for checks that run after every write. The stored bytes are immutable. */
import {
  type DurableApplyState,
  type DurableRaftState,
  type RegionState,
  decodeApplyState,
  decodeEntry,
  decodeRaftState,
  decodeRegionState,
} from '#kit/store/records';

export function raftStateOf(bytes: Uint8Array | undefined): DurableRaftState {
  return decodeRaftState(bytes && borrowed(bytes));
}

export function applyStateOf(bytes: Uint8Array | undefined): DurableApplyState {
  return decodeApplyState(bytes && borrowed(bytes));
}

export function termOfEntry(bytes: Uint8Array): number {
  return decodeEntry(borrowed(bytes)).term;
}

const regionRecords = new WeakMap<Uint8Array, RegionState>();

/** The record of a region; `undefined` if it is not on the disk. The same bytes always give the same object. */
export function regionRecordOf(bytes: Uint8Array | undefined): RegionState | undefined {
  if (bytes !== undefined && !regionRecords.has(bytes)) regionRecords.set(bytes, decodeRegionState(bytes));
  return bytes && regionRecords.get(bytes);
}

const spare = new Uint8Array(256);

/**
 * A copy of a small record that is valid until the next call, so only numbers may be kept of it. A decoder asks for the
 * `buffer` of its input. V8 must first allocate one for a small array, which takes longer than the decoding.
 */
function borrowed(bytes: Uint8Array): Uint8Array {
  if (bytes.length > spare.length) return bytes;
  spare.set(bytes);
  return spare.subarray(0, bytes.length);
}
