import { Damage, FieldReader } from './file-reader';

/** The files that make up a database, as its manifest lists them. */
export interface Manifest {
  /** Logs with a smaller number are obsolete. 0 for a database that was created and never opened. */
  readonly logNumber: number;
  /** The number of the last write that the manifest knows. Writes are counted from 1 on. */
  readonly lastSequence: number;
  /** The size in bytes of each table, by its number. */
  readonly tables: ReadonlyMap<number, number>;
}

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
  const manifest = { logNumber: 0, lastSequence: 0, tables: new Map<number, number>() };
  for (const record of records) {
    const fields = new FieldReader(record);
    while (!fields.isAtEnd) applyField(fields, manifest);
  }
  return manifest;
}

function applyField(
  fields: FieldReader,
  manifest: { logNumber: number; lastSequence: number; tables: Map<number, number> },
): void {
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
    case Tag.DeletedTable:
      fields.varint();
      manifest.tables.delete(fields.varint());
      return;
    case Tag.NewTable: {
      fields.varint();
      const number = fields.varint();
      manifest.tables.set(number, fields.varint());
      fields.lengthPrefixed();
      fields.lengthPrefixed();
      return;
    }
    default:
      throw new Damage(`it has a field with the unknown tag ${Number(tag)}`);
  }
}
