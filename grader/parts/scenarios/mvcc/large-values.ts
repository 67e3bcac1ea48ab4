/** Large values that cost no time. They are views of one buffer, which the tests neither copy nor hash. */
import { copyBytes } from '#kit/bytes';

/** With the keys of a padded request, so many KiB of values still stay below `MAX_BATCH_BYTES`. */
export const LARGE_KIB = 13 * 1024;

let shared: Uint8Array | undefined;

export function largeValue(length: number): Uint8Array {
  shared ??= new Uint8Array(LARGE_KIB * 1024).fill(0x76);
  return shared.subarray(0, length);
}

/** The bytes that a solution gets: a large value itself, and a copy of all others. */
export function handOut(bytes: Uint8Array): Uint8Array {
  // The length comes first, because reading `buffer` of a small array is slow.
  return bytes.length > 1_024 && bytes.buffer === shared?.buffer ? bytes : copyBytes(bytes);
}
