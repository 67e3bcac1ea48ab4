/**
 * The version of the data that a store writes: its records (`kit/store/layout`, `kit/mvcc/keys`), the keys of column
 * families, and the files of its engine. A release that changes them increases it, and migrates the data of every
 * earlier version.
 *
 * - Version 1 is the first.
 * - Version 2: peers can have roles (`kit/store/roles`), and logs can have entries of the type `EntryConfChangeV2`. It
 *   needs no migration: a peer without a role is a voter.
 * - Version 3: each value in LevelDB has a checksum (`value-checksum.ts`). `migration.ts` adds them to earlier data.
 */
export const DATA_FORMAT = 3;

/** The version of the data in an engine of lab7a. Version 3 does not concern it, because it has its own checksums. */
export const LAB_DATA_FORMAT = 2;

/**
 * Explains why data of another format version cannot be used; `undefined` if it can be used.
 * @param found the format version that is recorded with the data
 */
export function formatProblem(found: number): string | undefined {
  if (Number.isInteger(found) && found >= 1 && found <= DATA_FORMAT) return undefined;
  return (
    `it has data format ${found}, and this version of TypeKV knows only formats 1 to ${DATA_FORMAT}. ` +
    'Use the version of TypeKV that wrote it. Nothing was changed'
  );
}
