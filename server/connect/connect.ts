/**
 * The client for programs, which the packages `typekv` and `typekv-client` export:
 *
 * ```ts
 * const db = await connect();
 * await db.put('greeting', 'hello');
 * console.log(textOf(await db.get('greeting')));
 * await db.close();
 * ```
 */
import { NotRunning, placeInEnvironment, reachCluster } from './find-cluster';
import { textOf as decodeUtf8 } from '#kit/bytes';
import { TypeKVError } from '#kit/errors';
import { Unavailable } from '#kit/unavailable';
import { ClusterError } from '#server/system/cluster-error';

import { Database } from './database';

export type { Bytes, Data, ScanOptions, Transaction } from './data';
export type { Database } from './database';
export type { KeyValue } from '#kit/engine';
export { NoTransactions, NotCommitted, OutcomeUnknown } from '#cluster/client/transactions/transaction-errors';
export { RequestRefused } from '#cluster/client/request-refused';
export { TypeKVError } from '#kit/errors';
export { Unavailable } from '#kit/unavailable';

export interface ConnectOptions {
  /** The directory of the cluster. Default `.cluster`, as in `npx typekv cluster`. */
  readonly directory?: string;
  /**
   * The address of one of the cluster's stores, such as `10.0.0.1:20160`, or several separated by commas. Default: the
   * environment variable `TYPEKV_ADDRESS`.
   */
  readonly address?: string;
  /** The file with the CA certificate, if connections use TLS. Default: the environment variable `TYPEKV_CA`. */
  readonly ca?: string;
  /**
   * The file with the cluster's token. Default: the environment variable `TYPEKV_TOKEN_FILE`, or the token of the
   * cluster's directory.
   */
  readonly tokenFile?: string;
  /**
   * The maximum time of `connect`, and of a read, a write or a transaction with all its retries, in milliseconds.
   * Default 30,000.
   */
  readonly timeoutMs?: number;
}

/**
 * Connects to a running cluster. It waits up to `timeoutMs` for stores that do not answer, and fails at once if waiting
 * cannot help.
 * @throws Unavailable if it cannot connect. The message names the cause, such as a stopped cluster, a certificate, the
 *   token, a file that cannot be read, or too many open files
 * @throws TypeKVError `InvalidArgument` if `timeoutMs` is not a positive number
 */
export async function connect(options: ConnectOptions = {}): Promise<Database> {
  const environment = placeInEnvironment();
  const {
    directory = '.cluster',
    timeoutMs = 30_000,
    ca = environment.ca,
    tokenFile = environment.tokenFile,
  } = options;
  // An explicit directory takes precedence over an address in the environment.
  const { address = options.directory === undefined ? environment.address : undefined } = options;
  if (!(timeoutMs > 0))
    throw new TypeKVError('InvalidArgument', `timeoutMs must be a positive number of milliseconds, not ${timeoutMs}`);
  try {
    return new Database(await reachCluster({ directory, address, ca, tokenFile }, timeoutMs), timeoutMs);
  } catch (error) {
    if (error instanceof NotRunning)
      throw new Unavailable(`${error.message}: start ${error.isMissing ? 'one' : 'it'} with npx typekv cluster`);
    throw error instanceof ClusterError ? new Unavailable(error.message, { cause: error }) : error;
  }
}

/** Decodes UTF-8 bytes. Passes `undefined` through, so it can be called with the result of `get`. */
export function textOf<Value extends Uint8Array | undefined>(
  bytes: Value,
): Value extends Uint8Array ? string : string | undefined;
export function textOf(bytes: Uint8Array | undefined): string | undefined {
  return bytes && decodeUtf8(bytes);
}
