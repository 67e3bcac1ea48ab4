/**
 * The format of the heap: blocks without gaps, whose sizes are multiples of the size of a header.
 *
 *     a record       checksum, length of the key, length of the body; the body (key and value); padding
 *     a free block   checksum, 0, size of the block; any bytes
 *
 * A key begins with its column family, so its length is never 0.
 */
import { EMPTY_BYTES, copyBytes } from '#kit/bytes';
import { checksum } from '#kit/design/checksum';
import type { Files } from '#kit/design/files';

import { damaged, encodeWords, wordAt } from './words';

export const HEAP = 'heap';
export const HEADER_BYTES = 12;

/** What we know in memory about a record. */
export interface Slot {
  readonly key: Uint8Array;
  readonly bodyLength: number;
  readonly bodyChecksum: number;
  /** The version of the store that added the record. */
  readonly born: number;
  /** Changes when the vacuum moves the record, and only ever decreases. */
  offset: number;
  /** The body, while it is not in the heap yet. */
  unwritten?: Uint8Array;
}

export function newSlot(key: Uint8Array, body: Uint8Array, offset: number, born: number): Slot {
  return { key, bodyLength: body.length, bodyChecksum: checksum(body), born, offset };
}

export const blockSize = (bodyLength: number): number => HEADER_BYTES * (1 + Math.ceil(bodyLength / HEADER_BYTES));

function header(keyLength: number, length: number, body: Uint8Array): Uint8Array {
  return encodeWords(checksum(body, checksum(encodeWords(keyLength, length))), keyLength, length);
}

export const freeHeader = (size: number): Uint8Array => header(0, size, EMPTY_BYTES);

export function encodeRecord(keyLength: number, body: Uint8Array): Uint8Array {
  const block = new Uint8Array(blockSize(body.length));
  block.set(header(keyLength, body.length, body));
  block.set(body, HEADER_BYTES);
  return block;
}

/** Verifies all blocks. After recovery none is torn, so each mismatch is damage. A free block has no slot. */
export async function* scanHeap(files: Files, end: number) {
  for (let offset = 0; offset < end;) {
    const head = await files.read(HEAP, offset, HEADER_BYTES);
    const [keyLength, length] = [wordAt(head, 4), wordAt(head, 8)];
    const size = keyLength === 0 ? length : blockSize(length);
    if (size === 0 || offset + size > end) throw damaged(`the block at ${offset} has a wrong size`);
    const body = keyLength === 0 ? EMPTY_BYTES : await files.read(HEAP, offset + HEADER_BYTES, length);
    if (wordAt(head, 0) !== wordAt(header(keyLength, length, body), 0)) throw damaged(`the block at ${offset}`);
    const slot = keyLength === 0 ? undefined : newSlot(copyBytes(body.subarray(0, keyLength)), body, offset, 0);
    yield { offset, size, slot };
    offset += size;
  }
}

/** Returns a copy of the value. The caller makes sure that the slot is not released meanwhile. */
export async function readValue(files: Files, slot: Slot): Promise<Uint8Array> {
  for (;;) {
    const { offset } = slot;
    const body = slot.unwritten ?? (await files.read(HEAP, offset + HEADER_BYTES, slot.bodyLength));
    // If the vacuum has moved the record during the read, we may have read something else.
    if (slot.offset !== offset) continue;
    if (body.length !== slot.bodyLength || checksum(body) !== slot.bodyChecksum)
      throw damaged(`the block at ${offset}`);
    return copyBytes(body.subarray(slot.key.length));
  }
}
