import type { MessageCodec } from '#cluster/services/method-table';
import { NumberWriter } from '#kit/wire/next-writer';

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
