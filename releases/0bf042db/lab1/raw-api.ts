/**
 * The four requests of a client: get, put, delete and scan. They are called raw because they use no transactions.
 *
 * These rules hold for all four:
 *
 * - `cf` names the column family; the empty string means `DEFAULT_COLUMN_FAMILY` (from `#kit/column-family`).
 * - Keys and values are arbitrary bytes; the empty key and the empty value are valid.
 * - If the storage throws a `TypeKVError`, the function returns a response whose `error` is `errorText(error)`; both
 *   come from `#kit/errors`. Any other exception is a bug, and passes through to the caller. Without an error, `error` is ''.
 */

import { DEFAULT_COLUMN_FAMILY } from '#kit/column-family';
import { TypeKVError, errorText } from '#kit/errors';
import type { Storage, StorageReader } from '#kit/storage';
import type {
  KvPair,
  RawDeleteRequest,
  RawDeleteResponse,
  RawGetRequest,
  RawGetResponse,
  RawPutRequest,
  RawPutResponse,
  RawScanRequest,
  RawScanResponse,
} from '#kit/wire/kvrpc';

/**
 * Returns the value of `request.key`. If the key does not exist, `notFound` is true and `value` is empty. A key whose
 * value is empty does exist.
 *
 * @hint
 * Open a reader inside the `try` block, await the read, and close the reader in `finally`. The reader returns
 * `undefined` for a missing key, and an array of length 0 for an empty value.
 */
export async function rawGet(storage: Storage, request: RawGetRequest): Promise<RawGetResponse> {
  try {
    const value = await withReader(storage, (reader) => reader.get(columnFamilyOf(request), request.key));
    return value === undefined ? { error: '', value: new Uint8Array(0), notFound: true } : { error: '', value, notFound: false };
  } catch (error) {
    return { error: describeError(error), value: new Uint8Array(0), notFound: false };
  }
}

/**
 * Sets `request.key` to `request.value`, whether or not the key exists. Responds only when the write is durable.
 *
 * @hint
 * Write a batch of one operation, and await it before you respond.
 */
export async function rawPut(storage: Storage, request: RawPutRequest): Promise<RawPutResponse> {
  try {
    await storage.write([{ type: 'put', cf: columnFamilyOf(request), key: request.key, value: request.value }]);
    return { error: '' };
  } catch (error) {
    return { error: describeError(error) };
  }
}

/**
 * Deletes `request.key`. A key that does not exist is not an error. Responds only when the deletion is durable.
 *
 * @hint
 * Write a batch of one operation, and await it before you respond. There is no need to read the key first.
 */
export async function rawDelete(storage: Storage, request: RawDeleteRequest): Promise<RawDeleteResponse> {
  try {
    await storage.write([{ type: 'delete', cf: columnFamilyOf(request), key: request.key }]);
    return { error: '' };
  } catch (error) {
    return { error: describeError(error) };
  }
}

/**
 * Returns the first `request.limit` entries of the column family whose keys are at or after `request.startKey`, in
 * ascending order. All entries show the same moment. Returns fewer entries if there are no more, and none for a limit of 0.
 *
 * @hint
 * Use one reader and one iterator for the whole scan. Open the iterator even for a limit of 0, so that an unknown
 * column family is refused. Close the reader in `finally`.
 */
export async function rawScan(storage: Storage, request: RawScanRequest): Promise<RawScanResponse> {
  try {
    return { error: '', kvs: await withReader(storage, (reader) => scan(reader, request)) };
  } catch (error) {
    return { error: describeError(error), kvs: [] };
  }
}

async function scan(reader: StorageReader, request: RawScanRequest): Promise<KvPair[]> {
  const iterator = reader.iterator(columnFamilyOf(request), { start: request.startKey });
  const pairs: KvPair[] = [];
  while (pairs.length < request.limit) {
    const entry = await iterator.next();
    if (entry === undefined) break;
    pairs.push(entry);
  }
  return pairs;
}

/** Closes the reader even if `read` fails: an open reader holds its snapshot forever. */
async function withReader<Result>(storage: Storage, read: (reader: StorageReader) => Promise<Result>): Promise<Result> {
  const reader = storage.reader();
  try {
    // Awaited here, so that `finally` does not close the reader before the read is done.
    return await read(reader);
  } finally {
    reader.close();
  }
}

function columnFamilyOf(request: { cf: string }): string {
  return request.cf === '' ? DEFAULT_COLUMN_FAMILY : request.cf;
}

function describeError(error: unknown): string {
  if (error instanceof TypeKVError) return errorText(error);
  throw error;
}
