/** CRC-32C (Castagnoli), the checksum in all files of LevelDB. */

const POLYNOMIAL = 0x82f63b78;

/**
 * `TABLES[n][byte]` is the checksum of `byte` followed by `n` zero bytes, so that eight bytes need eight look-ups and
 * no loop.
 */
const TABLES = makeTables();

function makeTables(): readonly Int32Array[] {
  const first = Int32Array.from({ length: 256 }, (_, byte) => {
    let crc = byte;
    for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ POLYNOMIAL : crc >>> 1;
    return crc;
  });
  const tables = [first];
  for (let n = 1; n < 8; n++) tables.push(tables[n - 1]!.map((crc) => (crc >>> 8) ^ first[crc & 0xff]!));
  return tables;
}

/** The checksum of `bytes` from `start` to `end`, exclusive. It continues the checksum `before`. */
export function crc32c(bytes: Uint8Array, start = 0, end = bytes.length, before = 0): number {
  const [t0, t1, t2, t3, t4, t5, t6, t7] = TABLES as [Int32Array, Int32Array, Int32Array, Int32Array, ...Int32Array[]];
  let crc = ~before;
  let i = start;
  for (; i + 8 <= end; i += 8) {
    const word = crc ^ (bytes[i]! | (bytes[i + 1]! << 8) | (bytes[i + 2]! << 16) | (bytes[i + 3]! << 24));
    crc =
      t7![word & 0xff]! ^
      t6![(word >>> 8) & 0xff]! ^
      t5![(word >>> 16) & 0xff]! ^
      t4![word >>> 24]! ^
      t3[bytes[i + 4]!]! ^
      t2[bytes[i + 5]!]! ^
      t1[bytes[i + 6]!]! ^
      t0[bytes[i + 7]!]!;
  }
  for (; i < end; i++) crc = (crc >>> 8) ^ t0[(crc ^ bytes[i]!) & 0xff]!;
  return ~crc >>> 0;
}

/**
 * LevelDB stores checksums rotated and with this constant added, because some of its data contain checksums themselves.
 */
const MASK_DELTA = 0xa282ead8;

/** Whether the masked checksum that LevelDB stored as `stored` is that of `bytes` from `start` to `end`. */
export function matchesMasked(stored: number, bytes: Uint8Array, start: number, end: number): boolean {
  const crc = crc32c(bytes, start, end);
  return (((crc >>> 15) | (crc << 17)) + MASK_DELTA) >>> 0 === stored;
}
