/** Part 6c: the changes of one region, found on the store that leads it. */
import { toHex } from '#kit/bytes';
import type { Change } from '#kit/changes/change';
import type {
  RegionChanges,
  RegionFeedHost,
  RegionFeedOptions,
} from '#kit/changes/region-feed-host';
import type { KeyValue, WriteBatch, WriteOperation } from '#kit/engine';
import { decodeVersionKey, versionKey } from '#kit/mvcc/keys';
import { decodeLock } from '#kit/mvcc/lock';
import { WriteKind, decodeWrite } from '#kit/mvcc/write';
import type { StorageReader } from '#kit/storage';

/**
 * Follows the changes that are committed in one region. The first call of `next` scans the region
 * for the changes since `options.from`. Later calls read only what the region has applied since
 * then.
 *
 * A change is a record of kind `Put` or `Delete` with a commit timestamp above `options.from`. Its
 * value is stored under the start timestamp.
 *
 * `decodeVersionKey` and `versionKey` are in `#kit/mvcc/keys`, `decodeWrite` and `WriteKind` in
 * `#kit/mvcc/write`, and `decodeLock` in `#kit/mvcc/lock`.
 */
export class RegionFeed {
  private readonly host: RegionFeedHost;
  private readonly options: RegionFeedOptions;
  /**
   * The start timestamp of each lock, by the key of the lock. `undefined` before the first scan.
   */
  private locks: Map<string, bigint> | undefined;
  private resolved: bigint;

  constructor(host: RegionFeedHost, options: RegionFeedOptions) {
    this.host = host;
    this.options = options;
    this.locks = undefined;
    this.resolved = options.from;
  }

  /**
   * Returns the changes since the previous call, and the region's resolved timestamp. That is a
   * promise: all changes with commit timestamps up to it have been returned, so later calls return
   * no new ones. It never decreases. It must be as late as it safely can be, because the whole feed
   * waits for its slowest region.
   *
   * The same change may be returned again; the host drops the second one. The calls do not overlap.
   *
   * @throws the errors of the host and its readers. The feed is not called again after an error
   *
   * @hint
   * Wait for `timestamp()`, and then call `read()`. Keep a map of the locks: fill it in the first
   * scan, and update it from `applied`. The resolved timestamp is the minimum of the timestamp and
   * the starts of all locks, unless it was greater before. Close the reader in `finally`.
   */
  async next(): Promise<RegionChanges> {
    // First the timestamp, then the data: a transaction that commits at an earlier timestamp has
    // locked its keys by now.
    const timestamp = await this.host.timestamp();
    const { reader, applied } = await this.host.read();
    try {
      const changes = await (this.locks === undefined
        ? this.scan(reader)
        : this.follow(reader, applied));
      this.resolve(timestamp);
      return { changes, resolved: this.resolved };
    } finally {
      reader.close();
    }
  }

  private async scan(reader: StorageReader): Promise<Change[]> {
    const locks = new Map<string, bigint>();
    for await (const { key, value } of entriesOf(reader, 'lock')) {
      locks.set(toHex(key), decodeLock(value).startTimestamp);
    }
    const changes: Change[] = [];
    for await (const record of entriesOf(reader, 'write')) {
      changes.push(...(await this.changeOf(record, reader)));
    }
    this.locks = locks;
    return changes;
  }

  private async follow(reader: StorageReader, applied: readonly WriteBatch[]): Promise<Change[]> {
    const changes: Change[] = [];
    for (const operation of applied.flat()) {
      if (operation.cf === 'lock') this.trackLock(operation);
      // Garbage collection deletes records. That changes nothing.
      if (operation.cf === 'write' && operation.type === 'put') {
        changes.push(...(await this.changeOf(operation, reader)));
      }
    }
    return changes;
  }

  private trackLock(operation: WriteOperation): void {
    if (operation.type === 'put') {
      this.locks!.set(toHex(operation.key), decodeLock(operation.value).startTimestamp);
    } else {
      this.locks!.delete(toHex(operation.key));
    }
  }

  /**
   * The change that a record makes visible; none for a rollback, and for a key that was only
   * locked.
   */
  private async changeOf({ key, value }: KeyValue, reader: StorageReader): Promise<Change[]> {
    const { kind, startTimestamp, origin } = decodeWrite(value);
    const { userKey, timestamp: commitTimestamp } = decodeVersionKey(key);
    if (
      (kind !== WriteKind.Put && kind !== WriteKind.Delete) ||
      commitTimestamp <= this.options.from
    ) {
      return [];
    }
    if (this.options.skipsCopies && origin !== undefined) return [];
    const written =
      kind === WriteKind.Put
        ? await reader.get('default', versionKey(userKey, startTimestamp))
        : undefined;
    // The version is garbage by now. That is no delete of the key.
    if (kind === WriteKind.Put && written === undefined) return [];
    return [{ key: userKey, value: written, startTimestamp, commitTimestamp }];
  }

  /**
   * A transaction with a lock commits after its start. A lock can be older than the resolved
   * timestamp: it came later, and so its transaction also commits later.
   */
  private resolve(timestamp: bigint): void {
    const oldest = [...this.locks!.values()].reduce(
      (min, start) => (start < min ? start : min),
      timestamp,
    );
    if (oldest > this.resolved) this.resolved = oldest;
  }
}

async function* entriesOf(reader: StorageReader, cf: string): AsyncGenerator<KeyValue> {
  const entries = reader.iterator(cf);
  try {
    for (let entry = await entries.next(); entry !== undefined; entry = await entries.next()) {
      yield entry;
    }
  } finally {
    entries.close();
  }
}
