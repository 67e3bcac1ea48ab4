import { cover } from '#cluster/coverage';
import { compareBytes, copyBytes } from '#kit/bytes';
import { UINT64_BYTES } from '#kit/codec/uint64';
import type { KeyValue, WriteOperation } from '#kit/engine';

import { KeyFilter } from './key-filter';

/** The newest versions of a key, the newest one first: entries of the column family `write`. */
export interface Versions {
  readonly newest: readonly KeyValue[];
  /** Whether the key has no older versions. */
  readonly isComplete: boolean;
}

interface Known {
  /** The cached versions of the key; `undefined` if the cache knows only when the key was last written. */
  versions: Versions | undefined;
  /** The versions are valid for snapshots that were taken at or after this time. */
  since: number;
  /**
   * The number of batches in flight that change the key. While there is one, the entry is not valid for any snapshot.
   */
  writes: number;
  /**
   * The reference bit for second-chance eviction. A read sets it, and eviction clears it instead of evicting the entry.
   */
  isUsed: boolean;
}

/** The number of versions that are cached per key. Most reads need only the newest one. */
export const VERSIONS_MAX = 2;
/** The default capacity of the cache, in keys. */
const KEYS_MAX = 50_000;

const NONE: Versions = { newest: [], isComplete: true };

/**
 * The entries of the version cache: the newest versions of keys, each with the time from which it is valid. The time is
 * a logical clock that counts finished write batches.
 */
export class KnownVersions {
  private time = 0;
  private readonly keys = new Map<string, Known>();
  /** An upper bound for the time of the last write to any key that is not in the cache. */
  private forgottenAt = 0;
  private readonly written = new KeyFilter();
  /** Whether the initial scan of the disk (the warm-up) has finished, so that the Bloom filter has every stored key. */
  private knowsAll = false;

  constructor(private readonly keysMax = KEYS_MAX) {}

  get now(): number {
    return this.time;
  }

  /** The versions of a key in a snapshot; `undefined` on a cache miss. @param takenAt the time of the snapshot */
  find(name: string, takenAt: number): Versions | undefined {
    const known = this.keys.get(name);
    if (known === undefined) {
      if (!this.isNew(name)) return undefined;
      cover('the key filter knew that a key has no versions');
      return NONE;
    }
    known.isUsed = true;
    if (known.writes > 0 || known.since > takenAt || known.versions === undefined) return undefined;
    cover('versions were found in the cache');
    return known.versions;
  }

  /** Whether the key was never written. */
  private isNew(name: string): boolean {
    return this.knowsAll && !this.written.mayHave(name);
  }

  /**
   * Adds a key that the warm-up has found on disk to the filter. Also caches its versions until the cache is half full.
   */
  addStored(name: string, versions: Versions, takenAt: number): void {
    this.written.add(name);
    if (this.keys.size < this.keysMax / 2) this.learn(name, versions, takenAt);
  }

  /** Ends the warm-up: `addStored` was called for all keys on the disk. */
  addedAll(): void {
    this.knowsAll = true;
  }

  /**
   * Caches versions that were read from a snapshot, unless the key may have been written since the snapshot was taken.
   */
  learn(name: string, versions: Versions, takenAt: number): void {
    const known = this.keys.get(name);
    const writtenAt = known?.since ?? this.forgottenAt;
    if (known?.versions !== undefined || (known?.writes ?? 0) > 0 || writtenAt > takenAt) return;
    this.keys.set(name, { versions, since: takenAt, writes: 0, isUsed: false });
    this.limit();
  }

  /**
   * Called before a batch with these operations is written.
   * @returns a function that must be called when the write ends, with whether it succeeded
   */
  change(operations: readonly WriteOperation[]): (isWritten: boolean) => void {
    const changed = operations.map((operation) => ({
      operation: copyOf(operation),
      known: this.beginWrite(nameOf(operation.key)),
    }));
    return (isWritten) => {
      this.time++;
      for (const { operation, known } of changed) {
        known.versions = isWritten ? known.versions && changedBy(known.versions, operation) : undefined;
        known.since = this.time;
        known.writes--;
      }
      this.limit();
    };
  }

  private beginWrite(name: string): Known {
    let known = this.keys.get(name);
    if (known === undefined) {
      known = { versions: this.isNew(name) ? NONE : undefined, since: this.time, writes: 0, isUsed: false };
      this.keys.set(name, known);
    }
    this.written.add(name);
    // Two concurrent batches can take effect in either order, so the result is unknown.
    if (known.writes++ > 0) known.versions = undefined;
    return known;
  }

  /** Evicts the oldest entries until the cache fits its capacity. An entry that was used gets a second chance. */
  private limit(): void {
    for (const [name, known] of this.keys) {
      if (this.keys.size <= this.keysMax) return;
      this.keys.delete(name);
      if (known.isUsed || known.writes > 0) {
        known.isUsed = false;
        this.keys.set(name, known);
        // Stop here, or the loop would never end while all keys are being written.
        if (known.writes > 0) return;
      } else {
        cover('versions were evicted from the cache');
        this.forgottenAt = Math.max(this.forgottenAt, known.since);
      }
    }
  }
}

/** The user key of a version's key, as a string that a map can use. */
export function nameOf(versionKey: Uint8Array): string {
  return String.fromCharCode.apply(null, versionKey.subarray(0, -UINT64_BYTES) as unknown as number[]);
}

/** Copies an operation, because the caller may reuse its arrays before the batch is written. */
function copyOf(operation: WriteOperation): WriteOperation {
  const key = copyBytes(operation.key);
  return operation.type === 'put' ? { ...operation, key, value: copyBytes(operation.value) } : { ...operation, key };
}

/**
 * Applies an operation to the cached versions of its key.
 * @returns `undefined` if the newest version is no longer known
 */
function changedBy({ newest, isComplete }: Versions, operation: WriteOperation): Versions | undefined {
  const next = newest.findIndex(({ key }) => compareBytes(key, operation.key) >= 0);
  const position = next < 0 ? newest.length : next;
  const isKnown = next >= 0 && compareBytes(newest[next]!.key, operation.key) === 0;
  const added = operation.type === 'put' ? [{ key: operation.key, value: operation.value }] : [];
  // The version is older than all cached ones. Unknown versions may lie between them, so it is not cached.
  if (position === newest.length && !isComplete) return { newest, isComplete };
  const all = [...newest.slice(0, position), ...added, ...newest.slice(position + (isKnown ? 1 : 0))];
  if (all.length === 0 && !isComplete) return undefined;
  return { newest: all.slice(0, VERSIONS_MAX), isComplete: isComplete && all.length <= VERSIONS_MAX };
}
