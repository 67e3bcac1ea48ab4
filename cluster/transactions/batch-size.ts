import { cover } from '#cluster/coverage';
import type { WriteBatch } from '#kit/engine';
import { TypeKVError } from '#kit/errors';
import { MAX_BATCH_BYTES } from '#kit/limits';

/** An upper bound of the encoding overhead of one operation in a message, in bytes. */
const OPERATION_BYTES = 32;

/**
 * @param advice what the caller can do about a batch that is too large
 * @throws TypeKVError `InvalidArgument` if the batch does not fit into one entry of the log
 */
export function checkBatchSize(batch: WriteBatch, advice: string): void {
  let bytes = 0;
  for (const operation of batch)
    bytes += OPERATION_BYTES + operation.key.length + (operation.type === 'put' ? operation.value.length : 0);
  if (bytes <= MAX_BATCH_BYTES) return;
  cover('a request was too large for one entry');
  throw new TypeKVError(
    'InvalidArgument',
    `a request writes ${bytes} bytes; the maximum is ${MAX_BATCH_BYTES}: ${advice}`,
  );
}
