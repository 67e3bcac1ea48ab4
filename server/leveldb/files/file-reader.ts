/** A file of LevelDB cannot be read as it was written. The message says what and where. */
export class Damage extends Error {
  override readonly name = 'Damage';
}

/**
 * Reads the numbers and byte strings in which LevelDB encodes its own data. Every method throws `Damage` at the end of
 * the bytes.
 */
export class FieldReader {
  constructor(
    private readonly bytes: Uint8Array,
    public position = 0,
    private readonly end = bytes.length,
  ) {}

  get isAtEnd(): boolean {
    return this.position >= this.end;
  }

  /** Reads a varint: 7 bits per byte, lowest first; the top bit says that more bytes follow. Exact up to 2^53. */
  varint(): number {
    let value = 0;
    for (let unit = 1; ; unit *= 128) {
      const byte = this.byte();
      value += (byte & 0x7f) * unit;
      if (byte < 0x80) return value;
    }
  }

  /** Reads a byte string that is prefixed with its length. */
  lengthPrefixed(): Uint8Array {
    return this.take(this.varint());
  }

  take(length: number): Uint8Array {
    const start = this.position;
    if (start + length > this.end) throw new Damage('it ends in the middle of a field');
    this.position += length;
    return this.bytes.subarray(start, this.position);
  }

  private byte(): number {
    if (this.isAtEnd) throw new Damage('it ends in the middle of a number');
    return this.bytes[this.position++]!;
  }
}

/** Little-endian, as everywhere in LevelDB's files. */
export function uint32LittleEndian(bytes: Uint8Array, at: number): number {
  return (bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24)) >>> 0;
}
