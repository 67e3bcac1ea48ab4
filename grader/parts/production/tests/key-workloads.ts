/**
 * Clients of single keys, with awkward keys and with empty and large values. One workload uses raw requests, the other
 * one a transaction per operation. Both histories must be linearizable.
 */
import type { CallResult } from '#cluster/client/store-connection';
import type { ClientTransaction } from '#cluster/client/transactions/client-transaction';
import type { TransactionClient } from '#cluster/client/transactions/transaction-client';
import type { TransactionOptions } from '#cluster/client/transactions/transaction-options';
import { COPIER_PREFIX, RAW_KEYS_END } from '#cluster/keys/key-ranges';
import { drawKeys } from '#grader/parts/scenarios/awkward-data';
import { Draws } from '#grader/parts/scenarios/draws';
import { ClientWorkload, type WorkloadClient } from '#grader/parts/scenarios/store/client-workload';
import type { ScenarioContext } from '#harness/scenario/context';
import { clientClasses } from '#harness/scenario/store/client-classes';
import { clientRuntime } from '#harness/scenario/store/client-runtime';
import { SimulatedConnection } from '#harness/scenario/store/simulated-connection';
import { StoreClient } from '#harness/scenario/store/store-client';
import { CrashingClient } from '#harness/scenario/transactions/crashing-client';
import { purpose } from '#harness/simulation/choices/choices';
import type { SimulatedClient } from '#harness/simulation/simulated-client';
import { EMPTY_BYTES, concatBytes } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';
import { Unavailable } from '#kit/unavailable';
import { type RawRequest, printRawRequest, rawRequestFacts } from '#harness/trace/print-request';

import { LARGE_COMMAND_BYTES, type ProductionCluster } from './production-cluster';

const KEYS = purpose('production: keys');
const SIZE = purpose('production: size of a value');

/**
 * The size of a large value. A store lets two writes of this size be in flight at a time, and makes a third one wait.
 */
export const LARGE_VALUE_BYTES = 12 * LARGE_COMMAND_BYTES;

export class KeyWorkloads {
  readonly raw: ClientWorkload;
  readonly transactional: ClientWorkload;
  /** The keys that the workload of raw requests uses. */
  readonly rawKeys: readonly Uint8Array[];
  /** While this is set, all values are large. */
  private writesLarge = false;

  constructor(
    private readonly context: ScenarioContext,
    cluster: ProductionCluster,
  ) {
    const { group, code } = cluster;
    const draws = new Draws(context, KEYS);
    const describe = (): string => group.describe();
    const valueFor = this.valueFor.bind(this);
    const newRawClient = (): WorkloadClient =>
      new StoreClient(context.simulation, context.client(), group, { tracksStores: true }, { code, end: RAW_KEYS_END });
    this.rawKeys = drawKeys(draws, 4);
    this.raw = new ClientWorkload(
      context,
      { newClient: newRawClient, describe },
      { clients: 3, everyMs: 200, keys: this.rawKeys, valueFor },
    );
    this.transactional = new ClientWorkload(
      context,
      { newClient: () => new OneKeyTransactions(context, cluster), describe },
      { clients: 3, everyMs: 250, keys: drawKeys(draws, 3), valueFor },
    );
  }

  private valueFor(unique: Uint8Array, client: number, operation: number): Uint8Array {
    const size = this.context.simulation.choices.choose(SIZE, client, operation, 24);
    if (size === 0 || this.writesLarge) return concatBytes(unique, new Uint8Array(LARGE_VALUE_BYTES).fill(0xff));
    return size <= 2 ? EMPTY_BYTES : unique;
  }

  /** Many raw writes at the same moment. The stores batch small ones, and let large ones wait. */
  burst(size: 'small' | 'large'): Promise<void> {
    this.writesLarge = size === 'large';
    const done = this.raw.burst(3, 'put');
    this.writesLarge = false;
    return done;
  }
}

/** The options of a transaction client that runs the code under test and never crashes. */
export function clientOptions(
  { simulation }: ScenarioContext,
  { group, scheduler, code, options }: ProductionCluster,
  client: SimulatedClient,
): TransactionOptions {
  const runtime = new CrashingClient(simulation).runtime(clientRuntime(simulation, client.id));
  const connection = new SimulatedConnection(client, group);
  const requests = new (clientClasses(code).RegionRequests)({
    tracksStores: true,
    connection,
    regions: group.regionsFor(client),
    runtime,
  });
  const timestamps = scheduler.clientFor(client);
  return {
    ...options,
    requests,
    runtime,
    timestamp: () => timestamps.timestamp(),
    safePoint: () => timestamps.gcSafePoint(),
  };
}

/** Runs each operation as a transaction. Its keys have their own prefix, so the scans of other workloads miss them. */
class OneKeyTransactions implements WorkloadClient {
  private readonly client: SimulatedClient;
  private readonly transactions: TransactionClient;
  private reads = 0;

  constructor(context: ScenarioContext, cluster: ProductionCluster) {
    this.client = context.client();
    const options = { ...clientOptions(context, cluster, this.client), keyPrefix: COPIER_PREFIX };
    this.transactions = new (clientClasses(cluster.code).TransactionClient)(options);
  }

  get id(): number {
    return this.client.id;
  }

  /** Reads a key. The calls alternate between a transaction and `getNewest`, which needs no timestamp. */
  get(key: Uint8Array): Promise<CallResult<Uint8Array | null>> {
    const raw = { verb: 'get', key } as const;
    if (++this.reads % 2 === 0) return this.run(raw, async (transaction) => (await transaction.get(key)) ?? null);
    return this.operation(raw, async () => ({
      kind: 'answered',
      response: (await this.transactions.getNewest(key)) ?? null,
    }));
  }

  put(key: Uint8Array, value: Uint8Array): Promise<CallResult<undefined>> {
    return this.run({ verb: 'put', key, value }, (transaction) => void transaction.put(key, value));
  }

  delete(key: Uint8Array): Promise<CallResult<undefined>> {
    return this.run({ verb: 'delete', key }, (transaction) => void transaction.delete(key));
  }

  scan(start: Uint8Array, limit: number): Promise<CallResult<KeyValue[]>> {
    return this.run({ verb: 'scan', key: start, limit }, (transaction) => transaction.scan({ start, limit }));
  }

  private run<Result>(
    raw: RawRequest,
    work: (transaction: ClientTransaction) => Promise<Result> | Result,
  ): Promise<CallResult<Result>> {
    return this.operation<Result>(raw, async () => {
      const transaction = await this.transactions.begin();
      const response = await work(transaction);
      const { kind } = await transaction.commit();
      return kind === 'committed' ? { kind: 'answered', response } : { kind: kind === 'aborted' ? 'refused' : kind };
    });
  }

  /**
   * Runs a client operation, and reports an `Unavailable` error as a refusal. That is safe because only reads throw
   * this error, so nothing was written.
   */
  private operation<Result>(raw: RawRequest, run: () => Promise<CallResult<Result>>): Promise<CallResult<Result>> {
    const attempt = (): Promise<CallResult<Result>> =>
      run().catch((error: unknown) => {
        if (error instanceof Unavailable) return { kind: 'refused' };
        throw error;
      });
    // Without a verb, a story does not tell the transaction as a raw request.
    const request = () => ({ ...rawRequestFacts(raw), verb: undefined });
    return this.client.operation(`transaction: ${printRawRequest(raw)}`, attempt, undefined, { request });
  }
}
