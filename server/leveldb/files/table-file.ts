import { uncompress } from 'snappyjs';

import { matchesMasked } from '#kit/codec/crc32c';

import { Damage, FieldReader, uint32LittleEndian } from './file-reader';

/**
 * A table of LevelDB is a sequence of blocks, then a footer. Each block is followed by its compression (1 byte) and its
 * masked checksum (4 bytes). First come the blocks with entries, then the filter, the list of filters, and the index,
 * which lists the blocks with entries. The footer has the places of the list of filters and of the index.
 */
const TRAILER_BYTES = 5;
const FOOTER_BYTES = 48;
const MAGIC = [0x8b80fb57, 0xdb477524];

interface Place {
  readonly offset: number;
  readonly length: number;
}

/** Checks every byte that LevelDB would use. @throws Damage */
export function checkTable(bytes: Uint8Array): void {
  const footer = bytes.length - FOOTER_BYTES;
  if (footer < 0 || MAGIC.some((part, i) => uint32LittleEndian(bytes, bytes.length - 8 + 4 * i) !== part))
    throw new Damage('it does not end like a table');
  const places = new FieldReader(bytes, footer, bytes.length - 8);
  const filters = placeAt(places);
  const index = placeAt(places);
  const listed = [...placesIn(block(bytes, index)), ...placesIn(block(bytes, filters)), filters, index];
  // Check that the blocks cover the file without gaps, so that an unlisted block is noticed, too.
  let end = 0;
  for (const place of listed) {
    if (place.offset !== end) throw new Damage(`at byte ${end}, a block is missing in the index`);
    checkBlock(bytes, place);
    end += place.length + TRAILER_BYTES;
  }
  if (end !== footer) throw new Damage(`at byte ${end}, a block is missing in the index`);
}

function placeAt(fields: FieldReader): Place {
  return { offset: fields.varint(), length: fields.varint() };
}

function checkBlock(bytes: Uint8Array, { offset, length }: Place): void {
  // The checksum also covers the byte with the compression type.
  const end = offset + length + 1;
  if (end + 4 > bytes.length) throw new Damage(`at byte ${offset}, a block is cut off`);
  if (!matchesMasked(uint32LittleEndian(bytes, end), bytes, offset, end))
    throw new Damage(`at byte ${offset}, the checksum of a block does not match`);
}

/** The content of a block. */
function block(bytes: Uint8Array, place: Place): Uint8Array {
  checkBlock(bytes, place);
  const end = place.offset + place.length;
  const stored = bytes.subarray(place.offset, end);
  return bytes[end] === 0 ? stored : uncompress(stored);
}

/**
 * Parses the block handles (offset and length) that are the values of a block's entries. An entry consists of the
 * length of the prefix that its key shares with the previous key, the length of the rest of the key, the length of the
 * value, the rest of the key, and the value. After the entries comes a list of offsets (4 bytes each) with its length.
 */
function placesIn(content: Uint8Array): Place[] {
  const offsets = uint32LittleEndian(content, content.length - 4);
  const entries = new FieldReader(content, 0, content.length - 4 * (offsets + 1));
  const places: Place[] = [];
  while (!entries.isAtEnd) {
    entries.varint();
    const keyLength = entries.varint();
    const valueLength = entries.varint();
    entries.take(keyLength);
    places.push(placeAt(new FieldReader(entries.take(valueLength))));
  }
  return places;
}
