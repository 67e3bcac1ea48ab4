/** A checksum for the files of lab7a. */
import { crc32c } from '#kit/codec/crc32c';

/**
 * The CRC-32C of `bytes`: an integer from 0 to 2^32 - 1. It changes if one bit changes. It misses other damage with a
 * probability of about 2^-32. The checksum of no bytes is `seed`.
 *
 * @param seed a 32-bit integer on which the result depends, too. To continue a checksum, pass the checksum of the
 *   earlier bytes: `checksum(second, checksum(first))` is the checksum of both.
 */
export function checksum(bytes: Uint8Array, seed = 0): number {
  return crc32c(bytes, 0, bytes.length, seed);
}
