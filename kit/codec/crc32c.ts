/** CRC-32C (Castagnoli), the checksum in all files of LevelDB. */

const POLYNOMIAL = 0x82f63b78;

/**
 * `TABLE[0x100 * n + byte]` is the checksum of `byte` followed by `n` zero bytes, so that eight bytes need eight
 * look-ups and no loop.
 */
const TABLE = makeTable();

/** Up to this length, making a `DataView` takes longer than it saves. */
const SHORT_BYTES = 64;

function makeTable(): Int32Array {
  const table = new Int32Array(0x800);
  for (let i = 0; i < table.length; i++) {
    let crc = i < 0x100 ? i : table[i - 0x100]!;
    for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ POLYNOMIAL : crc >>> 1;
    table[i] = crc;
  }
  return table;
}

/** The checksum of `bytes` from `start` to `end`, exclusive. It continues the checksum `before`. */
export function crc32c(bytes: Uint8Array, start = 0, end = bytes.length, before = 0): number {
  let crc = ~before;
  let i = start;
  if (end - start > SHORT_BYTES) {
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    for (; i + 8 <= end; i += 8) {
      const low = crc ^ view.getInt32(i, true);
      const high = view.getInt32(i + 4, true);
      crc =
        TABLE[0x700 + (low & 0xff)]! ^
        TABLE[0x600 + ((low >>> 8) & 0xff)]! ^
        TABLE[0x500 + ((low >>> 16) & 0xff)]! ^
        TABLE[0x400 + (low >>> 24)]! ^
        TABLE[0x300 + (high & 0xff)]! ^
        TABLE[0x200 + ((high >>> 8) & 0xff)]! ^
        TABLE[0x100 + ((high >>> 16) & 0xff)]! ^
        TABLE[high >>> 24]!;
    }
  }
  for (; i < end; i++) crc = (crc >>> 8) ^ TABLE[(crc ^ bytes[i]!) & 0xff]!;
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
