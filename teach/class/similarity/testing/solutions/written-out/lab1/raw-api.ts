import { DEFAULT_COLUMN_FAMILY } from '#kit/column-family';
import { TypeKVError, errorText } from '#kit/errors';
import type { Storage } from '#kit/storage';
import type {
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
  const cf = request.cf || DEFAULT_COLUMN_FAMILY;
  try {
    const reader = storage.reader();
    try {
      const value = await reader.get(cf, request.key);
      if (value === undefined) {
        return { error: '', value: new Uint8Array(), notFound: true };
      }
      return { error: '', value, notFound: false };
    } finally {
      reader.close();
    }
  } catch (e) {
    if (e instanceof TypeKVError) {
      return { error: errorText(e), value: new Uint8Array(), notFound: false };
    }
    throw e;
  }
}

export async function rawPut(storage: Storage, request: RawPutRequest): Promise<RawPutResponse> {
  const cf = request.cf || DEFAULT_COLUMN_FAMILY;
  try {
    await storage.write([{ type: 'put', cf, key: request.key, value: request.value }]);
    return { error: '' };
  } catch (e) {
    if (e instanceof TypeKVError) {
      return { error: errorText(e) };
    }
    throw e;
  }
}

export async function rawDelete(storage: Storage, request: RawDeleteRequest): Promise<RawDeleteResponse> {
  const cf = request.cf || DEFAULT_COLUMN_FAMILY;
  try {
    await storage.write([{ type: 'delete', cf, key: request.key }]);
    return { error: '' };
  } catch (e) {
    if (e instanceof TypeKVError) {
      return { error: errorText(e) };
    }
    throw e;
  }
}

export async function rawScan(storage: Storage, request: RawScanRequest): Promise<RawScanResponse> {
  const cf = request.cf || DEFAULT_COLUMN_FAMILY;
  try {
    const reader = storage.reader();
    try {
      const kvs = [];
      const iterator = reader.iterator(cf, { start: request.startKey });
      for (let i = 0; i < request.limit; i++) {
        const entry = await iterator.next();
        if (!entry) {
          break;
        }
        kvs.push({ key: entry.key, value: entry.value });
      }
      return { error: '', kvs };
    } finally {
      reader.close();
    }
  } catch (e) {
    if (e instanceof TypeKVError) {
      return { error: errorText(e), kvs: [] };
    }
    throw e;
  }
}
