/**
 * Turns the requests of clients into commands of a store.
 *
 * `KvService` runs lab1's handlers on a `RegionStorage`. The batch that a handler writes becomes a command, and a read
 * gets a snapshot of the region. `RegionAccess` executes these commands; the services for transactions use it too.
 */
import { rawDelete, rawGet, rawPut, rawScan } from '#labs/lab1/raw-api';
import { EMPTY_BYTES, compareBytes, copyBytes, printBytes } from '#kit/bytes';
import type { WriteBatch } from '#kit/engine';
import { TypeKVError, errorText } from '#kit/errors';
import type { Storage, StorageReader } from '#kit/storage';
import { readCommand, writeCommand } from '#kit/store/command';
import { versionOf } from '#kit/store/region';
import { RegionRefusal, epochNotMatch, regionNotFound } from '#kit/store/region-errors';
import type { RegionError } from '#kit/wire/error';
import type {
  Context,
  RawDeleteRequest,
  RawDeleteResponse,
  RawGetRequest,
  RawGetResponse,
  RawPutRequest,
  RawPutResponse,
  RawScanRequest,
  RawScanResponse,
} from '#kit/wire/kvrpc';
import type { Region } from '#kit/wire/meta';
import type { RaftCmdResponse, RaftRequestHeader } from '#kit/wire/raft-command';

import { RegionReader, endingAt } from './region-reader';
import type { Caller } from '#cluster/services/caller';
import type { Peer } from '#cluster/store/peer';
import type { ExecuteOptions } from '#cluster/store/policies';
import type { Store } from '#cluster/store/store';

/**
 * The raw requests on a store: lab1's handlers on replicated data. If a region rejects a request, the response has a
 * `regionError`. A request without a context goes to the region on this store that contains its key.
 */
export class KvService {
  private readonly regions: RegionAccess;

  /**
   * @param end the end of the raw keys. Writes from there on are refused, and scans end before it. Default: no end
   * @param namesRegionOfKey see `withRegionOfKey`
   */
  constructor(
    private readonly store: Store,
    private readonly end?: Uint8Array,
    private readonly namesRegionOfKey = false,
  ) {
    this.regions = new RegionAccess(store);
  }

