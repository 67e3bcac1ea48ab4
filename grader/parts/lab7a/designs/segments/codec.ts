/** Numbers and byte strings in files. */
import { copyBytes } from '#kit/bytes';

/** Collects pieces, and joins them at the end. */
export class Encoder {
  private readonly pieces: Uint8Array[] = [];
  length = 0;

  bytes(bytes: Uint8Array): this {
    this.pieces.push(bytes);
    this.length += bytes.length;
    return this;
  }

  uint32(value: number): this {
    return this.bytes(Uint8Array.of(value >>> 24, value >>> 16, value >>> 8, value));
  }

  /** Seven bits per byte, the lowest first. The high bit says that more bytes follow. */
  varint(value: number): this {
    const digits: number[] = [];
    for (; value >= 128; value = Math.floor(value / 128)) digits.push(128 + (value % 128));
    return this.bytes(Uint8Array.of(...digits, value));
  }

  finish(): Uint8Array {
    const whole = new Uint8Array(this.length);
    let offset = 0;
    for (const piece of this.pieces) {
      whole.set(piece, offset);
      offset += piece.length;
    }
    return whole;
  }
}

/** Reads what an `Encoder` wrote. The caller has verified the length or the checksum of the input. */
export class Decoder {
  offset = 0;

  constructor(private readonly input: Uint8Array) {}

  get isDone(): boolean {
    return this.offset >= this.input.length;
  }

  /** Returns a copy, so that a small key does not keep a large buffer alive. */
  bytes(length: number): Uint8Array {
    return copyBytes(this.input.subarray(this.offset, (this.offset += length)));
  }

  uint32(): number {
    return this.bytes(4).reduce((value, byte) => value * 256 + byte, 0);
  }

  varint(): number {
    for (let value = 0, unit = 1; ; unit *= 128) {
      const byte = this.input[this.offset++] ?? 0;
      value += (byte % 128) * unit;
      if (byte < 128) return value;
    }
  }
}
