/** A frame is the length of its payload, the CRC-32 of the payload, and the payload. The numbers have 4 bytes each. */
import { crc32 } from 'node:zlib';

export const HEADER_BYTES = 8;

/** The bytes that follow are no frame. The connection cannot be used any more. */
export class BadFrame extends Error {}

export function writeHeader(target: Buffer, payload: Uint8Array): void {
  target.writeUInt32BE(payload.length, 0);
  target.writeUInt32BE(checksumOf(payload), 4);
}

/** The checksum of an empty payload is not 0, so that zeros are not a sequence of empty frames. */
function checksumOf(payload: Uint8Array): number {
  return payload.length === 0 ? 1 : crc32(payload, payload.length);
}

/** Cuts a stream of bytes into frames. It keeps only bytes that have arrived, whatever length a header announces. */
export class FrameReader {
  private readonly chunks: Buffer[] = [];
  private bytes = 0;
  /** The size of the next frame with its header; only that of a header until the header has arrived. */
  private neededBytes = HEADER_BYTES;

  /** @param payloadBytesMax a longer frame is refused at its header */
  constructor(public payloadBytesMax: number) {}

  /** How many bytes of the next frame have arrived. */
  get unfinishedBytes(): number {
    return this.bytes;
  }

  /** The size of the payload that has begun to arrive; 0 if there is none. */
  get announcedBytes(): number {
    return this.neededBytes - HEADER_BYTES;
  }

  /**
   * Passes on the payload of each frame that the chunk completes.
   * @throws BadFrame
   */
  push(chunk: Buffer, deliver: (payload: Buffer) => void): void {
    this.chunks.push(chunk);
    this.bytes += chunk.length;
    if (this.bytes < this.neededBytes) return;
    const data = this.chunks.length === 1 ? chunk : Buffer.concat(this.chunks);
    this.chunks.length = 0;
    let offset = 0;
    while (data.length - offset >= (this.neededBytes = this.sizeAt(data, offset))) {
      const payload = data.subarray(offset + HEADER_BYTES, offset + this.neededBytes);
      if (checksumOf(payload) !== data.readUInt32BE(offset + 4)) throw new BadFrame('a frame has a wrong checksum');
      offset += this.neededBytes;
      deliver(payload);
    }
    this.bytes = data.length - offset;
    // Copied, so that the beginning of a frame does not keep a large frame before it in memory.
    if (this.bytes > 0) this.chunks.push(offset === 0 ? data : Buffer.from(data.subarray(offset)));
  }

  private sizeAt(data: Buffer, offset: number): number {
    if (data.length - offset < HEADER_BYTES) return HEADER_BYTES;
    const length = data.readUInt32BE(offset);
    if (length <= this.payloadBytesMax) return HEADER_BYTES + length;
    throw new BadFrame(`a frame has ${length} bytes; the maximum is ${this.payloadBytesMax}`);
  }
}
