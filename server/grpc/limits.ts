import { MAX_BATCH_BYTES } from '#kit/limits';

/**
 * The maximum size of a gRPC message, in bytes, in both directions. Large enough for a batch of Raft entries or a scan.
 * A message is kept in memory as a whole, so the limit protects the memory of the process. The default of gRPC is 4 MiB
 * for received messages.
 */
export const MAX_MESSAGE_BYTES = MAX_BATCH_BYTES;

/** The options of a server or a channel. A larger message fails with RESOURCE_EXHAUSTED. */
export const MESSAGE_LIMITS = limitedTo(MAX_MESSAGE_BYTES);

/** The maximum overhead, in bytes, of wrapping a client's value in a command, a log entry and a Raft message. */
const ENVELOPE_BYTES = 64 * 1024;

/**
 * The limit between stores is a little higher: a request that one store accepts must fit into the message to another
 * store. Otherwise it could never be replicated, and neither could the entries after it.
 */
export const MAX_STORE_MESSAGE_BYTES = MAX_MESSAGE_BYTES + ENVELOPE_BYTES;

export const STORE_MESSAGE_LIMITS = limitedTo(MAX_STORE_MESSAGE_BYTES);

function limitedTo(bytes: number) {
  return { 'grpc.max_receive_message_length': bytes, 'grpc.max_send_message_length': bytes };
}
