import { isSame } from '#harness/checkers/store/compare-data';
import type { MemTree } from '#kit/engines/mem-tree';
import { MAX_TIMESTAMP, versionKey } from '#kit/mvcc/keys';
import type { Lock } from '#kit/mvcc/lock';
import { type CommittedWrite, WriteKind } from '#kit/mvcc/write';

import { modelOfKey } from './region-model';

/** The data of one user key on a disk, and what they mean for readers and for later requests. */
export class StoredKey {
  readonly lock: Lock | undefined;
  /** The records of the column family `write`, the newest first. */
  readonly writes: readonly CommittedWrite[];
  /** The records that are not rollbacks. */
  readonly commits: readonly CommittedWrite[];

  constructor(
    private readonly disk: MemTree,
    private readonly key: Uint8Array,
  ) {
    const { locks, writes } = modelOfKey(disk, key);
    this.lock = locks[0];
    this.writes = writes;
    this.commits = writes.filter(({ kind }) => kind !== WriteKind.Rollback);
  }

  commitOf(start: bigint): CommittedWrite | undefined {
    return this.commits.find(({ startTimestamp }) => startTimestamp === start);
  }

  /** Whether a lock or a record points to the value of this transaction. */
  hasPutOf(start: bigint): boolean {
    return [this.lock, ...this.commits].some((each) => each?.kind === WriteKind.Put && each.startTimestamp === start);
  }

  /** The value to which a lock or a record points. Other values are garbage, which no reader sees. */
  storedValue({ kind, startTimestamp }: Lock | CommittedWrite): Uint8Array | undefined {
    return kind === WriteKind.Put ? this.disk.shared('default', versionKey(this.key, startTimestamp)) : undefined;
  }

  /** Whether both have a lock with the same outcome. The TTL only decides how long other transactions wait. */
  hasLockOf(other: StoredKey): boolean {
    const [own, theirs] = [this.lock, other.lock];
    if (own === undefined || own.startTimestamp !== theirs?.startTimestamp || own.kind !== theirs.kind) return false;
    return isSame(own.primary, theirs.primary) && isSame(this.storedValue(own), other.storedValue(theirs));
  }

  /** Whether a late prewrite of the transaction meets a conflict. A newer record serves as well as its own rollback. */
  blocks(start: bigint): boolean {
    return this.writes.some(({ commitTimestamp }) => commitTimestamp >= start);
  }

  /** Whether the transaction has not committed the key, and never can. */
  isRolledBack(start: bigint): boolean {
    return this.lock?.startTimestamp !== start && this.commitOf(start) === undefined && this.blocks(start);
  }

  /** Whether a read at `version` may return `value`. `undefined` means that the key is not found. */
  mayRead(version: bigint, value: Uint8Array | undefined): boolean {
    const visible = this.commits.find(
      ({ kind, commitTimestamp }) => kind !== WriteKind.Lock && commitTimestamp <= version,
    );
    return !this.mayChange(version) && isSame(value, visible && this.storedValue(visible));
  }

  /** Whether the key has a lock that TiKV safely ignores in a read at `version`. lab4b's page lists these shortcuts. */
  hasShortcut(version: bigint): boolean {
    const { lock } = this;
    if (lock === undefined) return false;
    const commitsLater = lock.asyncCommit !== undefined && version < lock.asyncCommit.minCommitTimestamp;
    return (
      lock.kind === WriteKind.Lock || commitsLater || (version === MAX_TIMESTAMP && isSame(lock.primary, this.key))
    );
  }

  /** Whether the lock can still change the value at `version`. */
  private mayChange(version: bigint): boolean {
    return this.lock !== undefined && this.lock.startTimestamp < version && !this.hasShortcut(version);
  }
}
