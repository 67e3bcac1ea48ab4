/** The remainder of each byte, for the reversed polynomial of CRC-32. */
const REMAINDERS = Int32Array.from({ length: 256 }, (_, byte) => {
  let remainder = byte;
  for (let bit = 0; bit < 8; bit++) remainder = (remainder >>> 1) ^ (remainder & 1 ? 0xedb88320 : 0);
  return remainder;
});

/** The CRC-32 of `bytes`. Different seeds give different results for the same bytes. */
export function checksum(bytes: Uint8Array, seed = 0): number {
  let remainder = ~seed;
  for (let i = 0; i < bytes.length; i++) remainder = (remainder >>> 8) ^ REMAINDERS[(remainder ^ bytes[i]!) & 255]!;
  return ~remainder >>> 0;
}
