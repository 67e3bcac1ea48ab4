import { cover } from '#cluster/coverage';
import { compareBytes, copyBytes } from '#kit/bytes';
import { UINT64_BYTES } from '#kit/codec/uint64';
import type { KeyValue, WriteOperation } from '#kit/engine';

import { KeyFilter } from './key-filter';

/** The newest versions of a key, the newest one first: entries of the column family `write`. */
export interface Versions {
  readonly newest: readonly KeyValue[];
  /** Whether there are no others. */
  readonly isComplete: boolean;
}

interface Known {
  /** `undefined`: only the time of the last write is known. */
  versions: Versions | undefined;
  /** Snapshots from this time on see these versions. */
  since: number;
  /** How many batches that change the key are being written. Whether a snapshot sees them is not known. */
  writes: number;
  /** Whether somebody has asked for them since they were added, or since they were last kept. */
  isUsed: boolean;
}

/** So many versions of a key are remembered. Mostly the first one is enough. */
export const VERSIONS_MAX = 2;
/** So many keys are remembered. */
const KEYS_MAX = 50_000;

const NONE: Versions = { newest: [], isComplete: true };

/** The newest versions of keys, and from when on they are right. The time counts the writes that have ended. */
export class KnownVersions {
  private time = 0;
  private readonly keys = new Map<string, Known>();
  /** Any key that is not in the map can have been written up to this time. */
  private forgottenAt = 0;
  private readonly written = new KeyFilter();
  /** Whether the filter has all keys that were written before this process. */
  private knowsAll = false;

  constructor(private readonly keysMax = KEYS_MAX) {}

  get now(): number {
    return this.time;
  }

  /** @param takenAt when the snapshot was taken that the versions must be of */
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

  /** The key was written before this process. The first such keys are remembered. */
  addStored(name: string, versions: Versions, takenAt: number): void {
    this.written.add(name);
    if (this.keys.size < this.keysMax / 2) this.learn(name, versions, takenAt);
  }

  /** `addStored` was called for all such keys. */
  addedAll(): void {
    this.knowsAll = true;
  }

  /** A snapshot has these versions. They are only remembered if no write has changed the key since it was taken. */
  learn(name: string, versions: Versions, takenAt: number): void {
    const known = this.keys.get(name);
    const writtenAt = known?.since ?? this.forgottenAt;
    if (known?.versions !== undefined || (known?.writes ?? 0) > 0 || writtenAt > takenAt) return;
    this.keys.set(name, { versions, since: takenAt, writes: 0, isUsed: false });
    this.limit();
  }

  /**
   * A batch with these operations is being written.
   * @returns a function that must be called at its end: whether the batch is written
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
    // Two batches at the same time take effect in any order.
    if (known.writes++ > 0) known.versions = undefined;
    return known;
  }

  /** Forgets the keys that were added first, but each one that is used gets another chance. */
  private limit(): void {
    for (const [name, known] of this.keys) {
      if (this.keys.size <= this.keysMax) return;
      this.keys.delete(name);
      if (known.isUsed || known.writes > 0) {
        known.isUsed = false;
        this.keys.set(name, known);
        // Otherwise this would not end while all keys are being written.
        if (known.writes > 0) return;
      } else {
        cover('versions were evicted from the cache');
        this.forgottenAt = Math.max(this.forgottenAt, known.since);
      }
    }
  }
}

/** The name of a user key, from the key of one of its versions. */
export function nameOf(versionKey: Uint8Array): string {
  return String.fromCharCode.apply(null, versionKey.subarray(0, -UINT64_BYTES) as unknown as number[]);
}

/** The caller may use its arrays again before the batch is written. */
function copyOf(operation: WriteOperation): WriteOperation {
  const key = copyBytes(operation.key);
  return operation.type === 'put' ? { ...operation, key, value: copyBytes(operation.value) } : { ...operation, key };
}

/** @returns `undefined` if the newest version is not known any more */
function changedBy({ newest, isComplete }: Versions, operation: WriteOperation): Versions | undefined {
  const next = newest.findIndex(({ key }) => compareBytes(key, operation.key) >= 0);
  const position = next < 0 ? newest.length : next;
  const isKnown = next >= 0 && compareBytes(newest[next]!.key, operation.key) === 0;
  const added = operation.type === 'put' ? [{ key: operation.key, value: operation.value }] : [];
  // It may be older than others that are not known.
  if (position === newest.length && !isComplete) return { newest, isComplete };
  const all = [...newest.slice(0, position), ...added, ...newest.slice(position + (isKnown ? 1 : 0))];
  if (all.length === 0 && !isComplete) return undefined;
  return { newest: all.slice(0, VERSIONS_MAX), isComplete: isComplete && all.length <= VERSIONS_MAX };
}
