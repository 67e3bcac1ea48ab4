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

function toError(err: unknown): string {
  if (err instanceof TypeKVError) {
    return errorText(err);
  }
  throw err;
}

function getCf(cf: string): string {
  if (cf === '') {
    return DEFAULT_COLUMN_FAMILY;
  }
  return cf;
}

export async function rawGet(storage: Storage, request: RawGetRequest): Promise<RawGetResponse> {
  const response: RawGetResponse = { error: '', value: new Uint8Array(0), notFound: false };
  try {
    const reader = storage.reader();
    try {
      const value = await reader.get(getCf(request.cf), request.key);
      if (value === undefined) {
        response.notFound = true;
      } else {
        response.value = value;
      }
    } finally {
      reader.close();
    }
  } catch (err) {
    response.error = toError(err);
  }
  return response;
}

export async function rawPut(storage: Storage, request: RawPutRequest): Promise<RawPutResponse> {
  const response: RawPutResponse = { error: '' };
  try {
    await storage.write([{ type: 'put', cf: getCf(request.cf), key: request.key, value: request.value }]);
  } catch (err) {
    response.error = toError(err);
  }
  return response;
}

export async function rawDelete(storage: Storage, request: RawDeleteRequest): Promise<RawDeleteResponse> {
  const response: RawDeleteResponse = { error: '' };
  try {
    await storage.write([{ type: 'delete', cf: getCf(request.cf), key: request.key }]);
  } catch (err) {
    response.error = toError(err);
  }
  return response;
}

export async function rawScan(storage: Storage, request: RawScanRequest): Promise<RawScanResponse> {
  const response: RawScanResponse = { error: '', kvs: [] };
  if (request.limit === 0) {
    return response;
  }
  try {
    const reader = storage.reader();
    try {
      const it = reader.iterator(getCf(request.cf), { start: request.startKey });
      let next = await it.next();
      while (next !== undefined) {
        response.kvs.push(next);
        if (response.kvs.length === request.limit) {
          break;
        }
        next = await it.next();
      }
    } finally {
      reader.close();
    }
  } catch (err) {
    response.error = toError(err);
    response.kvs = [];
  }
  return response;
}
