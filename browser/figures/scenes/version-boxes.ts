import type { Box } from '#browser/figures/scene';
import type { StoreGroup } from '#harness/scenario/store/store-group';
import type { SimulatedDisk } from '#harness/simulation/disk/disk';
import { decodeLockKey, decodeVersionKey, versionKey } from '#kit/mvcc/keys';
import { WriteKind, decodeWrite } from '#kit/mvcc/write';

import { entriesIn } from './disk-entries';
import { textOf } from './text-of';

/** The transactional keys of each store as boxes: the newest committed value, and whether the key is locked. */
export function versionsOn({ stores }: StoreGroup): Readonly<Record<string, readonly Box[]>> {
  return Object.fromEntries(stores.map(({ actor, disk }) => [actor, [...valuesIn(disk), ...locksIn(disk)]]));
}

function valuesIn(disk: SimulatedDisk): readonly Box[] {
  const newest = new Map<string, Box>();
  for (const { key, value } of entriesIn(disk, 'write')) {
    const { userKey } = decodeVersionKey(key);
    const { kind, startTimestamp } = decodeWrite(value);
    const name = textOf(userKey);
    // The versions of a key are sorted newest first, so keep only the first put of each key.
    if (kind !== WriteKind.Put || newest.has(name)) continue;
    newest.set(name, {
      text: `${name}=${textOf(disk.tree.get('default', versionKey(userKey, startTimestamp))!)}`,
      color: 1,
    });
  }
  return [...newest.values()];
}

function locksIn(disk: SimulatedDisk): readonly Box[] {
  return entriesIn(disk, 'lock').map(({ key }) => ({ text: `${textOf(decodeLockKey(key))} locked`, color: 2 }));
}
