/**
 * Each value in LevelDB is followed by a checksum: the CRC-32 of the whole key and the value, in little-endian order.
 * Its initial value is the length of the key, so the same bytes with another boundary between the two do not match.
 */
import { crc32 } from 'node:zlib';

const CHECKSUM_BYTES = 4;

/** The CRC-32 of any bytes that are followed by their own CRC-32. So a check need not cut the checksum off first. */
const CRC32_RESIDUE = 0x2144df1c;

/** Values that fit into this buffer are written without an allocation. */
const shared = Buffer.allocUnsafeSlow(64 * 1024);

/** The bytes to store for a value. They are valid only until the next call; a batch of LevelDB copies them at once. */
export function withChecksum(key: Uint8Array, value: Uint8Array): Uint8Array {
  const length = value.length + CHECKSUM_BYTES;
  const buffer = length <= shared.length ? shared : Buffer.allocUnsafeSlow(length);
  const keyChecksum = crc32(key, key.length);
  buffer.set(value);
  // For an empty array without memory, zlib returns 0 instead of the checksum so far.
  buffer.writeUInt32LE(value.length === 0 ? keyChecksum : crc32(value, keyChecksum), value.length);
  return new Uint8Array(buffer.buffer, buffer.byteOffset, length);
}

export function hasValidChecksum(key: Uint8Array, stored: Uint8Array): boolean {
  return stored.length >= CHECKSUM_BYTES && crc32(stored, crc32(key, key.length)) === CRC32_RESIDUE;
}

/** The value as a plain `Uint8Array`. It needs no copy, because each value from LevelDB has a buffer of its own. */
export function withoutChecksum({ buffer, byteOffset, length }: Uint8Array): Uint8Array {
  return new Uint8Array(buffer, byteOffset, length - CHECKSUM_BYTES);
}
