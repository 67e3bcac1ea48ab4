/**
 * The two kinds of files. A size is the length of a value plus one, or 0 for a deletion.
 *
 *     N.seg    frames; a frame is: length of the body, checksum, body
 *              the body has, per change: length of the key, key, size, value
 *     N.hint   checksum, and per change: length of the key, key, size, offset and checksum of the value
 */
import { EMPTY_BYTES } from '#kit/bytes';
import { checksum } from '#kit/design/checksum';
import type { Files } from '#kit/design/files';
import { TypeKVError } from '#kit/errors';

import { Decoder, Encoder } from './codec';

const HEADER_BYTES = 8;

/** A put, or without a value a deletion. The key includes its column family. */
export interface Change {
  readonly key: Uint8Array;
  readonly value: Uint8Array | undefined;
}

/** The place of a change in the log. */
export interface Entry {
  readonly key: Uint8Array;
  readonly segment: number;
  readonly size: number;
  readonly offset: number;
  readonly checksum: number;
}

export const segmentName = (id: number): string => `${id}.seg`;
export const hintName = (id: number): string => `${id}.hint`;

/** Depends on the place of the frame, so that a piece of a removed segment is not valid in a new one. */
function frameChecksum(segment: number, offset: number, body: Uint8Array): number {
  return checksum(body, checksum(new Encoder().varint(segment).varint(offset).varint(body.length).finish()));
}

export function encodeFrame(segment: number, offset: number, changes: readonly Change[]): Uint8Array {
  const encoder = new Encoder();
  for (const { key, value } of changes) {
    encoder.varint(key.length).bytes(key);
    encoder.varint(value === undefined ? 0 : value.length + 1).bytes(value ?? EMPTY_BYTES);
  }
  const body = encoder.finish();
  const sum = frameChecksum(segment, offset, body);
  return new Encoder().uint32(body.length).uint32(sum).bytes(body).finish();
}

/** The entries of a valid frame that begins at `start`. */
export function entriesOf(segment: number, start: number, frame: Uint8Array): Entry[] {
  const entries: Entry[] = [];
  const decoder = new Decoder(frame);
  decoder.offset = HEADER_BYTES;
  while (!decoder.isDone) {
    const key = decoder.bytes(decoder.varint());
    const size = decoder.varint();
    const offset = start + decoder.offset;
    entries.push({ key, segment, size, offset, checksum: checksum(decoder.bytes(Math.max(0, size - 1))) });
  }
  return entries;
}

/** The entries of a segment without a hint, up to the first torn frame. */
export async function scanSegment(files: Files, segment: number, fileSize: number): Promise<Entry[]> {
  const frames: Entry[][] = [];
  for (let offset = 0; offset + HEADER_BYTES <= fileSize;) {
    const header = new Decoder(await files.read(segmentName(segment), offset, HEADER_BYTES));
    const length = HEADER_BYTES + header.uint32();
    if (offset + length > fileSize) break;
    const frame = await files.read(segmentName(segment), offset, length);
    if (header.uint32() !== frameChecksum(segment, offset, frame.subarray(HEADER_BYTES))) break;
    frames.push(entriesOf(segment, offset, frame));
    offset += length;
  }
  return frames.flat();
}

export function encodeHint(entries: readonly Entry[]): Uint8Array {
  const encoder = new Encoder();
  for (const entry of entries)
    encoder.varint(entry.key.length).bytes(entry.key).varint(entry.size).varint(entry.offset).uint32(entry.checksum);
  const body = encoder.finish();
  return new Encoder().uint32(checksum(body)).bytes(body).finish();
}

export function decodeHint(segment: number, hint: Uint8Array): Entry[] {
  const decoder = new Decoder(hint);
  if (hint.length < 4 || decoder.uint32() !== checksum(hint.subarray(4))) throw damaged(hintName(segment));
  const entries: Entry[] = [];
  while (!decoder.isDone) {
    const key = decoder.bytes(decoder.varint());
    entries.push({ key, segment, size: decoder.varint(), offset: decoder.varint(), checksum: decoder.uint32() });
  }
  return entries;
}

/** Reads and verifies the value of a put. */
export async function readValue(files: Files, entry: Entry): Promise<Uint8Array> {
  const name = segmentName(entry.segment);
  const value = await files.read(name, entry.offset, entry.size - 1);
  if (value.length !== entry.size - 1 || checksum(value) !== entry.checksum) throw damaged(name);
  return value;
}

function damaged(name: string): TypeKVError {
  return new TypeKVError('DiskError', `the file ${name} is damaged`);
}
