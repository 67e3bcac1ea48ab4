/**
 * The format of `kv export`: one JSON object per line.
 *
 * ```text
 * {"typekv":2,"timestamp":"468532103168032768","cluster":"3f9c2a71d04be658"}
 * {"key":"greeting","value":"hello","n":1,"crc":"…"}
 * {"cf":"default","key":{"hex":"00ff"},"value":"raw","n":2,"crc":"…"}
 * {"entries":2}
 * ```
 *
 * The first line has the format's version, and the timestamp at which the transactional data was read. The timestamp is
 * missing if the cluster has no transactions. Entries with a column family are raw (non-transactional) data. Bytes are
 * text, or an object with hexadecimal digits if they are not UTF-8. `n` counts the entries, and `crc` is `checksumOf`.
 * A file without the last line is incomplete. The first line of an export with `--prefix` has the field `prefix`, in
 * hexadecimal digits. An import does not use `cluster`, the identity of the exported cluster, and `hex`, which is true
 * after `--hex`. They keep another export from continuing the file.
 *
 * An entry with a `space` belongs to SQL or to the reserved keys.
 *
 * Version 1 has neither `n` nor `crc`, and no entries with a `space`.
 */
import { crc32 } from 'node:zlib';

import { measureJson } from '#grader/json-text';
import { UsageError } from '#grader/usage-error';
import { isIdentity } from '#cluster/cluster-identity';
import { RESERVED_KEYS_START } from '#cluster/keys/key-ranges';
import { TIMESTAMP_MS_MAX } from '#cluster/scheduler/timestamp-oracle';
import { bytesOf, compareBytes, toHex } from '#kit/bytes';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import { composeTimestamp } from '#kit/timestamp';

export const DUMP_VERSION = 2;

/** An entry has at most 8. Millions of them would fill the memory, and thousands of levels the stack. */
const LINE_ITEMS_MAX = 100;

/**
 * The key spaces of transactions, besides that of `kv txn`:
 *
 * - `schema`: the definitions of all databases and tables. It is the first entry, and its key is empty. The parts of a
 *   large schema follow it: see `sql/catalogue/schema-parts.ts`.
 * - `sql`: rows, index entries and counters, with the keys of `kit/sql/keys`.
 * - `reserved`: the keys from `RESERVED_KEYS_START` on, whole.
 */
const SPACES = ['schema', 'sql', 'reserved'] as const;

export interface DumpHeader {
  readonly typekv: number;
  readonly timestamp?: string;
  readonly cluster?: string;
  readonly prefix?: string;
  readonly hex?: true;
}

