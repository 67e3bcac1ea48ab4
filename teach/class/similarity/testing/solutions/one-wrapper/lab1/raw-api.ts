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

type Answer = { error: string };

async function answer<T extends Answer>(onError: Omit<T, 'error'>, work: () => Promise<Omit<T, 'error'>>): Promise<T> {
  try {
    return { ...(await work()), error: '' } as T;
  } catch (problem) {
    if (problem instanceof TypeKVError) return { ...onError, error: errorText(problem) } as T;
    throw problem;
  }
}

const cfOf = ({ cf }: { cf: string }): string => (cf.length > 0 ? cf : DEFAULT_COLUMN_FAMILY);

export async function rawGet(storage: Storage, request: RawGetRequest): Promise<RawGetResponse> {
  const none = new Uint8Array(0);
  return answer<RawGetResponse>({ value: none, notFound: false }, async () => {
    const snapshot = storage.reader();
    const value = await snapshot.get(cfOf(request), request.key).finally(() => snapshot.close());
    return value ? { value, notFound: false } : { value: none, notFound: true };
  });
}

export async function rawPut(storage: Storage, request: RawPutRequest): Promise<RawPutResponse> {
  const { key, value } = request;
  return answer<RawPutResponse>({}, async () => {
    await storage.write([{ type: 'put', cf: cfOf(request), key, value }]);
    return {};
  });
}

export async function rawDelete(storage: Storage, request: RawDeleteRequest): Promise<RawDeleteResponse> {
  return answer<RawDeleteResponse>({}, async () => {
    await storage.write([{ type: 'delete', cf: cfOf(request), key: request.key }]);
    return {};
  });
}

export async function rawScan(storage: Storage, request: RawScanRequest): Promise<RawScanResponse> {
  return answer<RawScanResponse>({ kvs: [] }, async () => {
    const snapshot = storage.reader();
    const kvs: RawScanResponse['kvs'] = [];
    try {
      const entries = snapshot.iterator(cfOf(request), { start: request.startKey });
      for (let entry = await entries.next(); entry && kvs.length < request.limit; entry = await entries.next())
        kvs.push(entry);
    } finally {
      snapshot.close();
    }
    return { kvs };
  });
}
