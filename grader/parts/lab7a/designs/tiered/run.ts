/**
 * A run is an immutable file of sorted entries. Its index is in memory, so a get reads just the value.
 *
 *     file:        values, index entries, footer
 *     index entry: length of the key (4 bytes), length of the value or TOMBSTONE (4), checksum of the value (4), key
 *     footer:      length of the index (4), checksum of the index and its length (4)
 */
import { copyBytes } from '#kit/bytes';
import { checksum } from '#kit/design/checksum';
import type { Files } from '#kit/design/files';
import { OrderedMap } from '#kit/design/ordered-map';
import { TypeKVError } from '#kit/errors';

import { type Change, TOMBSTONE, fieldsOf } from './log';

export const INDEX_ENTRY_BYTES = 12;
const FOOTER_BYTES = 8;

/** A run replaces the logs with the numbers from `first` to `last`. */
export interface Span {
  readonly first: number;
  readonly last: number;
}

export interface Location {
  readonly run: Run;
  readonly offset: number;
  readonly length: number;
  readonly checksum: number;
}

export function runName({ first, last }: Span): string {
  return `run-${first}-${last}`;
}

export class Run {
  readonly name: string;
  /** `null` is a tombstone. */
  index = OrderedMap.empty<Location | null>();

  private constructor(
    private readonly files: Files,
    readonly span: Span,
    readonly size: number,
  ) {
    this.name = runName(span);
  }

  static async load(files: Files, span: Span, size: number): Promise<Run> {
    const run = new Run(files, span, size);
    if (size < FOOTER_BYTES) throw run.#damage('the footer');
    const footer = fieldsOf(await run.read(size - FOOTER_BYTES, FOOTER_BYTES));
    const length = footer.getUint32(0);
    if (length > size - FOOTER_BYTES) throw run.#damage('the footer');
    const checked = await run.read(size - FOOTER_BYTES - length, length + 4);
    if (checksum(checked) !== footer.getUint32(4)) throw run.#damage('the index');
    run.#decodeIndex(checked.subarray(0, length));
    return run;
  }

  /** Writes sorted entries to a temporary file, and renames it. The run is durable when this call completes. */
  static async write(files: Files, span: Span, entries: AsyncIterable<Change>, bufferBytes: number): Promise<Run> {
    const temporary = `${runName(span)}.tmp`;
    await files.create(temporary);
    const index: Uint8Array[] = [];
    let buffer: Uint8Array[] = [];
    let written = 0;
    let size = 0;
    for await (const [key, value] of entries) {
      index.push(encodeIndexEntry(key, value));
      if (value === null) continue;
      buffer.push(value);
      size += value.length;
      if (size - written < bufferBytes) continue;
      await files.write(temporary, written, join(buffer));
      buffer = [];
      written = size;
    }
    const indexBytes = join(index);
    const footer = new Uint8Array(FOOTER_BYTES);
    fieldsOf(footer).setUint32(0, indexBytes.length);
    fieldsOf(footer).setUint32(4, checksum(footer.subarray(0, 4), checksum(indexBytes)));
    await files.write(temporary, written, join([...buffer, indexBytes, footer]));
    await files.sync(temporary);
    await files.rename(temporary, runName(span));
    await files.syncDirectory();

    const run = new Run(files, span, size + indexBytes.length + FOOTER_BYTES);
    run.#decodeIndex(indexBytes);
    return run;
  }

  read(offset: number, length: number): Promise<Uint8Array> {
    return this.files.read(this.name, offset, length);
  }

  /** Returns `value` if it is what was written to `location`. */
  verify(location: Location, value: Uint8Array): Uint8Array {
    if (checksum(value) !== location.checksum) throw this.#damage(`the value at ${location.offset}`);
    return value;
  }

  #decodeIndex(bytes: Uint8Array): void {
    const fields = fieldsOf(bytes);
    for (let at = 0, offset = 0; at < bytes.length;) {
      const keyEnd = at + INDEX_ENTRY_BYTES + fields.getUint32(at);
      const length = fields.getUint32(at + 4);
      const location = length === TOMBSTONE ? null : { run: this, offset, length, checksum: fields.getUint32(at + 8) };
      this.index = this.index.set(copyBytes(bytes.subarray(at + INDEX_ENTRY_BYTES, keyEnd)), location);
      offset += location?.length ?? 0;
      at = keyEnd;
    }
  }

  #damage(part: string): TypeKVError {
    return new TypeKVError('DiskError', `${part} in ${this.name} is damaged`);
  }
}

/** Reads the values of runs in ascending order, with one read-ahead buffer per run. */
export class SequentialReader {
  readonly #buffers = new Map<Run, { readonly offset: number; readonly bytes: Uint8Array }>();

  constructor(private readonly bufferBytes: number) {}

  async read(location: Location): Promise<Uint8Array> {
    const { run, offset, length } = location;
    let buffer = this.#buffers.get(run);
    if (buffer === undefined || offset + length > buffer.offset + buffer.bytes.length) {
      buffer = { offset, bytes: await run.read(offset, Math.max(length, this.bufferBytes)) };
      this.#buffers.set(run, buffer);
    }
    const start = offset - buffer.offset;
    return run.verify(location, copyBytes(buffer.bytes.subarray(start, start + length)));
  }
}

function encodeIndexEntry(key: Uint8Array, value: Uint8Array | null): Uint8Array {
  const entry = new Uint8Array(INDEX_ENTRY_BYTES + key.length);
  const fields = fieldsOf(entry);
  fields.setUint32(0, key.length);
  fields.setUint32(4, value?.length ?? TOMBSTONE);
  fields.setUint32(8, value === null ? 0 : checksum(value));
  entry.set(key, INDEX_ENTRY_BYTES);
  return entry;
}

/** Like `concatBytes`, for more pieces than a call can have arguments. */
function join(pieces: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(pieces.reduce((sum, piece) => sum + piece.length, 0));
  let at = 0;
  for (const piece of pieces) {
    whole.set(piece, at);
    at += piece.length;
  }
  return whole;
}
