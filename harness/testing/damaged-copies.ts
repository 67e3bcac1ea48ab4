/** What a crash, a bad disk or another program can make of a file. No reader of a cache may trust one of these. */
export function damagedCopies(original: Buffer): Buffer[] {
  const middle = original.length >> 1;
  const withMiddle = (byte: number): Buffer => Buffer.from(original).fill(byte, middle, middle + 4);
  const texts = ['', 'null', '{}', '[7]'].map((text) => Buffer.from(text));
  return [withMiddle(0), withMiddle('7'.charCodeAt(0)), original.subarray(0, middle), ...texts];
}
