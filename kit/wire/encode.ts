import { BinaryWriter } from '@bufbuild/protobuf/wire';

/** A writer that has grown larger than this is not kept. */
const MAX_KEPT_BYTES = 65_536;

/** A writer that is not in use. `finish` copies its output and empties it. */
let idle: BinaryWriter | undefined;

/** Like `type.encode(message).finish()`, but reuses the writer: its buffer costs more than encoding a small message. */
export function encode<Message>(
  type: { encode(message: Message, writer: BinaryWriter): BinaryWriter },
  message: Message,
): Uint8Array {
  const writer = idle ?? new BinaryWriter();
  // If encoding throws, or a getter of the message encodes another one, that one gets a new writer.
  idle = undefined;
  const bytes = type.encode(message, writer).finish();
  if (bytes.length <= MAX_KEPT_BYTES) idle = writer;
  return bytes;
}
