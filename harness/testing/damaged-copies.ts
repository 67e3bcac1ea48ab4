import { bytesOf } from '#kit/bytes';

/** What a crash, a bad disk or another program can make of a file. No reader of a cache may trust one of these. */
export function damagedCopies(original: Uint8Array): Uint8Array[] {
  const middle = original.length >> 1;
  const withMiddle = (byte: number): Uint8Array => Uint8Array.from(original).fill(byte, middle, middle + 4);
  const texts = ['', 'null', '{}', '[7]'].map(bytesOf);
  return [withMiddle(0), withMiddle('7'.charCodeAt(0)), original.subarray(0, middle), ...texts];
}
