/**
 * What a storage must contain, judging by the calls of its `write`. A storage may lay out its data in the engine as it
 * likes, so the engine's content cannot tell.
 */
import type { Call } from '#grader/diagnosis/contracts/contract';
import { EMPTY_BYTES, equalBytes } from '#kit/bytes';
import type { WriteBatch, WriteOperation } from '#kit/engine';
import { MemTree } from '#kit/engines/mem-tree';

import { type Slot, copyOperation, isFamily, slotId } from './operations';

/** One call of the storage's `write`. */
export class StorageWrite {
  /** A copy from the moment of the call. */
  readonly batch: WriteBatch;
  /** The last operation on each key, by `slotId`. */
  readonly slots: ReadonlyMap<string, WriteOperation>;
  /** The writes that were in flight together with this one. */
  readonly concurrent: StorageWrite[] = [];

  /** @param original the caller's own batch */
  constructor(
    readonly call: Call,
    readonly original: WriteBatch,
    readonly mustFail: boolean,
  ) {
    this.batch = original.map(copyOperation);
    this.slots = new Map(this.batch.map((operation) => [slotId(operation), operation]));
  }
}

export class StoredData {
  /** The result of the writes that have completed. */
  completed = MemTree.empty();
  /** Has the keys whose values are unknown, because their last write has not completed or had a concurrent one. */
  unknown = MemTree.empty();
  readonly inFlight = new Set<StorageWrite>();
  /** All writes, in the order of their calls. */
  readonly writes: StorageWrite[] = [];

  begin(write: StorageWrite): void {
    for (const other of this.inFlight) {
      other.concurrent.push(write);
      write.concurrent.push(other);
    }
    this.inFlight.add(write);
    this.writes.push(write);
    if (!write.mustFail) this.markUnknown(write);
  }

  private markUnknown({ batch }: StorageWrite): void {
    const changed = batch.filter(({ cf }) => isFamily(cf));
    this.unknown = this.unknown.apply(changed.map(({ cf, key }) => ({ type: 'put', cf, key, value: EMPTY_BYTES })));
  }

  end(write: StorageWrite, hasSucceeded: boolean): void {
    this.inFlight.delete(write);
    if (!hasSucceeded) return;
    // A write that was wrongly accepted may have stored any part of its batch.
    if (write.mustFail) return this.markUnknown(write);
    this.completed = this.completed.apply(write.batch);
    const rivals = write.concurrent.filter(({ mustFail }) => !mustFail);
    const known = write.batch.filter((operation) => !rivals.some(({ slots }) => slots.has(slotId(operation))));
    this.unknown = this.unknown.apply(known.map(({ cf, key }) => ({ type: 'delete', cf, key })));
  }

  /** The last write that names the key, or else the last of all. */
  lastWriteOf(slot: Slot): StorageWrite | undefined {
    const id = slotId(slot);
    return this.writes.findLast(({ slots }) => slots.has(id)) ?? this.writes.at(-1);
  }

  /** Whether one of the first `count` writes has put this value. */
  wasPut(slot: Slot, value: Uint8Array, count: number): boolean {
    const id = slotId(slot);
    return this.writes.some(({ slots }, i) => {
      const operation = slots.get(id);
      return i < count && operation?.type === 'put' && equalBytes(operation.value, value);
    });
  }
}
