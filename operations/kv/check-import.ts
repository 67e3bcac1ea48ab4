/** Finds out before a write whether the cluster would refuse an entry of an export. */
import { KeySpace } from '#cluster/keys/key-space';
import { RAW_KEYS_END, SQL_PREFIX, TRANSACTION_PREFIX } from '#cluster/keys/key-ranges';
import { checkBatchSize } from '#cluster/transactions/batch-size';
import { UsageError } from '#grader/usage-error';
import { EMPTY_BYTES, compareBytes, printBytes } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';
import { TypeKVError } from '#kit/errors';
import { MAX_KEY_BYTES } from '#kit/limits';
import { lockKey, versionKey } from '#kit/mvcc/keys';
import { encodeLock } from '#kit/mvcc/lock';
import { WriteKind } from '#kit/mvcc/write';
import type { Schema } from '#kit/sql/schema';
import { MAX_MESSAGE_BYTES } from '#server/grpc/limits';
import { SCHEMA_KEY, decodeSchema } from '#sql/catalogue/schema';
import { importedKey } from '#sql/catalogue/table-import';

import type { DumpEntry } from './dump-format';
import type { DumpReader, NumberedEntry } from './dump-reader';

/** The prefix that a transactional entry has on the stores. */
export function prefixOf({ space }: Pick<DumpEntry, 'space'>): Uint8Array {
  if (space === undefined) return TRANSACTION_PREFIX;
  return space === 'reserved' ? EMPTY_BYTES : SQL_PREFIX;
}

/**
 * The entries of a whole export, each checked against the limits of a cluster.
 * @throws UsageError at the first line that is wrong or breaks a limit, or if the export is not complete
 */
export async function* checkedEntries(
  reader: DumpReader,
  source: AsyncIterable<Uint8Array>,
): AsyncGenerator<NumberedEntry> {
  let schema: Schema | undefined;
  for await (const { entry, line } of reader.read(source)) {
    try {
      if (entry.space === 'schema') schema = decodeSchema(entry.value);
      if (entry.space === 'sql') importedKey(schema!, entry.key, 0);
      if (entry.cf === undefined) checkTransactional(entry);
      else checkRaw(entry);
    } catch (error) {
      if (!(error instanceof UsageError || error instanceof TypeKVError)) throw error;
      throw new UsageError(`line ${line} cannot be imported: ${error.message}`);
    }
    yield { entry, line };
  }
}

function checkRaw({ key, value }: KeyValue): void {
  if (key.length > MAX_KEY_BYTES)
    throw new UsageError(`its key has ${key.length} bytes; the maximum is ${MAX_KEY_BYTES}`);
  if (compareBytes(key, RAW_KEYS_END) >= 0)
    throw new UsageError(`raw keys from ${printBytes(RAW_KEYS_END)} on are reserved for transactions`);
  const bytes = key.length + value.length;
  if (bytes > MAX_MESSAGE_BYTES)
    throw new UsageError(`its key and value have ${bytes} bytes together; the maximum is ${MAX_MESSAGE_BYTES}`);
}

/** A large entry is imported in a transaction of its own. Its prewrite must fit into one batch, with its lock. */
function checkTransactional(entry: DumpEntry): void {
  const key = new KeySpace(prefixOf(entry)).stored(entry.space === 'schema' ? SCHEMA_KEY : entry.key);
  const lock = encodeLock({ primary: key, kind: WriteKind.Put, startTimestamp: 0n, ttlMs: 0 });
  checkBatchSize(
    [
      { type: 'put', cf: 'default', key: versionKey(key, 0n), value: entry.value },
      { type: 'put', cf: 'lock', key: lockKey(key), value: lock },
    ],
    'use a smaller value',
  );
}
