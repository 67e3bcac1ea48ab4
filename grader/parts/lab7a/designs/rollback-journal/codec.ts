/** Numbers and byte strings, as the files store them. */
import { TypeKVError } from '#kit/errors';

export function damaged(what: string): TypeKVError {
  return new TypeKVError('DiskError', `${what} is damaged`);
}

/** Builds a byte string from 32-bit numbers and from byte strings, each of which follows its length. */
export class Writer {
  #buffer = new Uint8Array(64);
  length = 0;

  number(value: number): this {
    this.#reserve(4);
    for (let shift = 24; shift >= 0; shift -= 8) this.#buffer[this.length++] = value >>> shift;
    return this;
  }

  bytes(value: Uint8Array): this {
    return this.number(value.length).raw(value);
  }

  /** Appends `value` without its length. */
  raw(value: Uint8Array): this {
    this.#reserve(value.length);
    this.#buffer.set(value, this.length);
    this.length += value.length;
    return this;
  }

  finish(): Uint8Array {
    return this.#buffer.slice(0, this.length);
  }

  #reserve(more: number): void {
    if (this.length + more <= this.#buffer.length) return;
    const larger = new Uint8Array(2 * (this.length + more));
    larger.set(this.#buffer);
    this.#buffer = larger;
  }
}

/** Reads what a `Writer` has written. Byte strings are returned as copies. */
export class Reader {
  offset = 0;

  constructor(private readonly source: Uint8Array) {}

  get isDone(): boolean {
    return this.offset >= this.source.length;
  }

  number(): number {
    let value = 0;
    for (let at = this.#skip(4); at < this.offset; at++) value = value * 256 + this.source[at]!;
    return value;
  }

  bytes(): Uint8Array {
    return new Uint8Array(this.source.subarray(this.#skip(this.number()), this.offset));
  }

  /** Returns the offset of the skipped bytes. */
  #skip(length: number): number {
    if (this.offset + length > this.source.length) throw damaged('a record');
    this.offset += length;
    return this.offset - length;
  }
}
