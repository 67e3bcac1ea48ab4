import { ComputeRequest, ComputeResponse } from '#kit/wire/coprocessor';
import * as wire from '#kit/wire/kvrpc';

import type { Caller } from './caller';
import type { CallsOf, MessagesOf, MethodMessages } from './method-table';

/** A method of a store: its messages, and the properties on which clients and servers must agree. */
interface StoreMethod extends MethodMessages {
  /** The part of the course that adds the method. */
  readonly part: string;
  /**
   * Whether the method is idempotent, so that a client may retry a request that got no answer. True for reads. Also
   * true for all requests of transactions, because a store recognizes a duplicate by its start timestamp.
   */
  readonly isRepeatable: boolean;
}

/** The methods of a store that clients call. To add one, add it here and to the service in `proto/tinykvpb.proto`. */
export const STORE_METHODS = {
  rawGet: { request: wire.RawGetRequest, response: wire.RawGetResponse, part: 'lab1', isRepeatable: true },
  rawPut: { request: wire.RawPutRequest, response: wire.RawPutResponse, part: 'lab1', isRepeatable: false },
  rawDelete: { request: wire.RawDeleteRequest, response: wire.RawDeleteResponse, part: 'lab1', isRepeatable: false },
  rawScan: { request: wire.RawScanRequest, response: wire.RawScanResponse, part: 'lab1', isRepeatable: true },
  kvGet: { request: wire.GetRequest, response: wire.GetResponse, part: 'lab4b', isRepeatable: true },
  kvPrewrite: { request: wire.PrewriteRequest, response: wire.PrewriteResponse, part: 'lab4b', isRepeatable: true },
  kvCommit: { request: wire.CommitRequest, response: wire.CommitResponse, part: 'lab4b', isRepeatable: true },
  kvScan: { request: wire.ScanRequest, response: wire.ScanResponse, part: 'lab4c', isRepeatable: true },
  kvCheckTxnStatus: {
    request: wire.CheckTxnStatusRequest,
    response: wire.CheckTxnStatusResponse,
    part: 'lab4c',
    isRepeatable: true,
  },
  kvBatchRollback: {
    request: wire.BatchRollbackRequest,
    response: wire.BatchRollbackResponse,
    part: 'lab4c',
    isRepeatable: true,
  },
  kvResolveLock: {
    request: wire.ResolveLockRequest,
    response: wire.ResolveLockResponse,
    part: 'lab4c',
    isRepeatable: true,
  },
  kvTxnHeartBeat: {
    request: wire.TxnHeartBeatRequest,
    response: wire.TxnHeartBeatResponse,
    part: 'lab4c',
    isRepeatable: true,
  },
  kvCheckSecondaryLocks: {
    request: wire.CheckSecondaryLocksRequest,
    response: wire.CheckSecondaryLocksResponse,
    part: 'lab4c',
    isRepeatable: true,
  },
  kvScanLock: { request: wire.ScanLockRequest, response: wire.ScanLockResponse, part: 'lab4c', isRepeatable: true },
  kvGC: { request: wire.GCRequest, response: wire.GCResponse, part: 'lab4c', isRepeatable: true },
  coprocessor: { request: ComputeRequest, response: ComputeResponse, part: 'lab4c', isRepeatable: true },
  kvChanges: { request: wire.ChangesRequest, response: wire.ChangesResponse, part: 'lab6c', isRepeatable: true },
} as const satisfies Record<string, StoreMethod>;

/** The types of each method's request and response. */
export interface StoreMethods extends MessagesOf<typeof STORE_METHODS> {}

const READS: ReadonlySet<keyof StoreMethods> = new Set([
  'rawGet',
  'rawScan',
  'kvGet',
  'kvScan',
  'kvScanLock',
  'coprocessor',
]);

/** Whether a method changes nothing in a store. Its request is small, and its response can be large. */
export function isReadOnly(method: keyof StoreMethods): boolean {
  return READS.has(method);
}

/** The methods that read and write keys outside of transactions. */
export type RawMethods = Pick<StoreMethods, Extract<keyof StoreMethods, `raw${string}`>>;

/**
 * The store's methods as plain functions. The store implements them, and the gRPC server or the simulation calls them.
 * A request that waits in a queue is dropped when its `caller` leaves.
 */
export interface StoreCalls extends CallsOf<StoreMethods, [caller?: Caller]> {}

export interface RawCalls extends CallsOf<RawMethods> {}

/** The `retryable` error of a `kvResolveLock` that has resolved only a part of the transaction's locks. */
export const MORE_LOCKS = 'the transaction has more locks: repeat the request';
