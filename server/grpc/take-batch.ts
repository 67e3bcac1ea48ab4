import { concatBytes } from '#kit/bytes';

/**
 * The maximum size of a batch, in bytes: far below the limit of a gRPC message. A larger message is a batch of its own.
 */
export const MAX_BATCH_BYTES = 1024 * 1024;

/**
 * Takes as many messages from the beginning of `queue` as fit into one batch.
 * @param queue not empty. Each message is an encoded batch: joined, they are the encoding of one batch
 */
export function takeBatch(queue: Uint8Array[]): Uint8Array {
  let [count, bytes] = [1, queue[0]!.length];
  while (count < queue.length && bytes + queue[count]!.length <= MAX_BATCH_BYTES) bytes += queue[count++]!.length;
  const batch = queue.splice(0, count);
  return batch.length === 1 ? batch[0]! : concatBytes(...batch);
}
