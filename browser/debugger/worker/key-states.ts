import { entriesIn } from '#browser/debugger/worker/disk-entries';
import type { KeyState } from '#cli/debug/messages';
import { printBytes } from '#kit/bytes';
import type { MemTree } from '#kit/engines/mem-tree';
import { describeLock, describeWrite } from '#kit/mvcc/describe-mvcc';
import { decodeLockKey, decodeVersionKey, versionKey } from '#kit/mvcc/keys';
import { decodeLock } from '#kit/mvcc/lock';
import { printTimestamp } from '#kit/timestamp';
import { WriteKind, decodeWrite } from '#kit/mvcc/write';
import { printEnds } from '#kit/print-ends';

/** The locks and versions of the keys of transactions. Records that cannot be decoded belong to no transaction. */
export function keyStates(tree: MemTree): readonly KeyState[] {
  const locks = new Map<string, string>();
  const versions = new Map<string, KeyState['versions'][number][]>();
  for (const { key, value } of entriesIn({ tree }, 'lock'))
    ifDecoded(() => locks.set(printEnds(decodeLockKey(key)), describeLock(decodeLock(value))));
  for (const { key, value } of entriesIn({ tree }, 'write')) {
    ifDecoded(() => {
      const { userKey, timestamp } = decodeVersionKey(key);
      const name = printEnds(userKey);
      versions.set(name, [
        ...(versions.get(name) ?? []),
        { timestamp: printTimestamp(timestamp), text: describeVersion(tree, userKey, value) },
      ]);
    });
  }
  const names = [...new Set([...locks.keys(), ...versions.keys()])].sort();
  return names.map((key) => {
    const lock = locks.get(key);
    return { key, ...(lock !== undefined && { lock }), versions: versions.get(key) ?? [] };
  });
}

/** Describes a version of a key: `"7", put by transaction 5`. */
function describeVersion(tree: MemTree, userKey: Uint8Array, record: Uint8Array): string {
  const write = decodeWrite(record);
  const value =
    write.kind === WriteKind.Put ? tree.get('default', versionKey(userKey, write.startTimestamp)) : undefined;
  return `${value === undefined ? '' : `${printBytes(value)}, `}${describeWrite(write)}`;
}

function ifDecoded(read: () => void): void {
  try {
    read();
  } catch {
    // Skip a record that cannot be decoded. A raw request or a faulty solution wrote it, and the disk panel shows it.
  }
}
