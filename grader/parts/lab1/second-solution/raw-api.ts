// The raw requests: get, put, delete and scan on a storage.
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

export async function rawGet(storage: Storage, request: RawGetRequest): Promise<RawGetResponse> {
  return reading(storage, (reader) => reader.get(familyOf(request), request.key)).then(
    (value) => ({ error: '', value: value ?? new Uint8Array(0), notFound: value === undefined }),
    (error: unknown) => ({ ...refused(error), value: new Uint8Array(0), notFound: false }),
  );
}

export async function rawPut(storage: Storage, request: RawPutRequest): Promise<RawPutResponse> {
  return outcomeOf(() =>
    storage.write([{ type: 'put', cf: familyOf(request), key: request.key, value: request.value }]),
  );
}

export async function rawDelete(storage: Storage, request: RawDeleteRequest): Promise<RawDeleteResponse> {
  return outcomeOf(() => storage.write([{ type: 'delete', cf: familyOf(request), key: request.key }]));
}

export async function rawScan(storage: Storage, request: RawScanRequest): Promise<RawScanResponse> {
  return reading(storage, (reader) => firstPairs(reader, request)).then(
    (kvs) => ({ error: '', kvs }),
    (error: unknown) => ({ ...refused(error), kvs: [] }),
  );
}

// Choice: the iterator is not closed here, because closing a reader closes its iterators.
async function firstPairs(reader: StorageReader, request: RawScanRequest): Promise<KvPair[]> {
  const { startKey, limit } = request;
  const iterator = reader.iterator(familyOf(request), { start: startKey, expected: limit });
  const pairs: KvPair[] = [];
  while (pairs.length < limit) {
    const entry = await iterator.next();
    if (!entry) break;
    pairs.push({ key: entry.key, value: entry.value });
  }
  return pairs;
}

async function reading<Result>(storage: Storage, read: (reader: StorageReader) => Promise<Result>): Promise<Result> {
  const reader = storage.reader();
  try {
    return await read(reader);
  } finally {
    reader.close();
  }
}

async function outcomeOf(write: () => Promise<void>): Promise<{ error: string }> {
  try {
    await write();
    return { error: '' };
  } catch (error) {
    return refused(error);
  }
}

function refused(error: unknown): { error: string } {
  if (error instanceof TypeKVError) return { error: errorText(error) };
  throw error;
}

function familyOf({ cf }: { cf: string }): string {
  return cf || DEFAULT_COLUMN_FAMILY;
}