  rawGet(request: RawGetRequest, caller?: Caller): Promise<RawGetResponse> {
    const refused = (regionError: RegionError): RawGetResponse => ({
      regionError: this.withRegionOfKey(regionError, request.key),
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
      caller,
    );
  }

  rawScan(request: RawScanRequest, caller?: Caller): Promise<RawScanResponse> {
    const refused = (regionError: RegionError): RawScanResponse => ({
      regionError: this.withRegionOfKey(regionError, request.startKey),
      error: '',
      kvs: [],
    });
    const check = (reader: RegionReader): void => reader.checkStart(request.startKey);
    return this.reading(
      this.regions.headerOf(request.context, request.startKey),
      check,
      (storage) => rawScan(storage, request),
      refused,
      caller,
    );
  }

  rawPut(request: RawPutRequest, caller?: Caller): Promise<RawPutResponse> {
    return this.writing(request, (storage) => rawPut(storage, request), caller);
  }

  rawDelete(request: RawDeleteRequest): Promise<RawDeleteResponse> {
    return this.writing(request, (storage) => rawDelete(storage, request));
  }

  private writing<Response extends { error: string }>(
    { context, key, value }: RawDeleteRequest & Partial<RawPutRequest>,
    write: (storage: Storage) => Promise<Response>,
    caller?: Caller,
  ): Promise<Response> {
    if (this.end !== undefined && compareBytes(key, this.end) >= 0)
      return Promise.resolve({ error: errorText(notRaw(this.end)) } as Response);
    const header = this.regions.headerOf(context, key);
    // The handler may reuse its own buffers while the write waits in a queue. Nobody changes those of the request.
    const keep = (bytes: Uint8Array): Uint8Array => (bytes === key || bytes === value ? bytes : copyBytes(bytes));
    const replicate = (batch: WriteBatch): Promise<void> =>
      this.regions.write(header, mapBytes(batch, keep), { caller });
    const storage = new RegionStorage(replicate, undefined);
    return orRefused(
      () => write(storage),
      (regionError) => ({ regionError: this.withRegionOfKey(regionError, key), error: '' }) as unknown as Response,
    );
  }

  /**
   * @param check throws a `RegionRefusal` if the keys are outside of the region. It runs before lab1's handler, for
   *   which such keys would be missing
   */
  private reading<Response>(
    header: RaftRequestHeader,
    check: (reader: RegionReader) => void,
    read: (storage: Storage) => Promise<Response>,
    refused: (error: RegionError) => Response,
    caller: Caller | undefined,
  ): Promise<Response> {
    return orRefused(async () => {
      const { reader } = await this.regions.snapshot(header);
      try {
        check(reader);
        const shared = reader.sharedView();
        const raw = this.end === undefined ? shared : endingAt(this.end, shared);
        return await read(new RegionStorage(() => refuseToWrite(), caller?.meter?.watch(raw) ?? raw));
      } finally {
        reader.close();
      }
    }, refused);
  }

  /**
   * Adds the region that now contains `key` to an `epochNotMatch` error, if this store has that region, as TinyKV does.
   * After a split, the error names only the half that refused the request, but the key may be in the other half.
   * Clients that do not ask the scheduler have no other way to find that half.
   */
  private withRegionOfKey(error: RegionError, key: Uint8Array): RegionError {
    const named = error.epochNotMatch?.currentRegions;
    if (!this.namesRegionOfKey || named === undefined) return error;
    const region = this.store.peer(this.store.regionOf(key))?.region;
    if (region === undefined || named.some(({ id }) => id === region.id)) return error;
    return { ...error, epochNotMatch: { currentRegions: [...named, region] } };
  }
}

function mapBytes(batch: WriteBatch, map: (bytes: Uint8Array) => Uint8Array): WriteBatch {
  return batch.map((operation) => {
    const key = map(operation.key);
    return operation.type === 'put' ? { ...operation, key, value: map(operation.value) } : { ...operation, key };
  });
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

/** The replicated data of one region as a `Storage`, for lab1's handlers. Created for each request. */
export class RegionStorage implements Storage {
  readonly #replicate: (batch: WriteBatch) => Promise<void>;
  readonly #snapshot: StorageReader | undefined;

  /**
   * @param replicate proposes a batch and completes when it is applied
   * @param snapshot the region's data as of now; `undefined` for a write request. Its owner closes it
   */
  constructor(replicate: (batch: WriteBatch) => Promise<void>, snapshot: StorageReader | undefined) {
    this.#replicate = replicate;
    this.#snapshot = snapshot;
  }

  start(): Promise<void> {
    return Promise.resolve();
  }

  stop(): Promise<void> {
    return Promise.resolve();
  }

  write(batch: WriteBatch): Promise<void> {
    return this.#replicate(batch);
  }

  reader(): StorageReader {
    if (this.#snapshot === undefined)
      throw new TypeKVError(
        'InvalidArgument',
        'a handler of a write request called reader(): only gets and scans may read',
      );
    return this.#snapshot;
  }
}

/** The methods of a store that its services use. `Store` implements them with Raft, and `MemoryStore` without. */
export interface RegionHost extends Pick<Store, 'execute' | 'leaderSnapshot' | 'leaderTerm' | 'regionOf'> {
  /** The store's peer of a region; `undefined` if it has none. */
  peer(regionId: number): Pick<Peer, 'region' | 'subscribeToWrites'> | undefined;
}

/** A snapshot of a region, and the term in which it was current. */
export interface RegionSnapshot {
  /** Sees only the data of the region. The receiver closes it. */
  readonly reader: RegionReader;
  readonly term: number;
}

/** Reads and writes the regions of a store through their logs, for the services of clients. */
export class RegionAccess {
  constructor(private readonly store: RegionHost) {}

  /**
   * The header for the commands of a request. Without a context, the request is for the region on this store that
   * contains `key`.
   */
  headerOf(context: Context | undefined, key: Uint8Array): RaftRequestHeader {
    const { regionId = 0, peer, regionEpoch, term = 0 } = context ?? {};
    if (regionId !== 0) return { regionId, peer, regionEpoch, term };
    const found = this.store.regionOf(key);
    return { regionId: found, peer, regionEpoch: this.store.peer(found)?.region.regionEpoch, term };
  }

  /**
   * A snapshot that sees every write that was acknowledged before the call.
   * @throws RegionRefusal; Unavailable
   */
  async snapshot(header: RaftRequestHeader): Promise<RegionSnapshot> {
    const { reader, response } = await this.store.execute(readCommand(header));
    checkAccepted(response);
    if (reader === undefined) throw new TypeKVError('InvalidArgument', 'a read was answered without a reader');
    try {
      return { reader: new RegionReader(reader, regionOf(header, response)), term: response.header!.currentTerm };
    } catch (error) {
      reader.close();
      throw error;
    }
  }

  /**
   * An unconfirmed local snapshot: see `Store.leaderSnapshot`. `undefined` if there is none, or if the region has split
   * since the header was made.
   */
  leaderSnapshot({ regionId, regionEpoch }: RaftRequestHeader): RegionSnapshot | undefined {
    const snapshot = this.store.leaderSnapshot(regionId);
    if (snapshot === undefined) return undefined;
    const { reader, region, term } = snapshot;
    if (regionEpoch === undefined || versionOf(region) === versionOf({ regionEpoch }))
      return { reader: new RegionReader(reader, region), term };
    reader.close();
    return undefined;
  }

  /**
   * Completes when the batch is applied.
   * @throws RegionRefusal if it is not, and never will be; Unavailable if that is not known
   */
  async write(header: RaftRequestHeader, batch: WriteBatch, options?: ExecuteOptions): Promise<void> {
    const { response } = await this.store.execute(writeCommand(header, batch), options);
    checkAccepted(response);
  }
}

function checkAccepted({ header }: RaftCmdResponse): void {
  if (header?.error !== undefined) throw new RegionRefusal(header.error);
}

/**
 * Returns the region that a snapshot read was answered from.
 *
 * @throws RegionRefusal if the response has no region, or if the region has split since the request was made. The other
 *   half may then have newer data on another store, so the client must look up the region again
 */
function regionOf({ regionId, regionEpoch }: RaftRequestHeader, { responses }: RaftCmdResponse): Region {
  const region = responses[0]?.snap?.region;
  if (region === undefined) throw new RegionRefusal(regionNotFound(regionId));
  if (regionEpoch !== undefined && versionOf(region) !== versionOf({ regionEpoch }))
    throw new RegionRefusal(epochNotMatch([region]));
  return region;
}
