import { NoTransactions } from '#cluster/client/transactions/transaction-errors';
import { TransactionClient } from '#cluster/client/transactions/transaction-client';
import type { Security } from '#server/grpc/security';
import { ClusterClient, type ReachableCluster } from '#server/connect/cluster-client';
import { ClusterError } from '#server/system/cluster-error';
import { reachCluster } from '#server/connect/find-cluster';
import { securityOf } from '#server/directory/network-record';
import type { ProcessRuntime } from '#server/system/process-runtime';
import { SQL_CLIENT_OPTIONS } from '#cluster/profiles';
import { PROJECT_ROOT } from '#grader/root';
import { startHint, unreachableHint } from '#operations/cluster/code-hints';
import { printError } from '#cli/print';
import { findParts } from '#operations/solution-code';
import { UsageError } from '#grader/usage-error';
import { ModuleLoader } from '#harness/workers/loader/module-loader';
import { EMPTY_BYTES } from '#kit/bytes';
import { Unavailable } from '#kit/unavailable';
import { collectMemory, memoryOptions } from '#sql/memory/memory-options';

import type { ProtectionFlags } from './protection';
import type { SqlCode } from './sql-code';

export interface SqlFlags extends ProtectionFlags {
  readonly directory: string;
  readonly address?: string;
  readonly memory?: boolean;
  readonly allowOtherUsers?: boolean;
  readonly port: number;
  readonly solution: string;
}

/** The transactional data store on which a SQL server runs. */
export interface SqlData {
  readonly client: TransactionClient;
  /** Tells the user where the data is stored. */
  readonly description: string;
  /**
   * If the data is kept in memory: the parts of lab4 that were taken from the reference solution, because the student's
   * solution lacks them.
   */
  readonly fromReference?: readonly string[];
  /** The security settings of the cluster. */
  readonly security?: Security;
  close(): void;
}

/** The timeout for connecting to any store, in milliseconds. */
const CONNECT_MS = 2_000;

/** Connects to the running cluster. @throws UsageError if none runs */
export async function openCluster(flags: SqlFlags): Promise<SqlData> {
  const place = flags.address ?? flags.directory;
  const cluster = await find(flags);
  const client = cluster && new ClusterClient(cluster);
  const isReached = await client?.connection.reachesAny(CONNECT_MS).catch((error: Error) => {
    client.close();
    throw new UsageError(`The cluster ${place} does not answer: ${error.message}.`);
  });
  if (client !== undefined && isReached === true) {
    const security = securityOf(cluster!);
    return {
      client: transactionsOf(client),
      description: `the data are in the cluster ${place}`,
      ...(security && { security }),
      close: () => client.close(),
    };
  }
  client?.close();
  for (const line of unreachableHint(flags)) printError(line);
  throw new UsageError(
    `No cluster runs in ${place}. ${startHint(flags.directory)}\n` +
      'To try SQL without a cluster, and lose the data when the server stops, use --memory.',
  );
}

async function find(flags: SqlFlags): Promise<ReachableCluster | undefined> {
  // The certificate and its key are for SQL clients. Connecting to the cluster needs only the CA and the token.
  const { directory, address, ca, tokenFile } = flags;
  try {
    return await reachCluster({ directory, address, ca, tokenFile });
  } catch (error) {
    throw error instanceof ClusterError || error instanceof Unavailable ? new UsageError(error.message) : error;
  }
}

function transactionsOf(client: ClusterClient): TransactionClient {
  try {
    return client.transactions(SQL_CLIENT_OPTIONS);
  } catch (error) {
    throw error instanceof NoTransactions ? new UsageError(`SQL needs transactions: ${error.message}.`) : error;
  }
}

const TRANSACTION_PARTS = ['lab4a', 'lab4b', 'lab4c'];

/** Data in the memory of this process, with the transactions of a solution's lab4. */
export async function openMemory(
  solution: string,
  runtime: ProcessRuntime,
  code: Pick<SqlCode, 'sqlCoprocessor'>,
): Promise<SqlData> {
  const { folders, fromReference } = findParts(solution, TRANSACTION_PARTS, 'SQL in memory');
  const parts = new Map(Object.entries(folders));
  const loader = new ModuleLoader({ root: PROJECT_ROOT, parts, requireShared: require });
  const { load } = loader.instance({ forbidden: () => undefined, output: (line) => runtime.log(line) });
  const service = load('#cluster/transactions/transaction-service');
  const options = await memoryOptions(service.transactionCalls, runtime, Date.now, code.sqlCoprocessor(EMPTY_BYTES));
  const client = new TransactionClient(options);
  void collectMemory(options);
  const description = 'the data are in memory, and lost when the server stops';
  return { client, description, fromReference, close: () => undefined };
}
