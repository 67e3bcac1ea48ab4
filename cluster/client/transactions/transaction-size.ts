import { TypeKVError } from '#kit/errors';
import { MAX_BATCH_BYTES } from '#kit/limits';
import { lockKey } from '#kit/mvcc/keys';
import type { Mutation } from '#kit/wire/kvrpc';

/** The bytes that the rollback of a key writes, besides three keys that begin with the encoded user key. */
const ROLLBACK_BYTES = 128;

/**
 * If the client crashes, one request ends the transaction on all keys of a region. Its writes must fit into a message
 * between stores. The values do not count: the prewrites have stored them.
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
