import { Damage, FieldReader } from './file-reader';

/** The files that make up a database, as its manifest lists them. */
export interface Manifest {
  /** Logs with a smaller number are obsolete. 0 for a database that was created and never opened. */
  readonly logNumber: number;
  /** The number of the last write that the manifest knows. Writes are counted from 1 on. */
  readonly lastSequence: number;
  /** The size in bytes of each table, by its number. */
  readonly tables: ReadonlyMap<number, number>;
  /** The same for the tables that compactions have replaced. Most of their files are deleted. */
  readonly replacedTables: ReadonlyMap<number, number>;
  /** The level and the keys of each table, by its number. */
  readonly ranges: ReadonlyMap<number, TableRange>;
}

export interface TableRange {
  readonly level: number;
  /** The first and the last key of the table. */
  readonly first: Uint8Array;
  readonly last: Uint8Array;
}

interface ManifestState {
  logNumber: number;
  lastSequence: number;
  readonly tables: Map<number, number>;
  readonly replacedTables: Map<number, number>;
  readonly ranges: Map<number, TableRange>;
}

/** In tables and in the manifest, each key is followed by a sequence number and a type. */
const KEY_SUFFIX_BYTES = 8;

/** The field tags of a manifest record. LevelDB no longer uses tag 8. */
enum Tag {
  Comparator = 1,
  LogNumber = 2,
  NextFileNumber = 3,
  LastSequence = 4,
  CompactPointer = 5,
  DeletedTable = 6,
  NewTable = 7,
  PreviousLogNumber = 9,
}

/**
 * @param records the edits of the manifest, each a list of changes to the previous state
 * @throws Damage
 */
export function readManifest(records: readonly Uint8Array[]): Manifest {
  const manifest: ManifestState = {
    logNumber: 0,
    lastSequence: 0,
    tables: new Map(),
    replacedTables: new Map(),
    ranges: new Map(),
  };
  for (const record of records) {
    const fields = new FieldReader(record);
    while (!fields.isAtEnd) applyField(fields, manifest);
  }
  return manifest;
}

function applyField(fields: FieldReader, manifest: ManifestState): void {
  const tag: Tag = fields.varint();
  switch (tag) {
    case Tag.Comparator:
      fields.lengthPrefixed();
      return;
    case Tag.LogNumber:
      manifest.logNumber = fields.varint();
      return;
    case Tag.LastSequence:
      manifest.lastSequence = fields.varint();
      return;
    case Tag.NextFileNumber:
    case Tag.PreviousLogNumber:
      fields.varint();
      return;
    case Tag.CompactPointer:
      fields.varint();
      fields.lengthPrefixed();
      return;
    case Tag.DeletedTable: {
      fields.varint();
      const number = fields.varint();
      const length = manifest.tables.get(number);
      if (length !== undefined) manifest.replacedTables.set(number, length);
      manifest.tables.delete(number);
      manifest.ranges.delete(number);
      return;
    }
    case Tag.NewTable: {
      const level = fields.varint();
      const number = fields.varint();
      manifest.tables.set(number, fields.varint());
      // A table that moves to another level is deleted and added again.
      manifest.replacedTables.delete(number);
      const key = (): Uint8Array => fields.lengthPrefixed().subarray(0, -KEY_SUFFIX_BYTES);
      manifest.ranges.set(number, { level, first: key(), last: key() });
      return;
    }
    default:
      throw new Damage(`it has a field with the unknown tag ${Number(tag)}`);
  }
}
