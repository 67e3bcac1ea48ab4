import { isUint8Array } from 'node:util/types';

import { encodeColumnFamilyKey } from '#kit/codec/column-family-key';
import type { WriteBatch, WriteOperation } from '#kit/engine';
import { ignoreError, type MaybePromise } from '#kit/engines/engine-backend';
import { TypeKVError } from '#kit/errors';

import type { Database, LevelEntry } from './level-database';
import { levelError } from './level-error';
import { LevelLog } from './files/level-log';
import { addNativeGarbage } from './files/native-garbage';
import type { Rewrite } from './files/split-keys';
import type { SyncedFile } from './files/synced-file';
import { type OpenSnapshot, OpenSnapshots } from './open-snapshots';
import { withChecksum } from './value-checksum';
import { WrittenKeys } from './written-keys';

// Write-behind is a private speed-up: readers see a write that LevelDB does not have yet, and a store that loses it
// applies its log entry again. It gained 7 to 11 % for puts, which was within the noise. It is checked by
// level-engine.acceptance.test.ts, and with `kill -9` in tests/operations/cluster.acceptance.test.ts.

/** See `LevelEngineOptions`. */
export interface SyncEvents {
  readonly syncs?: () => void;
  readonly synced?: () => void;
}

/**
 * A callback that runs after a group of batches was written to LevelDB.
 * @param lost the error, if a batch that was already acknowledged could not be written
 */
type Follower = (lost: TypeKVError | undefined) => void;

/** Batches that LevelDB writes as one. */
interface Group {
  /** Groups are numbered from 1 on. */
  readonly number: number;
  readonly batch: ReturnType<Database['batch']>;
  sync: boolean;
  bytes: number;
  /** Called when the group is written, and before the next one is. */
  readonly followers: Follower[];
  /** Calls of `LevelLog` that run after the group is written, and before the next one is. */
  readonly afterwards: (() => Promise<void>)[];
  readonly written: Promise<void>;
  readonly end: (error?: TypeKVError) => void;
}

/** The maximum size of a group. Larger groups would not be any faster. */
const GROUP_BYTES_MAX = 1024 * 1024;

/** How long `writeBehind` holds batches back, in milliseconds, and up to which size. */
const HELD_MS = 5;
const HELD_BYTES_MAX = 64 * 1024;

/**
 * The key that an empty batch deletes, because LevelDB does not sync an empty batch. No column family has this prefix.
 */
const NOTHING = Uint8Array.of(0);

/**
 * Writes batches to LevelDB sequentially, with group commit: batches that arrive during a write form a group, and share
 * one sync.
 *
 * After a failed write, every later write is refused. LevelDB would accept it, but the end of its log is corrupt, so
 * the next start would lose everything that was written after the failure.
 */
export class LevelWriter {
  private readonly groups: Group[] = [];
  private groupCount = 0;
  private isWriting = false;
  /** Ends the wait of a group that `writeBehind` holds back. */
  private timer: NodeJS.Timeout | undefined;
  /** Completes when all queued groups are written. */
  private writing = Promise.resolve();
  private failure: TypeKVError | undefined;
  /** The group that contains a batch which `writeBehind` has already acknowledged. */
  private behind: Group | undefined;
  /** The error, if an acknowledged batch could not be written. */
  private lost: TypeKVError | undefined;
  private readonly writtenKeys = new WrittenKeys();
  private readonly snapshots: OpenSnapshots;
  private readonly log: LevelLog;

  /** @param last the sequence number of the last write in the database */
  constructor(
    private readonly database: Database,
    private readonly synced: SyncedFile,
    private last: number,
    private readonly events: SyncEvents,
  ) {
    this.snapshots = new OpenSnapshots(database, this.writtenKeys);
    this.log = new LevelLog(database, this.snapshots);
  }

  /**
   * Queues a batch without a sync, and completes before LevelDB has written it, because the round trip to LevelDB's
   * threads takes longer than the write. A small batch shares that trip with the next synced write, if one comes within
   * `HELD_MS`. Only one group can be behind: a call that cannot join it completes when its own batch is written.
   * @throws TypeKVError `UnknownColumnFamily`, `DiskError`
   */
  async writeBehind(batch: WriteBatch): Promise<void> {
    const group = this.add(batch, false);
    const isHeld = (this.behind ?? group) === group && group.bytes < HELD_BYTES_MAX;
    if (isHeld) this.timer ??= setTimeout(() => this.flush(), HELD_MS);
    else this.flush();
    if (this.behind !== undefined) return isHeld ? undefined : group.written;
    this.behind = group;
    // Avoid an unhandled rejection: later calls report the error.
    ignoreError(group.written);
    return undefined;
  }

  /**
   * A snapshot with all completed batches and no later ones. The caller must close it. The result is a promise if some
   * of these batches have not reached LevelDB yet.
   * @throws TypeKVError `DiskError`, or rejects with it, if one of the batches is lost
   */
  snapshot(): MaybePromise<OpenSnapshot> {
    const { behind, lost: earlier } = this;
    if (earlier !== undefined) throw earlier;
    if (behind === undefined) return this.snapshots.open();
    this.flush();
    return new Promise((resolve, reject) =>
      behind.followers.push((lost) => (lost === undefined ? resolve(this.snapshots.open()) : reject(lost))),
    );
  }

  /**
   * Waits until the batches so far are written.
   * @returns a function that tells whether a snapshot that may lack one of them is still open
   */
  async watchReaders(): Promise<() => boolean> {
    await this.write([], false);
    return this.snapshots.watch();
  }

