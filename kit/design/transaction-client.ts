/** The interface between the transaction client of lab7c and its environment. */
import type { Runtime } from '#kit/runtime';
import type {
  BatchRollbackRequest,
  BatchRollbackResponse,
  CheckTxnStatusRequest,
  CheckTxnStatusResponse,
  CommitRequest,
  CommitResponse,
  LockInfo,
  Mutation,
  PrewriteRequest,
  PrewriteResponse,
  ResolveLockRequest,
  ResolveLockResponse,
} from '#kit/wire/kvrpc';

/** A transaction that has finished its reads, and wants to write. */
export interface PendingTransaction {
  readonly startTimestamp: bigint;
  /** The time of `runtime.now()` at which the client asked for the start timestamp. */
  readonly beganAtMs: number;
  /** At least one put or delete, in ascending order of keys. No key appears twice. */
  readonly mutations: readonly Mutation[];
}

export type Outcome =
  /** All writes take effect at `commitTimestamp`. */
  | { readonly kind: 'committed'; readonly commitTimestamp: bigint }
  /** No write takes effect, now or later. */
  | { readonly kind: 'aborted' }
  /** The client could not find out. All writes take effect, or none. */
  | { readonly kind: 'unknown' };

/** What you write. One call runs at a time, but work that a call has started continues after it has returned. */
export interface CommitClient {
  commit(transaction: PendingTransaction): Promise<Outcome>;
  /**
   * A read has met these locks: at least one, of any transactions. Removes those that can be removed. Afterwards the
   * caller pauses and reads again, and calls `resolve` again if it still meets locks.
   */
  resolve(locks: readonly LockInfo[]): Promise<void>;
}

/** The requests of lab4 that change something. */
export interface Requests {
  kvPrewrite: Pick<PrewriteRequest, 'mutations' | 'primaryLock' | 'startVersion' | 'lockTtl'>;
  kvCommit: Pick<CommitRequest, 'keys' | 'startVersion' | 'commitVersion'>;
  kvBatchRollback: Pick<BatchRollbackRequest, 'keys' | 'startVersion'>;
  kvCheckTxnStatus: Pick<CheckTxnStatusRequest, 'primaryKey' | 'lockTs' | 'currentTs'>;
  kvResolveLock: Pick<ResolveLockRequest, 'startVersion' | 'commitVersion'>;
}

export interface Responses {
  kvPrewrite: Pick<PrewriteResponse, 'errors'>;
  kvCommit: Pick<CommitResponse, 'error'>;
  kvBatchRollback: Pick<BatchRollbackResponse, 'error'>;
  kvCheckTxnStatus: Pick<CheckTxnStatusResponse, 'lockTtl' | 'commitVersion' | 'action'>;
  kvResolveLock: Pick<ResolveLockResponse, 'error'>;
}

export type Method = keyof Requests;

/** How one request ended. */
export type Reply<Response> =
  | { readonly kind: 'answered'; readonly response: Response }
  /** This request was not executed, and never will be: the store is down, or the region was split. */
  | { readonly kind: 'refused' }
  /** No answer came. The request was executed, or will be executed later, or never. */
  | { readonly kind: 'unknown' };

/** A request without an answer ends as `unknown` after this time at the latest. */
export const REQUEST_TIMEOUT_MS = 250;

/** Everything that a client has. No method repeats a request, and no failure of the network rejects a promise. */
export interface ClientHost {
  /** Its clock is unrelated to the clock of the timestamps, and to those of other clients. */
  readonly runtime: Runtime;
  /** Asks the oracle for a timestamp that is greater than all earlier ones. */
  timestamp(): Promise<Reply<bigint>>;
  /**
   * The id of the key's region, from the client's cache. A split replaces a region by two regions with new ids. A
   * request to the old id is refused, and that refusal updates the cache.
   */
  regionOf(key: Uint8Array): number;
  /** Sends one request. All its keys belong to `region`. The region executes it atomically. */
  send<Name extends Method>(region: number, method: Name, request: Requests[Name]): Promise<Reply<Responses[Name]>>;
}

/** The export `createClient` of `lab7c/client.ts`. It is called after each start of a client. */
export type CreateClient = (host: ClientHost) => CommitClient;
