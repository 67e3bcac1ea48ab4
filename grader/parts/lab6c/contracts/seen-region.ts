import { equalValues } from '#harness/checkers/difference';
import { copyBytes, keyId } from '#kit/bytes';
import type { Change } from '#kit/changes/change';
import type { RegionFeedOptions } from '#kit/changes/region-feed-host';
import type { WriteOperation } from '#kit/engine';
import { decodeVersionKey, versionKey } from '#kit/mvcc/keys';
import { type Lock, decodeLock } from '#kit/mvcc/lock';
import { type Write, WriteKind, decodeWrite } from '#kit/mvcc/write';

import { versionOf } from '../tests/scenarios/compare-changes';
import { boundOf } from '../tests/scenarios/random-region';

export interface SeenRecord extends Write {
  readonly key: Uint8Array;
  readonly commitTimestamp: bigint;
}

/** What one feed has been shown of its region, by its readers and in the applied batches. */
export class SeenRegion {
  readonly locks = new Map<string, Lock>();
  /** The records of changes that the feed has not returned yet, by `versionOf`. */
  readonly due = new Map<string, SeenRecord>();
  private readonly records = new Map<string, SeenRecord>();
  /** By the `keyId` of their stored keys. */
  private readonly values = new Map<string, Uint8Array>();
  private readonly collectedValues = new Set<string>();
  /** How each transaction has ended, by its start timestamp. */
  private readonly outcomes = new Map<bigint, bigint | 'rolled back'>();

  constructor(readonly options: RegionFeedOptions) {}

  /** An entry that a reader has returned counts as a put, and a value that it has not found as a delete. */
  see(operation: WriteOperation): void {
    const id = keyId(operation.key);
    const value = operation.type === 'put' ? operation.value : undefined;
    if (operation.cf === 'write') return this.seeRecord(operation.key, value);
    if (operation.cf === 'lock' && value) this.locks.set(id, decodeLock(value));
    else if (operation.cf === 'lock') this.locks.delete(id);
    else if (value) this.values.set(id, copyBytes(value));
    else this.collectedValues.add(id);
  }

  private seeRecord(storedKey: Uint8Array, value: Uint8Array | undefined): void {
    const { userKey: key, timestamp: commitTimestamp } = decodeVersionKey(storedKey);
    const version = versionOf({ key, commitTimestamp, value: undefined });
    if (value === undefined) return void this.due.delete(version);
    if (this.records.has(version)) return;
    const record = { ...decodeWrite(value), key: copyBytes(key), commitTimestamp };
    this.records.set(version, record);
    this.outcomes.set(record.startTimestamp, record.kind === WriteKind.Rollback ? 'rolled back' : commitTimestamp);
    if (this.whyNoChange(record) === undefined) this.due.set(version, record);
  }

  recordOf(change: Change): SeenRecord | undefined {
    return this.records.get(versionOf(change));
  }

  /** `undefined` if the record is a change of this feed. */
  whyNoChange({ kind, commitTimestamp, origin }: SeenRecord): 'kind' | 'too old' | 'copy' | undefined {
    if (![WriteKind.Put, WriteKind.Delete].includes(kind)) return 'kind';
    if (commitTimestamp <= this.options.from) return 'too old';
    return this.options.skipsCopies && origin !== undefined ? 'copy' : undefined;
  }

  /** The value that a record makes visible; `undefined` for a delete, and if the feed has not seen the value. */
  valueOf({ kind, key, startTimestamp }: SeenRecord): Uint8Array | undefined {
    return kind === WriteKind.Put ? this.values.get(keyId(versionKey(key, startTimestamp))) : undefined;
  }

  isCollected({ kind, key, startTimestamp }: SeenRecord): boolean {
    return kind === WriteKind.Put && this.collectedValues.has(keyId(versionKey(key, startTimestamp)));
  }

  matches(record: SeenRecord, { value, startTimestamp }: Change): boolean {
    const isDelete = record.kind === WriteKind.Delete;
    const hasValue = isDelete ? value === undefined : value !== undefined && equalValues(this.valueOf(record), value);
    return hasValue && record.startTimestamp === startTimestamp;
  }

  /** For each lock, the latest timestamp that is certainly before its change. */
  bounds(): bigint[] {
    const bounds = this.locks
      .values()
      .map((lock) => boundOf(lock, this.outcomes.get(lock.startTimestamp), this.options));
    return [...bounds].filter((bound) => bound !== undefined);
  }
}
