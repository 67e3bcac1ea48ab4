import { NoTransactions } from '#cluster/client/transactions/transaction-errors';
import { TransactionClient } from '#cluster/client/transactions/transaction-client';
import type { Security } from '#server/grpc/security';
import type { ClusterClient } from '#server/connect/cluster-client';
import { NotRunning } from '#server/connect/find-cluster';
import type { ProcessRuntime } from '#server/system/process-runtime';
import { SQL_CLIENT_OPTIONS } from '#cluster/profiles';
import { PROJECT_ROOT } from '#grader/root';
import { connectCommand } from '#operations/cluster-place';
import { findParts } from '#operations/solution-code';
import { UsageError } from '#grader/usage-error';
import { ModuleLoader } from '#harness/workers/loader/module-loader';
import { EMPTY_BYTES } from '#kit/bytes';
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

const MEMORY_HINT = 'To try SQL without a cluster, and lose the data when the server stops, use --memory.';

/** Connects to the running cluster. @throws UsageError if that fails */
export async function openCluster({ directory, address, ca, tokenFile }: SqlFlags): Promise<SqlData> {
  // The certificate and its key are for SQL clients. Connecting to the cluster needs only the CA and the token.
  const client = await connectCommand({ directory, address, ca, tokenFile }).catch((error: Error) => {
    throw error.cause instanceof NotRunning ? new UsageError(`${error.message}\n${MEMORY_HINT}`) : error;
  });
  const { security } = client;
  return {
    client: transactionsOf(client),
    description: `the data are in the cluster ${address ?? directory}`,
    ...(security && { security }),
    close: () => client.close(),
  };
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
