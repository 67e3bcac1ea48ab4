import { rawDelete, rawGet, rawPut, rawScan } from '#labs/lab1/raw-api';
import { EMPTY_BYTES, compareBytes, printBytes } from '#kit/bytes';
import { TypeKVError, errorText } from '#kit/errors';
import type { Storage } from '#kit/storage';
import { RegionRefusal } from '#kit/store/region-errors';
import type { RegionError } from '#kit/wire/error';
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
import type { RaftRequestHeader } from '#kit/wire/raft-command';

import { RegionAccess } from './region-access';
import { type RegionReader, RegionStorage, endingAt } from './region-storage';
import type { Store } from '#cluster/store/store';

/**
 * The raw requests on a store: lab1's handlers on replicated data. If a region rejects a request, the response has a
 * `regionError`. A request without a context goes to the region on this store that contains its key.
 */
export class KvService {
  private readonly regions: RegionAccess;

  /** @param end the end of the raw keys. Writes from there on are refused, and scans end before it. Default: no end */
  constructor(
    store: Store,
    private readonly end?: Uint8Array,
  ) {
    this.regions = new RegionAccess(store);
  }

  rawGet(request: RawGetRequest): Promise<RawGetResponse> {
    const refused = (regionError: RegionError): RawGetResponse => ({
      regionError,
      error: '',
      value: EMPTY_BYTES,
      notFound: false,
    });
    const check = (reader: RegionReader): void => reader.checkKey(request.key);
    return this.reading(
      this.regions.headerOf(request.context, request.key),
      check,
      (storage) => rawGet(storage, request),
      refused,
    );
  }

  rawScan(request: RawScanRequest): Promise<RawScanResponse> {
    const refused = (regionError: RegionError): RawScanResponse => ({ regionError, error: '', kvs: [] });
    const check = (reader: RegionReader): void => reader.checkStart(request.startKey);
    return this.reading(
      this.regions.headerOf(request.context, request.startKey),
      check,
      (storage) => rawScan(storage, request),
      refused,
    );
  }

  rawPut(request: RawPutRequest): Promise<RawPutResponse> {
    return this.writing(request, (storage) => rawPut(storage, request));
  }

  rawDelete(request: RawDeleteRequest): Promise<RawDeleteResponse> {
    return this.writing(request, (storage) => rawDelete(storage, request));
  }

  private writing<Response extends { error: string }>(
    { context, key }: RawDeleteRequest,
    write: (storage: Storage) => Promise<Response>,
  ): Promise<Response> {
    if (this.end !== undefined && compareBytes(key, this.end) >= 0)
      return Promise.resolve({ error: errorText(notRaw(this.end)) } as Response);
    const header = this.regions.headerOf(context, key);
    const storage = new RegionStorage((batch) => this.regions.write(header, batch), undefined);
    return orRefused(
      () => write(storage),
      (regionError) => ({ regionError, error: '' }) as unknown as Response,
    );
  }

  /**
   * @param check throws a refusal if the region does not have the keys. Before the handler of lab1, which would turn it
   *   into an error of the request
   */
  private reading<Response>(
    header: RaftRequestHeader,
    check: (reader: RegionReader) => void,
    read: (storage: Storage) => Promise<Response>,
    refused: (error: RegionError) => Response,
  ): Promise<Response> {
    return orRefused(async () => {
      const { reader } = await this.regions.snapshot(header);
      try {
        check(reader);
        return await read(
          new RegionStorage(() => refuseToWrite(), this.end === undefined ? reader : endingAt(this.end, reader)),
        );
      } finally {
        reader.close();
      }
    }, refused);
  }
}

function notRaw(end: Uint8Array): TypeKVError {
  return new TypeKVError(
    'InvalidArgument',
    `keys from ${printBytes(end)} on are reserved for transactions: use another key, or a transaction`,
  );
}

function refuseToWrite(): Promise<void> {
  return Promise.reject(
    new TypeKVError('InvalidArgument', 'a handler of a read request called write(): only puts and deletes may write'),
  );
}

async function orRefused<Response>(
  handle: () => Promise<Response>,
  refused: (error: RegionError) => Response,
): Promise<Response> {
  try {
    return await handle();
  } catch (error) {
    if (error instanceof RegionRefusal) return refused(error.regionError);
    throw error;
  }
}
