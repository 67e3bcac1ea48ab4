/**
 * A table (SSTable) is an immutable file of sorted entries. Each block is one frame:
 *
 *     data, data, …, partition,   data, data, …, partition,   …,   top index
 *
 * A partition has the Bloom filter and the handles of the data blocks before it. The top index has
 * the handles of the partitions. Only the top index stays in memory, and a writer needs only one
 * partition at a time.
 */
import { compareBytes } from '#kit/bytes';

import { Decoder, Encoder } from './encoding';

/** What the manifest records about a table. */
export interface TableInfo {
  readonly name: string;
  readonly size: number;
  /** The top index reaches from here to the end of the file. */
  readonly indexOffset: number;
  /** The number of entries, with the tombstones. */
  readonly entries: number;
  readonly tombstones: number;
}

/** Where a block is, and the greatest key that it covers. */
export interface BlockHandle {
  readonly lastKey: Uint8Array;
  readonly offset: number;
  readonly size: number;
}

/** A partition, or the top index. The filter of the top index is empty. */
export interface IndexBlock {
  readonly filter: Uint8Array;
  readonly handles: readonly BlockHandle[];
}

/** The payload of an index block. */
export function encodeIndexBlock({ filter, handles }: IndexBlock): Uint8Array {
  const encoder = new Encoder();
  encoder.sized(filter);
  for (const { lastKey, offset, size } of handles) {
    encoder.sized(lastKey);
    encoder.number(offset);
    encoder.number(size);
  }
  return encoder.bytes;
}

/** The inverse of `encodeIndexBlock`. */
export function decodeIndexBlock(payload: Uint8Array): IndexBlock {
  const decoder = new Decoder(payload);
  const filter = decoder.sized();
  const handles: BlockHandle[] = [];
  while (!decoder.isDone) {
    handles.push({ lastKey: decoder.sized(), offset: decoder.number(), size: decoder.number() });
  }
  return { filter, handles };
}

/**
 * The position of the only block that can contain `key`; `handles.length` if the key is after all
 * blocks.
 */
export function findBlock(handles: readonly BlockHandle[], key: Uint8Array): number {
  let [low, high] = [0, handles.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (compareBytes(handles[middle]!.lastKey, key) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}
