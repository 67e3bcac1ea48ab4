import { NO_RESPONSE, printAnswer } from '#harness/trace/print-answer';
import type { ModuleName, Modules } from '#harness/simulation/modules';
import type { MvccStore } from '#kit/mvcc/mvcc-transaction';
import { type PrintTimestamp, describeRequest as describe } from '#kit/mvcc/describe-requests';
import { describeResponse as describeKnown } from '#kit/mvcc/describe-responses';
import type {
  BatchRollbackRequest,
  BatchRollbackResponse,
  CheckTxnStatusRequest,
  CheckTxnStatusResponse,
  CommitRequest,
  CommitResponse,
  GetRequest,
  GetResponse,
  PrewriteRequest,
  PrewriteResponse,
  ResolveLockRequest,
  ResolveLockResponse,
  ScanRequest,
  ScanResponse,
} from '#kit/wire/kvrpc';

/** The requests of transactions, as a client of one region sends them. */
export interface TransactionRequests {
  kvGet(request: GetRequest): Promise<GetResponse>;
  kvPrewrite(request: PrewriteRequest): Promise<PrewriteResponse>;
  kvCommit(request: CommitRequest): Promise<CommitResponse>;
  kvScan(request: ScanRequest): Promise<ScanResponse>;
  kvBatchRollback(request: BatchRollbackRequest): Promise<BatchRollbackResponse>;
  kvCheckTxnStatus(request: CheckTxnStatusRequest): Promise<CheckTxnStatusResponse>;
  kvResolveLock(request: ResolveLockRequest): Promise<ResolveLockResponse>;
}

export type RequestName = keyof TransactionRequests;

/** A request handler of the solution. */
export type Handler = (store: MvccStore, request: never) => Promise<unknown>;

interface Code {
  load<Name extends ModuleName>(name: Name): Modules[Name];
}

/** Loads the handler of each request. */
const HANDLERS: Readonly<Record<RequestName, (code: Code) => Handler>> = {
  kvGet: (code) => code.load('#labs/lab4b/get').kvGet,
  kvPrewrite: (code) => code.load('#labs/lab4b/prewrite').kvPrewrite,
  kvCommit: (code) => code.load('#labs/lab4b/commit').kvCommit,
  kvScan: (code) => code.load('#labs/lab4c/scan').kvScan,
  kvBatchRollback: (code) => code.load('#labs/lab4c/batch-rollback').kvBatchRollback,
  kvCheckTxnStatus: (code) => code.load('#labs/lab4c/check-txn-status').kvCheckTxnStatus,
  kvResolveLock: (code) => code.load('#labs/lab4c/resolve-lock').kvResolveLock,
};

const NAMES = Object.keys(HANDLERS) as RequestName[];

export function loadHandler(code: Code, name: RequestName): Handler {
  return HANDLERS[name](code);
}

/** Describes a request for messages and reports. */
export function describeRequest<Name extends RequestName>(
  name: Name,
  request: Parameters<TransactionRequests[Name]>[0],
  print?: PrintTimestamp,
): string {
  return describe(name, request as never, print);
}

/** Builds a `TransactionRequests` whose methods all call `send`. */
export function makeRequests(send: (name: RequestName, request: never) => Promise<unknown>): TransactionRequests {
  const entries = NAMES.map((name) => [name, (request: never) => send(name, request)] as const);
  return Object.fromEntries(entries) as unknown as TransactionRequests;
}

/** Describes the response to a request. A solution may have returned any value. */
export function describeResponse(name: RequestName, response: unknown): string {
  if (response === undefined) return NO_RESPONSE;
  try {
    return describeKnown(name, response as never) ?? printAnswer(response, Infinity);
  } catch {
    return printAnswer(response, Infinity);
  }
}
