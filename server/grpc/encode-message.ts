import type { MessageCodec } from '#cluster/services/method-table';
import { NumberWriter } from '#server/grpc/number-writer';

/** The writer of a larger message is not used again, to free its buffer. */
const KEPT_BYTES_MAX = 64 * 1024;

/** The fields in which the library's writer has its bytes. Its `finish` always allocates an array for them. */
interface WriterState {
  readonly buffer: Uint8Array;
  pos: number;
}

let free: NumberWriter | undefined;

/**
 * Encodes a message that is sent at once. A small one becomes a part of Node's pool of buffers, which costs a fraction
 * of an array of its own. So the result must not be kept: it would keep the whole pool in memory.
 *
 * This private speed-up saves about 7 of the 70 µs of a get. It assumes `WriterState`, and that protobuf writes the
 * same bytes for a small `uint64` as for a `uint32`. encode-message.test.ts and server/grpc/number-writer.test.ts check
 * that. Other shortcuts in protobuf gained at most 2 % each: one array for all empty fields of bytes, reading 64-bit
 * numbers without a bigint, and one reused writer for all generated encoders.
 */
export function encodeMessage<Message>(codec: MessageCodec<Message>, message: Message): Buffer {
  const writer = free ?? new NumberWriter();
  // If the encoder throws, the writer is in the middle of a message, and is dropped.
  free = undefined;
  codec.encode(message, writer);
  const state = writer as unknown as WriterState;
  const bytes = Buffer.allocUnsafe(state.pos);
  bytes.set(state.buffer.subarray(0, state.pos));
  state.pos = 0;
  if (state.buffer.length <= KEPT_BYTES_MAX) free = writer;
  return bytes;
}
