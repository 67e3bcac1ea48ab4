/** The encoding of numbers, byte strings and entries, which logs and tables share. */

/**
 * A key with the prefix of its column family, and its value. An entry without a value is a
 * tombstone: the key was deleted.
 */
export interface Entry {
  readonly key: Uint8Array;
  readonly value: Uint8Array | undefined;
}

/** Appends values to a buffer that grows. */
export class Encoder {
  private buffer: Uint8Array;
  /** The number of bytes so far. */
  size: number;

  constructor(capacity = 64) {
    this.buffer = new Uint8Array(capacity);
    this.size = 0;
  }

  /** The bytes so far. They share memory with the encoder. */
  get bytes(): Uint8Array {
    return this.buffer.subarray(0, this.size);
  }

  /**
   * Appends a varint: seven bits per byte, the lowest first. The high bit says that another byte
   * follows.
   */
  number(value: number): void {
    let rest = value;
    for (; rest >= 128; rest = Math.floor(rest / 128)) this.byte((rest % 128) + 128);
    this.byte(rest);
  }

  /** Appends bytes without their length. */
  raw(bytes: Uint8Array): void {
    this.reserve(bytes.length);
    this.buffer.set(bytes, this.size);
    this.size += bytes.length;
  }

  /** Appends bytes after their length. */
  sized(bytes: Uint8Array): void {
    this.number(bytes.length);
    this.raw(bytes);
  }

  /**
   * Appends the key, the length of the value plus one, and the value. A tombstone has 0 in the
   * place of the length.
   */
  entry({ key, value }: Entry): void {
    this.sized(key);
    this.number(value === undefined ? 0 : value.length + 1);
    if (value !== undefined) this.raw(value);
  }

  /** Starts again, and reuses the buffer. */
  clear(): void {
    this.size = 0;
  }

  private byte(value: number): void {
    this.reserve(1);
    this.buffer[this.size++] = value;
  }

  private reserve(count: number): void {
    if (this.size + count <= this.buffer.length) return;
    const larger = new Uint8Array(Math.max(this.size + count, 2 * this.buffer.length));
    larger.set(this.bytes);
    this.buffer = larger;
  }
}

/**
 * Reads what an `Encoder` has written. It trusts its input: verify the checksum first. Results
 * share memory with the input.
 */
export class Decoder {
  private position: number;

  constructor(private readonly bytes: Uint8Array) {
    this.position = 0;
  }

  /** Whether everything was read. */
  get isDone(): boolean {
    return this.position >= this.bytes.length;
  }

  /** Reads a varint. */
  number(): number {
    let value = 0;
    for (let factor = 1; ; factor *= 128) {
      const byte = this.bytes[this.position++] ?? 0;
      value += (byte % 128) * factor;
      if (byte < 128) return value;
    }
  }

  /** Reads bytes after their length. */
  sized(): Uint8Array {
    return this.raw(this.number());
  }

  /** Reads all remaining entries. */
  entries(): Entry[] {
    const decoded: Entry[] = [];
    while (!this.isDone) decoded.push({ key: this.sized(), value: this.value() });
    return decoded;
  }

  /**
   * Searches the remaining entries for `key`. It allocates nothing for the entries that it skips.
   */
  find(key: Uint8Array): Entry | undefined {
    while (!this.isDone) {
      if (this.nextKeyEquals(key)) return { key, value: this.value() };
      const lengthPlusOne = this.number();
      this.position += Math.max(0, lengthPlusOne - 1);
    }
    return undefined;
  }

  private nextKeyEquals(key: Uint8Array): boolean {
    const length = this.number();
    const start = this.position;
    this.position += length;
    if (length !== key.length) return false;
    // Neighbouring keys share a prefix, so their ends differ first.
    for (let i = length - 1; i >= 0; i--) if (this.bytes[start + i] !== key[i]) return false;
    return true;
  }

  private value(): Uint8Array | undefined {
    const lengthPlusOne = this.number();
    return lengthPlusOne === 0 ? undefined : this.raw(lengthPlusOne - 1);
  }

  private raw(length: number): Uint8Array {
    this.position += length;
    return this.bytes.subarray(this.position - length, this.position);
  }
}
