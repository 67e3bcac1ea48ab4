/** Reads the lock, the records and the values that a snapshot holds of a user key. */
import type { PeekedReader } from '#harness/simulation/disk/peek';
import { compareBytes } from '#kit/bytes';
import type { KeyRange, KeyValue } from '#kit/engine';
import type { MemTree } from '#kit/engines/mem-tree';
import { decodeUserKey, decodeVersionKey, lockKey, versionKey, versionRange } from '#kit/mvcc/keys';
import { type Lock, decodeLock } from '#kit/mvcc/lock';
import { type CommittedWrite, WriteKind, decodeWrite } from '#kit/mvcc/write';
import { intersection } from '#kit/store/key-range';

export function* entriesIn(tree: MemTree, cf: string, range: KeyRange): Generator<KeyValue, undefined> {
  const cursor = tree.cursor(cf, range);
  for (let entry = cursor.next(); entry !== undefined; entry = cursor.next()) yield entry;
}

export function lockIn(tree: MemTree, key: Uint8Array): Lock | undefined {
  const bytes = tree.get('lock', lockKey(key));
  return bytes && decodeLock(bytes);
}

/** The newest record comes first. */
export function recordsIn(tree: MemTree, key: Uint8Array): CommittedWrite[] {
  return Array.from(entriesIn(tree, 'write', versionRange(key, {})), (entry) => ({
    ...decodeWrite(entry.value),
    commitTimestamp: decodeVersionKey(entry.key).timestamp,
  }));
}

/** The value of the newest version up to `timestamp`. */
export function valueIn(tree: MemTree, key: Uint8Array, timestamp: bigint): Uint8Array | undefined {
  const versions = recordsIn(tree, key).filter(({ kind }) => kind === WriteKind.Put || kind === WriteKind.Delete);
  const visible = versions.find(({ commitTimestamp }) => commitTimestamp <= timestamp);
  return visible?.kind === WriteKind.Put ? tree.get('default', versionKey(key, visible.startTimestamp)) : undefined;
}

/** The first user key of the region from `start` on that has a lock or a record. */
export function firstKeyIn({ tree, range }: PeekedReader, start: Uint8Array): Uint8Array | undefined {
  const rest = intersection({ start: lockKey(start) }, range);
  const entries = ['lock', 'write'].flatMap((cf) => tree.cursor(cf, rest).next() ?? []);
  return entries.map(({ key }) => decodeUserKey(key)).sort(compareBytes)[0];
}
