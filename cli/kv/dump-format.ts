/**
 * The format of `kv export`: one JSON object per line.
 *
 * ```text
 * {"typekv":1,"timestamp":"468532103168032768"}
 * {"key":"greeting","value":"hello"}
 * {"cf":"default","key":{"hex":"00ff"},"value":"raw"}
 * {"entries":2}
 * ```
 *
 * The first line has the format's version, and the timestamp at which the transactional data was read. The timestamp is
 * missing if the cluster has no transactions. Entries with a column family are raw (non-transactional) data. Bytes are
 * text, or an object with hexadecimal digits if they are not UTF-8. A file without the last line is incomplete.
 */
import { UsageError } from '#grader/usage-error';
import { bytesOf, toHex } from '#kit/bytes';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';

export const DUMP_VERSION = 1;

export interface DumpHeader {
  readonly typekv: number;
  readonly timestamp?: string;
}

export interface DumpEntry {
  /** The column family of a raw entry. Missing for transactional data. */
  readonly cf?: string;
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

export type DumpLine =
  | ({ readonly kind: 'header' } & DumpHeader)
  | ({ readonly kind: 'entry' } & DumpEntry)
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

export function entryLine({ cf, key, value }: DumpEntry): string {
  return `${JSON.stringify({ ...(cf !== undefined && { cf }), key: shown(key), value: shown(value) })}\n`;
}

/** @throws UsageError if the text is not a line of this format */
export function parseDumpLine(text: string): DumpLine {
  const { typekv, timestamp, entries, cf, key, value } = objectIn(text);
  if (typekv === DUMP_VERSION && (timestamp === undefined || isDigits(timestamp)))
    return { kind: 'header', typekv, ...(timestamp !== undefined && { timestamp }) };
  if (typekv !== undefined)
    throw new UsageError(
      `it has version ${JSON.stringify(typekv)} of the format, and this version of TypeKV reads ${DUMP_VERSION}`,
    );
  if (typeof entries === 'number') return { kind: 'end', entries };
  if (cf !== undefined && !DATA_COLUMN_FAMILIES.some((family) => family === cf))
    throw new UsageError(`there is no column family ${JSON.stringify(cf)}`);
  return {
    kind: 'entry',
    key: bytesIn(key, 'key'),
    value: bytesIn(value, 'value'),
    ...(cf !== undefined && { cf: cf as string }),
  };
}

function objectIn(text: string): Partial<Record<string, unknown>> {
  try {
    const parsed = JSON.parse(text) as unknown;
    if (typeof parsed === 'object' && parsed !== null) return parsed;
  } catch {
    // Invalid JSON is reported below, like any other text that is not an object.
  }
  throw new UsageError('it is not a JSON object');
}

function isDigits(value: unknown): value is string {
  return typeof value === 'string' && /^\d{1,20}$/.test(value);
}

function bytesIn(value: unknown, name: string): Uint8Array {
  if (typeof value === 'string') return bytesOf(value);
  const { hex } = (value ?? {}) as { hex?: unknown };
  if (typeof hex === 'string' && /^(?:[0-9a-f]{2})*$/i.test(hex)) return new Uint8Array(Buffer.from(hex, 'hex'));
  throw new UsageError(`its ${name} is neither a text nor {"hex":"…"}`);
}

/**
 * Splits a stream of bytes into lines, without their newlines. Only a line feed ends a line.
 * @param ended called with whether the last line ends with a newline
 */
export async function* linesOf(
  source: AsyncIterable<Uint8Array>,
  ended: (isComplete: boolean) => void = () => undefined,
): AsyncGenerator<string> {
  const pieces: Uint8Array[] = [];
  const line = (end: Uint8Array): string => Buffer.concat([...pieces.splice(0), end]).toString('utf8');
  for await (const chunk of source) {
    let start = 0;
    for (let at = chunk.indexOf(0x0a); at >= 0; at = chunk.indexOf(0x0a, start)) {
      yield line(chunk.subarray(start, at));
      start = at + 1;
    }
    if (start < chunk.length) pieces.push(chunk.subarray(start));
  }
  ended(pieces.length === 0);
  if (pieces.length > 0) yield line(new Uint8Array(0));
}
