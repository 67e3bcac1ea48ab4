import { KvClient } from '#cluster/client/kv-client';
import { RegionRequests } from '#cluster/client/region-requests';
import type { CallResult, StoreConnection } from '#cluster/client/store-connection';
import { TransactionClient } from '#cluster/client/transactions/transaction-client';
import { FAST_COMMITS } from '#cluster/profiles';
import type { ClusterClient } from '#server/connect/cluster-client';
import { ProcessRuntime } from '#server/system/process-runtime';
import { RAW_KEYS_END, TRANSACTION_PREFIX } from '#cluster/keys/key-ranges';

import { checkFound, type MeasuredDatabase, SCANNED_ENTRIES, VALUE } from './measured-database';

/** The timeout is short, so that a request without an answer does not outlast the measurement. */
const TIMEOUT_MS = 5_000;

export class TypeKVDatabase implements MeasuredDatabase {
  private readonly keys: KvClient;
  private readonly transactions: TransactionClient;

  /** @param connection how requests reach the stores. Default: as TypeKV's own client sends them */
  constructor(cluster: ClusterClient, connection: StoreConnection = cluster.connection) {
    const requests = { ...cluster.requests({ timeoutMs: TIMEOUT_MS }), connection };
    this.keys = new KvClient(requests, RAW_KEYS_END);
    this.transactions = new TransactionClient({
      requests: new RegionRequests(requests),
      runtime: new ProcessRuntime(() => undefined),
      timestamp: () => cluster.scheduler!.timestamps.next(),
      safePoint: () => cluster.scheduler!.client.gcSafePoint(),
      keyPrefix: TRANSACTION_PREFIX,
      lockWaitMs: TIMEOUT_MS,
      ...FAST_COMMITS,
    });
  }

  async put(key: Uint8Array): Promise<void> {
    answerOf(await this.keys.put({ key, value: VALUE }));
  }

  async get(key: Uint8Array): Promise<void> {
    checkFound(answerOf(await this.keys.get({ key }))?.length ?? 0, VALUE.length);
  }

  async scan(startKey: Uint8Array): Promise<void> {
    checkFound(answerOf(await this.keys.scan({ startKey, limit: SCANNED_ENTRIES })).length, SCANNED_ENTRIES);
  }

  async transaction(keys: readonly Uint8Array[]): Promise<void> {
    const transaction = await this.transactions.begin();
    for (const key of keys) transaction.put(key, VALUE);
    const outcome = await transaction.commit();
    if (outcome.kind !== 'committed')
      throw new Error(outcome.kind === 'aborted' ? outcome.reason : 'no answer to a commit');
  }
}

function answerOf<Response>(result: CallResult<Response>): Response {
  if (result.kind !== 'answered') throw new Error(`a request ended as ${result.kind}`);
  return result.response;
}
