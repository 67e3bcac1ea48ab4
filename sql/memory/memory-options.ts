import { RegionRequests } from '#cluster/client/region-requests';
import { NotOffered } from '#cluster/client/request-refused';
import type { StoreConnection } from '#cluster/client/store-connection';
import { GarbageCollector } from '#cluster/client/transactions/garbage-collector';
import type { TransactionOptions } from '#cluster/client/transactions/transaction-options';
import { DurableBound } from '#cluster/scheduler/durable-bound';
import { TimestampOracle } from '#cluster/scheduler/timestamp-oracle';
import { MemoryStore } from '#cluster/transactions/memory-store';
import type { transactionCalls } from '#cluster/transactions/transaction-service';
import { EMPTY_BYTES } from '#kit/bytes';
import { NotImplemented } from '#kit/errors';
import { composeTimestamp } from '#kit/timestamp';
import type { SqlRuntime } from '#sql/catalogue/schema-node';
import { sqlCoprocessor } from '#sql/coprocessor/coprocessor';

/**
 * How far ahead the timestamp oracle reserves timestamps. Nothing is persisted in memory mode, so the window can be
 * large.
 */
const TIMESTAMPS_AHEAD_MS = 1_000_000;

/**
 * Creates the options of a transaction client whose data is in the memory of this process.
 * @param calls creates the transaction service of a store, with the code of lab4
 * @param now milliseconds since 1970
 */
export async function memoryOptions(
  calls: typeof transactionCalls,
  runtime: SqlRuntime,
  now: () => number,
  coprocessor = sqlCoprocessor(EMPTY_BYTES),
): Promise<TransactionOptions> {
  const store = await MemoryStore.started();
  const oracle = new TimestampOracle(new DurableBound<number>(0, async () => undefined), TIMESTAMPS_AHEAD_MS, now);
  const timestamp = async (): Promise<bigint> => composeTimestamp(await oracle.allocate());
  const service = calls(store, { timestamp }, { coprocessor, runtime }) as unknown as Record<
    string,
    (request: unknown) => Promise<never>
  >;
  const connection: StoreConnection = {
    async call(_, method, request) {
      try {
        return { kind: 'answered', response: await service[method]!(request) };
      } catch (error) {
        // As with a real store, the SQL server then reads the range itself.
        throw method === 'coprocessor' && error instanceof NotImplemented ? new NotOffered(error.message) : error;
      }
    },
  };
  const requests = new RegionRequests({ connection, regions: async (key) => store.regionWith(key), runtime });
  return { requests, timestamp, runtime, usesOnePhaseCommit: true };
}

/** Runs the garbage collection of old MVCC versions for as long as the process runs. */
export async function collectMemory(options: TransactionOptions): Promise<never> {
  const collector = new GarbageCollector(options, { updateGcSafePoint: async (safePoint) => safePoint });
  for (;;) await collector.collect();
}
