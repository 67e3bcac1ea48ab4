/** Helpers for byte strings. All interfaces of TypeKV use `Uint8Array`, never `Buffer`. */

const utf8Encoder = new TextEncoder();
const utf8Decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** The byte string of length 0: the empty key, or the empty value. */
export const EMPTY_BYTES: Uint8Array = new Uint8Array(0);

/** The UTF-8 bytes of `text`. */
export function bytesOf(text: string): Uint8Array {
  return utf8Encoder.encode(text);
}

const lenientDecoder = new TextDecoder('utf-8', { ignoreBOM: true });

/** Decodes UTF-8 bytes: the inverse of `bytesOf`. */
export function textOf(bytes: Uint8Array): string {
  return lenientDecoder.decode(bytes);
}

/** A copy that shares no memory with `bytes`. */
export function copyBytes(bytes: Uint8Array): Uint8Array {
  // Not `bytes.slice()`: on a Buffer that would give a view of the same memory.
  return new Uint8Array(bytes);
}

/**
 * Compares two byte strings in dictionary order; a prefix sorts before the longer string. Returns a negative number if
 * `left` comes first, zero if they are equal, and a positive number if `right` comes first.
 */
export function compareBytes(left: Uint8Array, right: Uint8Array): number {
  const shared = Math.min(left.length, right.length);
  for (let i = 0; i < shared; i++) {
    const difference = left[i]! - right[i]!;
    if (difference !== 0) return difference;
  }
  return left.length - right.length;
}

/** Whether two byte strings have the same content. `===` only tells whether they are the same object. */
export function equalBytes(left: Uint8Array, right: Uint8Array): boolean {
  return left === right || (left.length === right.length && compareBytes(left, right) === 0);
}

/** A new byte string with all pieces, one after the other. */
export function concatBytes(...pieces: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(pieces.reduce((length, piece) => length + piece.length, 0));
  let offset = 0;
  for (const piece of pieces) {
    whole.set(piece, offset);
    offset += piece.length;
  }
  return whole;
}

/**
 * Formats bytes for messages: quoted text if they are printable UTF-8, otherwise `0x…`. Shows at most `maxBytes` bytes.
 */
export function printBytes(bytes: Uint8Array, maxBytes = 32): string {
  const shown = bytes.length > maxBytes ? new Uint8Array(bytes.subarray(0, maxBytes)) : bytes;
  const tail = bytes.length > maxBytes ? `… (${bytes.length} bytes)` : '';
  return printable(shown) + tail;
}

function printable(bytes: Uint8Array): string {
  // UTF-8 never has this byte, but most stored keys do. An exception for each of them would make long reports slow.
  if (bytes.includes(0xff)) return `0x${toHex(bytes)}`;
  try {
    const text = utf8Decoder.decode(bytes);
    if (!/\p{C}/u.test(text)) return JSON.stringify(text);
  } catch {
    // Not UTF-8: shown as hexadecimal below.
  }
  return `0x${toHex(bytes)}`;
}

const HEX = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'));

/** Two hexadecimal digits per byte: `00ff`. */
export function toHex(bytes: Uint8Array): string {
  let hex = '';
  for (const byte of bytes) hex += HEX[byte]!;
  return hex;
}

/** A call of a function can have only so many arguments. */
const ID_PIECE_BYTES = 8_192;

/**
 * Converts bytes to a string, so that you can use them as the key of a `Map` or in a `Set`. The string has one
 * character per byte, so such strings sort as their bytes do.
 */
export function keyId(key: Uint8Array): string {
  if (key.length > ID_PIECE_BYTES) {
    const middle = key.length >> 1;
    return keyId(key.subarray(0, middle)) + keyId(key.subarray(middle));
  }
  return String.fromCharCode.apply(undefined, key as unknown as number[]);
}
