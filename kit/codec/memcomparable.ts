import { TypeKVError } from '#kit/errors';

/**
 * An encoding of byte strings that keeps their order even if something is appended, such as a timestamp. Without it,
 * the key `a` with a timestamp could come after the key `ab` with another. TiKV and MyRocks use the same form.
 *
 * Groups of 8 bytes, each followed by a marker: 0xff when more groups follow, else 0xff less the number of zero bytes
 * that pad the last group. A length that is a multiple of 8 ends with a group of padding only.
 */
export const GROUP_BYTES = 8;
export const MARKER_MORE = 0xff;

/** Encodes `bytes` with 9 bytes per group of 8. The encoded forms compare as the original byte strings do. */
export function encodeBytes(bytes: Uint8Array): Uint8Array {
  return encodeWithRoom(bytes, 0);
}

/** Like `encodeBytes`, followed by `room` zero bytes, so that a key of several parts needs only one allocation. */
export function encodeWithRoom(bytes: Uint8Array, room: number): Uint8Array {
  const { length } = bytes;
  const groups = Math.floor(length / GROUP_BYTES) + 1;
  const encoded = new Uint8Array(groups * (GROUP_BYTES + 1) + room);
  // Copy byte by byte: for such short pieces, creating views is slower.
  for (let i = 0; i < length; i++) encoded[encodedPosition(i)] = bytes[i]!;
  for (let group = 1; group < groups; group++) encoded[group * (GROUP_BYTES + 1) - 1] = MARKER_MORE;
  encoded[groups * (GROUP_BYTES + 1) - 1] = MARKER_MORE - GROUP_BYTES + (length % GROUP_BYTES);
  return encoded;
}

/** Where the byte at `position` is in the encoded form: there is a marker after each group. */
function encodedPosition(position: number): number {
  return position + Math.floor(position / GROUP_BYTES);
}

export interface DecodedBytes {
  readonly bytes: Uint8Array;
  /** The bytes after the encoded ones, as a view of the input. */
  readonly rest: Uint8Array;
}

/**
 * Decodes the encoded bytes at the start of `encoded`.
 * @throws TypeKVError `InvalidArgument` if `encoded` does not start with encoded bytes
 */
export function decodeBytes(encoded: Uint8Array): DecodedBytes {
  const bytes = decodeFirstBytes(encoded);
  return { bytes, rest: encoded.subarray(encodedLength(bytes)) };
}

/** The length of `encodeBytes(bytes)`. */
export function encodedLength({ length }: Uint8Array): number {
  return (Math.floor(length / GROUP_BYTES) + 1) * (GROUP_BYTES + 1);
}

/**
 * Like `decodeBytes`, but does not return the bytes that follow the encoded ones. That is faster, because returning
 * them needs a view of the array, for which V8 must first move a short array out of its heap.
 */
export function decodeFirstBytes(encoded: Uint8Array): Uint8Array {
  const groups = countGroups(encoded);
  const padding = MARKER_MORE - encoded[groups * (GROUP_BYTES + 1) - 1]!;
  const bytes = new Uint8Array(groups * GROUP_BYTES - padding);
  for (let i = 0; i < bytes.length; i++) bytes[i] = encoded[encodedPosition(i)]!;
  // Require the padding to be zero. Otherwise two encodings would decode to the same bytes.
  for (let i = bytes.length; i < groups * GROUP_BYTES; i++)
    if (encoded[encodedPosition(i)] !== 0) throw malformed('the padding of the last group is not zero');
  return bytes;
}

/** Counts the groups, up to the first one whose marker says that it is the last. */
function countGroups(encoded: Uint8Array): number {
  for (let groups = 1; ; groups++) {
    const marker = encoded[groups * (GROUP_BYTES + 1) - 1];
    if (marker === undefined)
      throw malformed(`group ${groups} is incomplete, the input ends after ${encoded.length} bytes`);
    if (marker < MARKER_MORE - GROUP_BYTES)
      throw malformed(`the marker of group ${groups} is 0x${marker.toString(16)}`);
    if (marker !== MARKER_MORE) return groups;
  }
}

function malformed(reason: string): TypeKVError {
  return new TypeKVError('InvalidArgument', `invalid memory-comparable bytes: ${reason}`);
}
