// Follows the committed changes of one region.
import { toHex } from '#kit/bytes';
import type { Change } from '#kit/changes/change';
import type { RegionChanges, RegionFeedHost, RegionFeedOptions } from '#kit/changes/region-feed-host';
import type { KeyValue, WriteOperation } from '#kit/engine';
import { decodeVersionKey, versionKey } from '#kit/mvcc/keys';
import { decodeLock } from '#kit/mvcc/lock';
import { WriteKind, decodeWrite } from '#kit/mvcc/write';
import type { StorageReader } from '#kit/storage';

export class RegionFeed {
  readonly #host: RegionFeedHost;
  readonly #options: RegionFeedOptions;
  /** The start timestamp of each lock, by its key in hexadecimal. */
  readonly #locks = new Map<string, bigint>();
  #resolved: bigint;
  #hasScanned = false;

  constructor(host: RegionFeedHost, options: RegionFeedOptions) {
    this.#host = host;
    this.#options = options;
    this.#resolved = options.from;
  }

  async next(): Promise<RegionChanges> {
    let bound = await this.#host.timestamp();
    const { reader, applied } = await this.#host.read();
    const changes: Change[] = [];
    try {
      for await (const operation of this.#hasScanned ? applied.flat() : contentAsPuts(reader)) {
        if (operation.cf === 'lock') this.#trackLock(operation);
        const change =
          operation.cf === 'write' && operation.type === 'put' ? await this.#changeOf(operation, reader) : undefined;
        if (change) changes.push(change);
      }
    } finally {
      reader.close();
    }
    this.#hasScanned = true;
    for (const start of this.#locks.values()) if (start < bound) bound = start;
    if (bound > this.#resolved) this.#resolved = bound;
    // Choice: changes may be "in any order". The last one that was found comes first.
    return { changes: changes.reverse(), resolved: this.#resolved };
  }

  #trackLock(operation: WriteOperation): void {
    if (operation.type === 'put') this.#locks.set(toHex(operation.key), decodeLock(operation.value).startTimestamp);
    else this.#locks.delete(toHex(operation.key));
  }

  async #changeOf(record: KeyValue, reader: StorageReader): Promise<Change | undefined> {
    const { userKey: key, timestamp: commitTimestamp } = decodeVersionKey(record.key);
    const { kind, startTimestamp, origin } = decodeWrite(record.value);
    if (commitTimestamp <= this.#options.from || (this.#options.skipsCopies && origin !== undefined)) return undefined;
    if (kind === WriteKind.Delete) return { key, value: undefined, startTimestamp, commitTimestamp };
    const value = kind === WriteKind.Put ? await reader.get('default', versionKey(key, startTimestamp)) : undefined;
    return value && { key, value, startTimestamp, commitTimestamp };
  }
}

// Choice: the first call is no special case. The records and locks of the region are replayed as if they had just been
// written.
async function* contentAsPuts(reader: StorageReader): AsyncGenerator<WriteOperation> {
  for (const cf of ['write', 'lock']) {
    const iterator = reader.iterator(cf);
    try {
      for (let entry = await iterator.next(); entry; entry = await iterator.next()) {
        yield { type: 'put', cf, key: entry.key, value: entry.value };
      }
    } finally {
      iterator.close();
    }
  }
}
