/**
 * MD5 (RFC 1321) and SHA-1 (RFC 3174) for the SQL functions of these names. They do not use `node:crypto`, because the
 * debugger runs SQL nodes in a browser, and a browser has no MD5 and no synchronous SHA-1.
 */
import { toHex } from '#kit/bytes';

const BLOCK_BYTES = 64;

/** The initial state of both hashes, as 32-bit words. SHA-1 uses all five words, and MD5 the first four. */
const INITIAL_STATE = [0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476, 0xc3d2e1f0];

/** Four rotations for each of the four rounds. */
const MD5_ROTATIONS = [7, 12, 17, 22, 5, 9, 14, 20, 4, 11, 16, 23, 6, 10, 15, 21];
const MD5_CONSTANTS = Array.from({ length: 64 }, (_, step) => Math.floor(Math.abs(Math.sin(step + 1)) * 2 ** 32));

/** One constant for each of the four rounds. */
const SHA1_CONSTANTS = [0x5a827999, 0x6ed9eba1, 0x8f1bbcdc, 0xca62c1d6];

/** @returns 32 hexadecimal digits */
export function md5(message: Uint8Array): string {
  return digest(message, { stateWords: 4, isLittleEndian: true, compress: compressMd5 });
}

/** @returns 40 hexadecimal digits */
export function sha1(message: Uint8Array): string {
  return digest(message, { stateWords: 5, isLittleEndian: false, compress: compressSha1 });
}

interface Algorithm {
  readonly stateWords: number;
  readonly isLittleEndian: boolean;
  /** The hash's compression function. It processes one block of 16 words, and returns the words to add to the state. */
  compress(state: readonly number[], block: readonly number[]): readonly number[];
}

/** Pads the message with a one bit, zeros and its length in bits, and compresses it block by block. */
function digest(message: Uint8Array, { stateWords, isLittleEndian, compress }: Algorithm): string {
  const padded = new Uint8Array(Math.ceil((message.length + 9) / BLOCK_BYTES) * BLOCK_BYTES);
  padded.set(message);
  padded[message.length] = 0x80;
  const input = new DataView(padded.buffer);
  input.setBigUint64(padded.length - 8, BigInt(message.length * 8), isLittleEndian);
  let state = INITIAL_STATE.slice(0, stateWords);
  for (let at = 0; at < padded.length; at += BLOCK_BYTES) {
    const block: number[] = [];
    for (let i = 0; i < BLOCK_BYTES; i += 4) block.push(input.getInt32(at + i, isLittleEndian));
    const added = compress(state, block);
    state = state.map((word, i) => (word + added[i]!) | 0);
  }
  const output = new DataView(new ArrayBuffer(4 * stateWords));
  state.forEach((word, i) => output.setInt32(4 * i, word, isLittleEndian));
  return toHex(new Uint8Array(output.buffer));
}

function compressMd5([a = 0, b = 0, c = 0, d = 0]: readonly number[], block: readonly number[]): readonly number[] {
  for (let step = 0; step < 64; step++) {
    const round = step >> 4;
    const mixed = [(b & c) | (~b & d), (d & b) | (~d & c), b ^ c ^ d, c ^ (b | ~d)][round]!;
    const word = block[[step, 5 * step + 1, 3 * step + 5, 7 * step][round]! % 16]!;
    const rotated = rotateLeft(a + mixed + MD5_CONSTANTS[step]! + word, MD5_ROTATIONS[4 * round + (step % 4)]!);
    [a, b, c, d] = [d, (b + rotated) | 0, b, c];
  }
  return [a, b, c, d];
}

function compressSha1(
  [a = 0, b = 0, c = 0, d = 0, e = 0]: readonly number[],
  block: readonly number[],
): readonly number[] {
  const words = [...block];
  for (let i = 16; i < 80; i++)
    words.push(rotateLeft(words[i - 3]! ^ words[i - 8]! ^ words[i - 14]! ^ words[i - 16]!, 1));
  for (let step = 0; step < 80; step++) {
    const round = Math.floor(step / 20);
    const mixed = [(b & c) | (~b & d), b ^ c ^ d, (b & c) | (b & d) | (c & d), b ^ c ^ d][round]!;
    const sum = rotateLeft(a, 5) + mixed + e + SHA1_CONSTANTS[round]! + words[step]!;
    [a, b, c, d, e] = [sum | 0, a, rotateLeft(b, 30), c, d];
  }
  return [a, b, c, d, e];
}

function rotateLeft(word: number, bits: number): number {
  return (word << bits) | (word >>> (32 - bits));
}
