import { NO_RESPONSE, printAnswer } from '#harness/trace/print-answer';
import type { ModuleName, Modules } from '#harness/simulation/modules';
import type { MvccStore } from '#kit/mvcc/mvcc-transaction';
import { describeRequest } from '#kit/mvcc/describe-requests';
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
import { type CallNote, type ResultNote, returns } from '#harness/trace/facts';
import { requestFacts } from '#harness/trace/print-request';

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

export { describeRequest };

/** The texts of `tracedCall` for a direct call of a handler. */
export function handlerTexts(
  method: RequestName,
  request: unknown,
): { call(): CallNote; result(response: unknown): ResultNote } {
  const what = (): string => `${method}: ${describeRequest(method, request as never)}`;
  return {
    call: () => ({ what: what(), method, request: requestFacts({ method, request }) }),
    result: (response) => returns(describeResponse(method, response)),
  };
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
