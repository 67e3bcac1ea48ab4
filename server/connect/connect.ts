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
import { ClusterClient } from './cluster-client';
import { placeInEnvironment, reachCluster } from './find-cluster';
import { textOf as decodeUtf8 } from '#kit/bytes';
import { Unavailable } from '#kit/unavailable';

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
  /** The file with the cluster's token. Default: the environment variable `TYPEKV_TOKEN_FILE`. */
  readonly tokenFile?: string;
  /** The maximum time of a read, a write or a transaction with all its retries, in milliseconds. Default 30,000. */
  readonly timeoutMs?: number;
}

/** How long `connect` tries to reach a store before it fails, in milliseconds. */
const CONNECT_MS = 2_000;

/**
 * Connects to a running cluster.
 * @throws Unavailable if there is none, if another cluster answers at its addresses, or if the addresses belong to
 *   different clusters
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
  const cluster = await reachCluster({ directory, address, ca, tokenFile });
  if (cluster === undefined)
    throw new Unavailable(`there is no cluster in ${directory}: start one with npx typekv cluster`);
  const client = new ClusterClient(cluster);
  const isReached = await client.connection.reachesAny(CONNECT_MS).catch((error: Error) => {
    client.close();
    throw new Unavailable(error.message);
  });
  if (isReached) return new Database(client, timeoutMs);
  client.close();
  throw new Unavailable(
    `the cluster ${address === undefined ? `in ${directory}` : `at ${address}`} does not run: ` +
      'start it with npx typekv cluster',
  );
}

/** Decodes UTF-8 bytes. Passes `undefined` through, so it can be called with the result of `get`. */
export function textOf<Value extends Uint8Array | undefined>(
  bytes: Value,
): Value extends Uint8Array ? string : string | undefined;
export function textOf(bytes: Uint8Array | undefined): string | undefined {
  return bytes && decodeUtf8(bytes);
}
