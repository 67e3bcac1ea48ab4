import { UsageError } from '#grader/usage-error';
import { concatBytes, textOf } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';
import { SCHEMA_KEY, encodeSchema } from '#sql/catalogue/schema';
import {
  type SchemaHead,
  type SchemaPart,
  decodePart,
  decodeWholeOrHead,
  isHead,
  joinSchema,
  partKey,
} from '#sql/catalogue/schema-parts';
import { SCHEMA_BYTES_MAX } from '#sql/catalogue/schema-storage';

import { checkDepth, checkSchema, parsedSchema } from './check-schema';

/** Joins the entries of an export's schema: one value, or a head and its parts. */
export class ExportedSchema {
  /** The whole schema as one value, once all its entries are read. */
  value: Uint8Array | undefined;
  private head: SchemaHead | undefined;
  /** The names of the parts that are still to come, by the text of their keys. */
  private readonly missing = new Map<string, string>();
  private readonly parts = new Map<string, SchemaPart>();
  private bytes = 0;

  /** @param first the value of the first entry @throws UsageError if it is neither a schema nor a head */
  constructor(first: Uint8Array) {
    checkDepth(first);
    const stored = parsedSchema(() => decodeWholeOrHead(first));
    if (!isHead(stored)) {
      this.complete(first);
      return;
    }
    this.head = stored;
    for (const name of parsedSchema(() => Object.keys(stored.parts))) this.missing.set(textOf(partKey(name)), name);
    this.joinIfComplete(stored);
  }

  /** A part that the head does not name was left by a recovery, and has no meaning. @throws UsageError */
  addPart({ key, value }: KeyValue): void {
    if (key.length === 0) throw new UsageError('the schema of SQL must be the first entry');
    const id = textOf(concatBytes(SCHEMA_KEY, key));
    const name = this.missing.get(id);
    if (name === undefined) return;
    this.bytes += value.length;
    if (this.bytes > SCHEMA_BYTES_MAX) throw new UsageError('its schema of SQL has more than 16 MiB');
    checkDepth(value);
    this.parts.set(
      name,
      parsedSchema(() => decodePart(value)),
    );
    this.missing.delete(id);
    this.joinIfComplete(this.head!);
  }

  /** Call it after the last entry of the schema. @throws UsageError if a part is missing */
  checkComplete(): void {
    const [name] = this.missing.values();
    if (name !== undefined) throw new UsageError(`the schema of SQL before it lacks its part ${JSON.stringify(name)}`);
  }

  private joinIfComplete(head: SchemaHead): void {
    if (this.missing.size > 0) return;
    const ordered = new Map(Object.keys(head.parts).map((name) => [name, this.parts.get(name)!]));
    this.complete(parsedSchema(() => encodeSchema(joinSchema(head, ordered))));
  }

  private complete(value: Uint8Array): void {
    checkSchema(value);
    this.value = value;
  }
}
