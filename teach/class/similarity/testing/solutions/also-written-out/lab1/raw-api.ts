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
  try {
    const reader = storage.reader();
    try {
      const columnFamily = request.cf === '' ? DEFAULT_COLUMN_FAMILY : request.cf;
      const result = await reader.get(columnFamily, request.key);
      if (result === undefined) return { error: '', value: new Uint8Array(0), notFound: true };
      return { error: '', value: result, notFound: false };
    } finally {
      reader.close();
    }
  } catch (error) {
    if (error instanceof TypeKVError) return { error: errorText(error), value: new Uint8Array(0), notFound: false };
    throw error;
  }
}

export async function rawPut(storage: Storage, request: RawPutRequest): Promise<RawPutResponse> {
  try {
    const columnFamily = request.cf === '' ? DEFAULT_COLUMN_FAMILY : request.cf;
    await storage.write([{ type: 'put', cf: columnFamily, key: request.key, value: request.value }]);
    return { error: '' };
  } catch (error) {
    if (error instanceof TypeKVError) return { error: errorText(error) };
    throw error;
  }
}

export async function rawDelete(storage: Storage, request: RawDeleteRequest): Promise<RawDeleteResponse> {
  try {
    const columnFamily = request.cf === '' ? DEFAULT_COLUMN_FAMILY : request.cf;
    await storage.write([{ type: 'delete', cf: columnFamily, key: request.key }]);
    return { error: '' };
  } catch (error) {
    if (error instanceof TypeKVError) return { error: errorText(error) };
    throw error;
  }
}

export async function rawScan(storage: Storage, request: RawScanRequest): Promise<RawScanResponse> {
  try {
    const reader = storage.reader();
    try {
      const columnFamily = request.cf === '' ? DEFAULT_COLUMN_FAMILY : request.cf;
      const iterator = reader.iterator(columnFamily, { start: request.startKey });
      const kvs = [];
      while (kvs.length < request.limit) {
        const entry = await iterator.next();
        if (entry === undefined) break;
        kvs.push(entry);
      }
      return { error: '', kvs };
    } finally {
      reader.close();
    }
  } catch (error) {
    if (error instanceof TypeKVError) return { error: errorText(error), kvs: [] };
    throw error;
  }
}
