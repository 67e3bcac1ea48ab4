/**
 * Repairs data that earlier releases have written. They let compactions keep several versions of a key, so a key can be
 * **split**: one table ends with its newer version, and the next table of the level begins with its older version. If
 * LevelDB moves only the first table down, `get` finds the older version first (see `LevelSnapshot`).
 *
 * An iterator merges all levels by sequence number, so it still finds the newest version. We write that version again.
 * The new write hides all older ones, because a compaction moves it into a level only by merging it with every table
 * there that has the key. Only a delete whose table has already moved down can be beyond repair, because LevelDB may
 * have dropped its tombstone.
 */
import { compareBytes, equalBytes } from '#kit/bytes';

import { type Database, UNCACHED } from '../level-database';
import type { TableRange } from './manifest';

/** The newest value of a key; `undefined` if it was deleted. */
export type Rewrite = readonly [key: Uint8Array, value: Uint8Array | undefined];

/**
 * The writes that repair a database. Call it immediately after LevelDB has opened it, before any write.
 * @param tables as the manifest listed them before that
 */
export async function findRewrites(database: Database, tables: readonly TableRange[]): Promise<Rewrite[]> {
  // In level 0, tables may overlap, and LevelDB compacts them together.
  const sorted = tables
    .filter(({ level }) => level > 0)
    .sort((a, b) => a.level - b.level || compareBytes(a.first, b.first) || compareBytes(a.last, b.last));
  const newest = async (key: Uint8Array): Promise<Rewrite> => {
    // `all` reads to the end of the iterator, so it reports a table that cannot be read: see `CheckedScan`.
    const [entry] = await database.iterator({ gte: key, lte: key }).all();
    return [key, entry?.[1]];
  };
  const split = sorted.filter(
    ({ level, first }, i) => sorted[i - 1]?.level === level && equalBytes(sorted[i - 1]!.last, first),
  );
  const rewrites = await Promise.all(split.map(({ first }) => newest(first)));
  // If the newer version has already moved down, the older one is the first key of a table above the deepest level.
  for (const { first } of sorted.filter(({ level }) => level < sorted.at(-1)!.level)) {
    const [, value] = await newest(first);
    const found = database.getSync(first, UNCACHED);
    const isCorrect = found === undefined || value === undefined ? found === value : equalBytes(found, value);
    if (!isCorrect) rewrites.push([first, value]);
  }
  return rewrites;
}
