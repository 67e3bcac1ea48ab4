/**
 * Everything on disk is in frames: a checksum (4 bytes), the length of the payload (4 bytes), and
 * the payload.
 *
 * After a power failure, a file can contain intact frames of a removed file. So the checksum
 * depends on the name of the file.
 */
import { bytesOf } from '#kit/bytes';
import { checksum } from '#kit/design/checksum';
import { TypeKVError } from '#kit/errors';

import type { Encoder } from './encoding';

const CHECKSUM_BYTES = 4;
const HEADER_BYTES = 8;
const BLANK_HEADER = new Uint8Array(HEADER_BYTES);

/** A valid frame. */
export interface Frame {
  readonly payload: Uint8Array;
  /** The offset after the frame. */
  readonly end: number;
}

/** Encodes and verifies the frames of one file. */
export class Framing {
  private readonly salt: number;

  constructor(private readonly fileName: string) {
    this.salt = checksum(bytesOf(fileName));
  }

  /** Appends one frame to `output`. Its payload is the concatenation of `pieces`. */
  append(output: Encoder, pieces: readonly Uint8Array[]): void {
    const start = output.size;
    output.raw(BLANK_HEADER);
    for (const piece of pieces) output.raw(piece);
    const frame = output.bytes.subarray(start);
    setUint32(frame, CHECKSUM_BYTES, frame.length - HEADER_BYTES);
    setUint32(frame, 0, checksum(frame.subarray(CHECKSUM_BYTES), this.salt));
  }

  /** The frame at `offset`; `undefined` if it is incomplete or damaged. */
  tryRead(bytes: Uint8Array, offset: number): Frame | undefined {
    if (offset + HEADER_BYTES > bytes.length) return undefined;
    const end = offset + HEADER_BYTES + getUint32(bytes, offset + CHECKSUM_BYTES);
    if (end > bytes.length) return undefined;
    if (
      checksum(bytes.subarray(offset + CHECKSUM_BYTES, end), this.salt) !== getUint32(bytes, offset)
    ) {
      return undefined;
    }
    return { payload: bytes.subarray(offset + HEADER_BYTES, end), end };
  }

  /**
   * The payload of a frame that was synced, so that no crash can have torn it.
   * @throws TypeKVError `DiskError` if it is damaged
   */
  read(bytes: Uint8Array, offset = 0): Uint8Array {
    const frame = this.tryRead(bytes, offset);
    if (frame === undefined) throw damaged(this.fileName);
    return frame.payload;
  }
}

/** The error for a file whose synced content has changed. */
export function damaged(fileName: string): TypeKVError {
  return new TypeKVError(
    'DiskError',
    `the file ${fileName} is damaged: a checksum is wrong. ` +
      'Restore the data from a replica or a backup.',
  );
}

function getUint32(bytes: Uint8Array, at: number): number {
  return (
    (bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24)) >>> 0
  );
}

function setUint32(bytes: Uint8Array, at: number, value: number): void {
  for (let i = 0; i < 4; i++) bytes[at + i] = value >>> (8 * i);
}
