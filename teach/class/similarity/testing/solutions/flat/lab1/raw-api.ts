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

const EMPTY = new Uint8Array(0);

function family(name: string): string {
  return name === '' ? DEFAULT_COLUMN_FAMILY : name;
}

export async function rawGet(storage: Storage, request: RawGetRequest): Promise<RawGetResponse> {
  let reader;
  try {
    reader = storage.reader();
    const found = await reader.get(family(request.cf), request.key);
    return { value: found ?? EMPTY, notFound: found === undefined, error: '' };
  } catch (error) {
    if (!(error instanceof TypeKVError)) throw error;
    return { value: EMPTY, notFound: false, error: errorText(error) };
  } finally {
    reader?.close();
  }
}

export async function rawPut(storage: Storage, request: RawPutRequest): Promise<RawPutResponse> {
  try {
    await storage.write([{ type: 'put', cf: family(request.cf), key: request.key, value: request.value }]);
  } catch (error) {
    if (!(error instanceof TypeKVError)) throw error;
    return { error: errorText(error) };
  }
  return { error: '' };
}

export async function rawDelete(storage: Storage, request: RawDeleteRequest): Promise<RawDeleteResponse> {
  try {
    await storage.write([{ type: 'delete', cf: family(request.cf), key: request.key }]);
  } catch (error) {
    if (!(error instanceof TypeKVError)) throw error;
    return { error: errorText(error) };
  }
  return { error: '' };
}

export async function rawScan(storage: Storage, request: RawScanRequest): Promise<RawScanResponse> {
  let reader;
  try {
    reader = storage.reader();
    const iterator = reader.iterator(family(request.cf), { start: request.startKey });
    const kvs = [];
    let entry;
    while (kvs.length < request.limit && (entry = await iterator.next()) !== undefined) kvs.push(entry);
    return { kvs, error: '' };
  } catch (error) {
    if (!(error instanceof TypeKVError)) throw error;
    return { kvs: [], error: errorText(error) };
  } finally {
    reader?.close();
  }
}