  /**
   * Compacts a range of LevelDB's keys. Later writes wait only until the compaction has switched the log.
   * @throws TypeKVError `DiskError`
   */
  async compactRange(start: Uint8Array, end: Uint8Array): Promise<void> {
    const { afterwards, written } = this.add([], true);
    let ended: Promise<void> | undefined;
    afterwards.push(async () => void ({ ended } = await this.log.startCompaction(start, end)));
    this.flush();
    await written;
    await ended;
  }

  /**
   * Writes keys and values as LevelDB stores them, with a sync. A value keeps its checksum, or stays without one,
   * so a rewrite neither hides damage nor disturbs a migration.
   * @throws TypeKVError `DiskError`
   */
  async rewrite(rewrites: readonly Rewrite[]): Promise<void> {
    const group = this.groupFor(true);
    for (const [key, value] of rewrites) this.addOperation(group, key, value);
    this.flush();
    return group.written;
  }

  /** Writes values under keys of LevelDB, as one batch with a sync. @throws TypeKVError `DiskError` */
  async putEntries(entries: readonly LevelEntry[]): Promise<void> {
    const group = this.groupFor(true);
    for (const [key, value] of entries) this.addOperation(group, key, withChecksum(key, value));
    this.flush();
    return group.written;
  }

  /** Completes when all queued batches are written. */
  async drain(): Promise<void> {
    this.flush();
    await this.writing;
  }

  /** Takes copies of `batch` before it returns. @throws TypeKVError `UnknownColumnFamily`, `DiskError` */
  async write(batch: WriteBatch, sync: boolean): Promise<void> {
    const { written } = this.add(batch, sync);
    this.flush();
    return written;
  }

  /** Starts writing the queued groups. */
  private flush(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
    if (!this.isWriting && this.groups.length > 0) this.writing = this.run();
  }

  private add(batch: WriteBatch, sync: boolean): Group {
    // Validate all operations first, so that an invalid one does not leave a partial batch in the group.
    const keys = batch.map(checkedKey);
    const group = this.groupFor(sync);
    // One call per operation: LevelDB's adapter takes three times as long for a list of operations.
    batch.forEach((operation, i) => {
      const key = keys[i]!;
      this.addOperation(group, key, operation.type === 'put' ? withChecksum(key, operation.value) : undefined);
    });
    if (batch.length === 0) this.addOperation(group, NOTHING, undefined);
    return group;
  }

  /** @param value as LevelDB stores it; `undefined` deletes the key */
  private addOperation(group: Group, key: Uint8Array, value: Uint8Array | undefined): void {
    if (value === undefined) group.batch.del(key);
    else group.batch.put(key, value);
    group.bytes += key.length + (value?.byteLength ?? 0);
    this.writtenKeys.add(key, group.number);
  }

  /**
   * Returns the group commit that a new batch joins: the last queued group, or a new one. A batch without `sync` may
   * have to wait for the sync of other batches in its group, but never causes a sync.
   */
  private groupFor(sync: boolean): Group {
    if (this.failure !== undefined) throw this.failure;
    const last = this.groups.at(-1);
    if (last !== undefined && last.bytes < GROUP_BYTES_MAX && last.followers.length === 0) {
      last.sync ||= sync;
      return last;
    }
    let end: Group['end'] = () => undefined;
    const written = new Promise<void>(
      (resolve, reject) => (end = (error) => (error === undefined ? resolve() : reject(error))),
    );
    const number = ++this.groupCount;
    const group: Group = {
      number,
      batch: this.database.batch(),
      sync,
      bytes: 0,
      written,
      end,
      followers: [],
      afterwards: [],
    };
    this.groups.push(group);
    return group;
  }

  private async run(): Promise<void> {
    this.isWriting = true;
    for (let group = this.groups.shift(); group !== undefined; group = this.groups.shift()) {
      const error = await this.writeGroup(group);
      this.writtenKeys.complete(group.number);
      addNativeGarbage(group.bytes);
      group.end(error);
      if (group !== this.behind) continue;
      this.behind = undefined;
      this.lost = error;
      for (const follower of group.followers) follower(error);
    }
    this.isWriting = false;
  }

  /** @returns the error, if it failed */
  private async writeGroup({ batch, bytes, sync, afterwards }: Group): Promise<TypeKVError | undefined> {
    if (this.failure !== undefined) return this.failure;
    const writes = batch.length;
    try {
      if (sync) this.events.syncs?.();
      await this.log.write(batch, bytes, sync);
      this.last += writes;
      if (sync) {
        // On macOS, LevelDB's fsync leaves the data in the cache of the drive. Node's fsync uses F_FULLFSYNC there,
        // which makes the drive write its whole cache, whichever file it is called for (see fcntl(2) of macOS).
        if (process.platform === 'darwin') await this.synced.sync();
        this.synced.record(this.last, this.log.number);
        this.events.synced?.();
      }
      for (const call of afterwards) await call();
      return undefined;
    } catch (error) {
      const failed = levelError('cannot write', error);
      this.failure = new TypeKVError(
        'DiskError',
        `no write is accepted since one has failed (${failed.message}): correct the cause, then restart`,
      );
      return failed;
    }
  }
}

/**
 * The key of an operation as LevelDB stores it.
 * @throws TypeKVError `UnknownColumnFamily`; `InvalidArgument` if the value is not bytes
 */
function checkedKey(operation: WriteOperation): Uint8Array {
  if (operation.type === 'put' && !isUint8Array(operation.value))
    throw new TypeKVError('InvalidArgument', 'a value must be a Uint8Array');
  return encodeColumnFamilyKey(operation.cf, operation.key);
}
