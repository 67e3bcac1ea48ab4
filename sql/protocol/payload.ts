/** Builds the payload of a packet. Integers are little-endian. */
export class Payload {
  private readonly pieces: Buffer[] = [];

  integer(value: number, bytes: 1 | 2 | 3 | 4): this {
    const piece = Buffer.allocUnsafe(bytes);
    piece.writeUIntLE(value, 0, bytes);
    return this.add(piece);
  }

  bytes(value: Uint8Array): this {
    return this.add(Buffer.from(value.buffer, value.byteOffset, value.byteLength));
  }

  zeros(count: number): this {
    return this.add(Buffer.alloc(count));
  }

  /** Appends a text with a terminating zero byte. */
  terminated(text: string): this {
    return this.add(Buffer.from(`${text}\0`));
  }

  /** Appends a length-encoded integer, which takes 1 to 9 bytes. */
  length(value: number | bigint): this {
    return this.add(encodeLength(value));
  }

  /** Appends text or bytes, prefixed with their length. */
  text(value: string | Uint8Array): this {
    const piece =
      typeof value === 'string' ? Buffer.from(value) : Buffer.from(value.buffer, value.byteOffset, value.byteLength);
    return this.length(piece.length).add(piece);
  }

  add(piece: Buffer): this {
    this.pieces.push(piece);
    return this;
  }

  toBuffer(): Buffer {
    return Buffer.concat(this.pieces);
  }
}

export function encodeLength(value: number | bigint): Buffer {
  if (value < 251) return Buffer.of(Number(value));
  const [prefix, bytes] = value < 2 ** 16 ? [0xfc, 2] : value < 2 ** 24 ? [0xfd, 3] : [0xfe, 8];
  const encoded = Buffer.allocUnsafe(1 + bytes);
  encoded[0] = prefix;
  if (bytes === 8) encoded.writeBigUInt64LE(BigInt(value), 1);
  else encoded.writeUIntLE(Number(value), 1, bytes);
  return encoded;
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
    if (count > this.payload.length - this.at) throw new MalformedPacket('the packet ends too early');
    return this.payload.subarray(this.at, (this.at += count));
  }

  integer(bytes: 1 | 2 | 3 | 4): number {
    return this.take(bytes).readUIntLE(0, bytes);
  }

  length(): number {
    const first = this.integer(1);
    if (first < 0xfc) return first;
    return first === 0xfc ? this.integer(2) : first === 0xfd ? this.integer(3) : Number(this.take(8).readBigUInt64LE());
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
