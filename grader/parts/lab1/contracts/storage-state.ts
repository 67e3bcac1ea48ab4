/** What the contracts know about one `StandaloneStorage`, from its calls so far. */
import type { Call, Effect } from '#grader/diagnosis/contracts/contract';
import type { SimulatedDisk } from '#harness/simulation/disk/disk';
import type { Engine, EngineSnapshot, WriteBatch } from '#kit/engine';
import type { ErrorCode } from '#kit/errors';

import { ObservedEngine } from './observed-engine';
import type { CheckedReader } from './storage-reader';
import { StoredData } from './stored-data';

/** By disk, because the data outlives a storage that crashes. */
const storedData = new WeakMap<SimulatedDisk, StoredData>();

export class StorageState {
  readonly engine: ObservedEngine;
  readonly data: StoredData;
  /** False if the disk is not simulated, or has changes that no call of `write` has made. */
  isDataKnown: boolean;
  isStarted = false;
  /** The first call of `stop`. */
  stop: Call | undefined;
  /** The call of the constructor, if it has opened the engine. */
  earlyOpener: Call | undefined;
  /** The readers that are open. */
  readonly readers = new Set<CheckedReader>();
  /** The snapshots of the engine that were opened for readers. */
  readonly snapshots = new WeakSet<EngineSnapshot>();

  /** @param onWrite runs before each write of the engine */
  constructor(call: Call, engine: Engine, onWrite: (effect: Effect, batch: WriteBatch) => void) {
    this.engine = new ObservedEngine(call, engine, (effect, batch) => {
      if (!this.isStarted && this.data.inFlight.size === 0 && batch.length > 0) this.isDataKnown = false;
      onWrite(effect, batch);
    });
    const { disk } = this.engine;
    if (disk?.tree.size === 0) storedData.set(disk, new StoredData());
    const known = disk && storedData.get(disk);
    this.isDataKnown = known !== undefined;
    this.data = known ?? new StoredData();
    this.data.inFlight.clear();
  }

  /** The code with which a call must fail now, if any. */
  refusals(): ErrorCode[] {
    if (this.stop !== undefined) return ['Stopped'];
    return this.isStarted ? [] : ['NotStarted'];
  }

  describe(): string {
    if (this.stop !== undefined) return '`stop` was called before.';
    return this.isStarted ? 'The storage was running.' : '`start` had not completed.';
  }
}