export interface DumpEntry {
  /** The column family of a raw entry. Missing for transactional data. */
  readonly cf?: string;
  readonly space?: (typeof SPACES)[number];
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

/** An entry with the fields `n` and `crc` of its line, which are not checked yet. */
export interface EntryLine {
  readonly entry: DumpEntry;
  readonly number: unknown;
  readonly crc: unknown;
}

export type DumpLine =
  | ({ readonly kind: 'header' } & DumpHeader)
  | ({ readonly kind: 'entry' } & EntryLine)
  | { readonly kind: 'end'; readonly entries: number };

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Text, or hexadecimal digits if the bytes are not UTF-8. */
export function shown(bytes: Uint8Array): string | { hex: string } {
  try {
    return decoder.decode(bytes);
  } catch {
    return { hex: toHex(bytes) };
  }
}

/** @param number counts the entries of the export from 1 */
export function entryLine(header: DumpHeader, number: number, entry: DumpEntry): string {
  const { cf, space } = entry;
  const [key, value] = [entry.key, entry.value].map((bytes) => (header.hex ? { hex: toHex(bytes) } : shown(bytes)));
  const crc = checksumOf(header, number, entry);
  return `${JSON.stringify({ cf, space, key, value, n: number, crc })}\n`;
}

/**
 * The CRC-32 of an entry and of its place, so that a line of another export does not pass either. It covers the bytes
 * and not their JSON, so it stays valid if a program saves the file in another encoding.
 */
export function checksumOf({ timestamp }: DumpHeader, number: number, { cf, space, key, value }: DumpEntry): string {
  const place = JSON.stringify([timestamp, number, cf, space, key.length]);
  return crc32(Buffer.concat([bytesOf(place), key, value]))
    .toString(16)
    .padStart(8, '0');
}

/** @throws UsageError if the text is not a line of this format */
export function parseDumpLine(text: string): DumpLine {
  const fields = objectIn(text);
  if ('typekv' in fields) return headerIn(fields);
  if (!('entries' in fields)) return { kind: 'entry', ...entryIn(fields) };
  const { entries, ...others } = fields;
  checkNone(others);
  if (typeof entries !== 'number') throw new UsageError('its field "entries" is not a number');
  return { kind: 'end', entries };
}

function headerIn({ typekv, timestamp, cluster, prefix, hex, ...others }: Partial<Record<string, unknown>>): DumpLine {
  if (typeof typekv !== 'number')
    throw new UsageError(
      `its version ${JSON.stringify(typekv)} is not a number. Write it without quotes: {"typekv":1}`,
    );
  if (typekv !== 1 && typekv !== DUMP_VERSION)
    throw new UsageError(
      `it has version ${typekv} of the format, and this version of TypeKV reads 1 and ${DUMP_VERSION}`,
    );
  checkNone(others);
  if (timestamp !== undefined && !isTimestamp(timestamp))
    throw new UsageError('its timestamp is not a text of digits for a time before the year 3000');
  if (prefix !== undefined && typeof prefix !== 'string') throw new UsageError('its prefix is not a text');
  if (cluster !== undefined && !isIdentity(cluster)) throw new UsageError('its cluster is not the identity of one');
  if (hex !== undefined && hex !== true) throw new UsageError('its field "hex" is not true');
  return { kind: 'header', typekv, timestamp, cluster, prefix, hex };
}

function entryIn({ cf, space, key, value, n, crc, ...others }: Partial<Record<string, unknown>>): EntryLine {
  checkNone(others);
  const entry = {
    cf: oneOf(DATA_COLUMN_FAMILIES, cf, 'column family'),
    space: oneOf(cf === undefined ? SPACES : [], space, 'key space'),
    key: bytesIn(key, 'key'),
    value: bytesIn(value, 'value'),
  };
  if (entry.space === 'reserved' && compareBytes(entry.key, RESERVED_KEYS_START) < 0)
    throw new UsageError('its key is not one of the reserved keys');
  return { entry, number: n, crc };
}

function oneOf<Name extends string>(names: readonly Name[], value: unknown, what: string): Name | undefined {
  const found = names.find((name) => name === value);
  if (found !== value) throw new UsageError(`there is no ${what} ${JSON.stringify(value)}`);
  return found;
}

function checkNone(fields: object): void {
  const [name] = Object.keys(fields);
  if (name !== undefined) throw new UsageError(`it has the unknown field ${JSON.stringify(name)}`);
}

function objectIn(text: string): Partial<Record<string, unknown>> {
  if (measureJson(text).items > LINE_ITEMS_MAX) throw new UsageError(`it has more than ${LINE_ITEMS_MAX} values`);
  try {
    const parsed = JSON.parse(text) as unknown;
    if (typeof parsed === 'object' && parsed !== null && !Array.isArray(parsed)) return parsed;
  } catch {
    // Invalid JSON is reported below, like any other text that is not an object.
  }
  throw new UsageError('it is not a JSON object');
}

function isTimestamp(value: unknown): value is string {
  const end = composeTimestamp({ physicalMs: TIMESTAMP_MS_MAX, logical: 0 });
  return typeof value === 'string' && /^\d{1,20}$/.test(value) && BigInt(value) < end;
}

function bytesIn(value: unknown, name: string): Uint8Array {
  if (typeof value === 'string') {
    if (/\p{Surrogate}/u.test(value)) throw new UsageError(`its ${name} has half of a surrogate pair`);
    return bytesOf(value);
  }
  const { hex } = (value ?? {}) as { hex?: unknown };
  if (typeof hex === 'string' && /^(?:[0-9a-f]{2})*$/i.test(hex)) return new Uint8Array(Buffer.from(hex, 'hex'));
  throw new UsageError(`its ${name} is neither a text nor {"hex":"…"}`);
}
