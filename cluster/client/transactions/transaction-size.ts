import { TypeKVError } from '#kit/errors';
import { MAX_BATCH_BYTES } from '#kit/limits';
import { lockKey } from '#kit/mvcc/keys';
import type { Mutation } from '#kit/wire/kvrpc';

/** The fixed overhead of rolling back one key, in bytes. The rollback also writes the encoded key three times. */
const ROLLBACK_BYTES = 128;

/**
 * Limits the size of a transaction. If its client crashes, a single request resolves all its locks in a region, and the writes of that request must fit into one Raft message. Values do not count, because the prewrites have already stored them.
 *
 * @throws TypeKVError `InvalidArgument` if the transaction has too many keys: about 80,000 with 20 bytes each
 */
export function checkSize(mutations: readonly Mutation[]): void {
  let bytes = 0;
  for (const { key } of mutations) bytes += 3 * lockKey(key).length + ROLLBACK_BYTES;
  if (bytes <= MAX_BATCH_BYTES) return;
  throw new TypeKVError(
    'InvalidArgument',
    `the transaction writes ${mutations.length} keys, which are too many: use several transactions`,
  );
}
