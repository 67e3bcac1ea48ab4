const FIRST_BYTES = 256;
const NO_BYTES = Buffer.alloc(0);

/** Builds the payload of a packet, or several packets, in one growing buffer. Integers are little-endian. */
export class Payload {
  /** The number of bytes so far. Lowering it drops the last ones. */
  size = 0;
  private buffer = NO_BYTES;

  integer(value: number, bytes: 1 | 2 | 3 | 4): this {
    const at = this.reserve(bytes);
    return this.setInteger(at, value, bytes);
  }

  /** Overwrites bytes that were added before. */
  setInteger(at: number, value: number, bytes: 1 | 2 | 3 | 4): this {
    for (let i = 0; i < bytes; i++) this.buffer[at + i] = value >>> (8 * i);
    return this;
  }

  /** Sets a bit of the bitmap that begins at `at`. */
  setBit(at: number, bit: number): void {
    this.buffer[at + (bit >> 3)]! |= 1 << (bit & 7);
  }

  /** Appends the lowest bytes of an integer in two's complement. */
  bigInteger(value: bigint, bytes: 1 | 2 | 4 | 8): this {
    if (bytes < 8) return this.integer(Number(BigInt.asUintN(32, value)), bytes as 1 | 2 | 4);
    const at = this.reserve(8);
    this.buffer.writeBigUInt64LE(BigInt.asUintN(64, value), at);
    return this;
  }

  float(value: number, bytes: 4 | 8): this {
    const at = this.reserve(bytes);
    if (bytes === 4) this.buffer.writeFloatLE(value, at);
    else this.buffer.writeDoubleLE(value, at);
    return this;
  }

  bytes(value: Uint8Array): this {
    const at = this.reserve(value.length);
    this.buffer.set(value, at);
    return this;
  }

  zeros(count: number): this {
    for (let at = this.reserve(count); at < this.size; at++) this.buffer[at] = 0;
    return this;
  }

  /** Appends a text with a terminating zero byte. */
  terminated(text: string): this {
    return this.bytes(Buffer.from(`${text}\0`));
  }

  /** Appends a length-encoded integer, which takes 1 to 9 bytes. */
  length(value: number | bigint): this {
    if (value < 251) return this.integer(Number(value), 1);
    if (value < 2 ** 16) return this.integer(0xfc, 1).integer(Number(value), 2);
    if (value < 2 ** 24) return this.integer(0xfd, 1).integer(Number(value), 3);
    return this.integer(0xfe, 1).bigInteger(BigInt(value), 8);
  }

  /** Appends bytes, or a text in UTF-8, prefixed with their length. */
  text(value: string | Uint8Array): this {
    if (typeof value !== 'string') return this.length(value.length).bytes(value);
    const bytes = Buffer.byteLength(value);
    const at = this.length(bytes).reserve(bytes);
    this.buffer.write(value, at, bytes);
    return this;
  }

  /** A view of the bytes so far. */
  toBuffer(): Buffer {
    const { buffer, size } = this;
    return buffer.subarray(0, size);
  }

  /** Adds `count` bytes with any content, and returns their offset. It may replace `buffer`. */
  private reserve(count: number): number {
    const { size: at, buffer } = this;
    this.size += count;
    if (this.size <= buffer.length) return at;
    this.buffer = Buffer.allocUnsafe(Math.max(FIRST_BYTES, 2 * buffer.length, this.size));
    if (at > 0) buffer.copy(this.buffer, 0, 0, at);
    return at;
  }
}

export class MalformedPacket extends Error {
  override readonly name = 'MalformedPacket';
}

/** Reads a payload from its start to its end. */
export class PayloadReader {
  constructor(
    readonly payload: Buffer,
    private at = 0,
  ) {}

  get isAtEnd(): boolean {
    return this.at >= this.payload.length;
  }

  /** @throws MalformedPacket if the payload is too short */
  take(count: number): Buffer {
    return this.payload.subarray(this.skip(count), this.at);
  }

  /** @returns the offset of the skipped bytes */
  private skip(count: number): number {
    if (count > this.payload.length - this.at) throw new MalformedPacket('the packet ends too early');
    this.at += count;
    return this.at - count;
  }

  integer(bytes: 1 | 2 | 3 | 4): number {
    return this.payload.readUIntLE(this.skip(bytes), bytes);
  }

  bigInteger(): bigint {
    return this.payload.readBigUInt64LE(this.skip(8));
  }

  length(): number {
    const first = this.integer(1);
    if (first < 0xfc) return first;
    return first === 0xfc ? this.integer(2) : first === 0xfd ? this.integer(3) : Number(this.bigInteger());
  }

  text(): Buffer {
    return this.take(this.length());
  }

  /** Reads a length-prefixed value. Returns `undefined` for NULL. */
  nullableText(): Buffer | undefined {
    if (this.payload[this.at] !== 0xfb) return this.text();
    this.at++;
    return undefined;
  }

  terminated(): Buffer {
    const end = this.payload.indexOf(0, this.at);
    const text = this.take((end < 0 ? this.payload.length : end) - this.at);
    this.at++;
    return text;
  }

  rest(): Buffer {
    return this.payload.subarray(this.at);
  }
}
