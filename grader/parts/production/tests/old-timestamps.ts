/** The steps of `production/failover` about time: transactions below the safe point, and timestamps that leap. */
import { RequestRefused } from '#cluster/client/request-refused';
import type { ClientTransaction } from '#cluster/client/transactions/client-transaction';
import type { TransactionClient } from '#cluster/client/transactions/transaction-client';
import { SQL_PREFIX, TRANSACTION_PREFIX } from '#cluster/keys/key-ranges';
import type { SchedulerCallClient } from '#cluster/scheduler/scheduler-call-client';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { clientClasses } from '#harness/scenario/store/client-classes';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { bytesOf, concatBytes } from '#kit/bytes';
import { lockKey } from '#kit/mvcc/keys';
import type { SchedulerClient } from '#kit/scheduler-client';
import { composeTimestamp, decomposeTimestamp, printTimestamp } from '#kit/timestamp';
import { Unavailable } from '#kit/unavailable';
import { ComputeRequest } from '#kit/wire/coprocessor';
import { ChangesRequest } from '#kit/wire/kvrpc';

import { clientOptions } from './key-workloads';
import { type ProductionCluster, hasSql } from './production-cluster';

const KEY = bytesOf('old');
const YEAR_MS = 365 * 24 * 3_600_000;
const POLL_MS = 500;

/** Repeats a request until the cluster is available. */
export async function retried<Result>(request: () => Promise<Result>): Promise<Result> {
  for (;;) {
    try {
      return await request();
    } catch (error) {
      if (!(error instanceof Unavailable)) throw error;
    }
  }
}

/** A client whose clock has stood still, as that of a suspended machine. So only the stores can stop it. */
export class SuspendedClient {
  private readonly options: ReturnType<typeof clientOptions>;
  private readonly transactions: TransactionClient;
  private readonly scheduler: SchedulerClient;
  private startTimestamp = 0n;

  constructor(
    private readonly context: ScenarioContext,
    cluster: ProductionCluster,
  ) {
    const client = context.client();
    this.options = { ...clientOptions(context, cluster, client), lifetimeMs: 10 * YEAR_MS };
    this.transactions = new (clientClasses(cluster.code).TransactionClient)(this.options);
    this.scheduler = cluster.scheduler.clientFor(client);
  }

  /** Takes a snapshot that has a key, deletes the key, and waits until no store has a trace of it. */
  async fallBehind(): Promise<void> {
    await this.transactions.run(async (transaction) => transaction.put(KEY, KEY));
    this.startTimestamp = await retried(() => this.scheduler.timestamp());
    await this.transactions.run(async (transaction) => transaction.delete(KEY));
    const deletedBefore = await retried(() => this.scheduler.timestamp());
    // Read all the time, so that some reads meet the collection.
    while ((await retried(() => this.scheduler.gcSafePoint())) < deletedBefore) await this.readOnce();
    for (let i = 0; i < 3; i++) await this.readOnce();
    const found = await this.transactions.run((transaction) => transaction.get(KEY));
    check(
      found === undefined,
      'snapshot isolation',
      () => 'A deleted key has its old value after a collection.',
      alwaysUnsafe,
    );
  }

  private async readOnce(): Promise<void> {
    const found = await (await this.begin()).get(KEY).catch(ifUnavailable);
    check(
      found !== undefined,
      'snapshot isolation',
      () => 'An old transaction did not find a key of its snapshot.',
      alwaysUnsafe,
    );
    await this.context.simulation.sleep(POLL_MS);
  }

  /** Checks that each kind of request is refused at the old timestamp. */
  async checkRefused(): Promise<void> {
    const { context } = this;
    const requests: Record<string, (transaction: ClientTransaction) => Promise<unknown>> = {
      get: (transaction) => transaction.get(KEY),
      scan: (transaction) => transaction.scan({ limit: 1 }),
      'batch get': (transaction) => transaction.batchGet([KEY, bytesOf('other')]),
      prewrite: async (transaction) => {
        transaction.put(KEY, KEY);
        if ((await transaction.commit()).kind !== 'committed') throw new Unavailable('not committed');
      },
      ...(hasSql(context) && { 'coprocessor request': () => this.compute() }),
      ...(context.hasPart('lab6c') && { 'change feed': () => this.readChanges() }),
    };
    const checks = Object.entries(requests).map(async ([name, request]) => {
      const outcome = await request(await this.begin()).catch(ifUnavailable);
      check(
        outcome === 'unavailable',
        'snapshot isolation',
        () => `A store has answered a ${name} at ${printTimestamp(this.startTimestamp)}, below the safe point.`,
        alwaysUnsafe,
      );
    });
    await Promise.all(checks);
  }

  private begin(): Promise<ClientTransaction> {
    return retried(() => this.transactions.beginAt(this.startTimestamp));
  }

  private async compute(): Promise<void> {
    const [start, end] = [concatBytes(SQL_PREFIX, KEY), concatBytes(SQL_PREFIX, KEY, KEY)];
    const fields = { ranges: [{ start, end }], startTs: this.startTimestamp };
    const { kind } = await this.options.requests.send('coprocessor', lockKey(start), (context) =>
      ComputeRequest.create({ context, ...fields }),
    );
    if (kind !== 'answered') throw new Unavailable('no answer');
  }

  private async readChanges(): Promise<void> {
    const startKey = concatBytes(TRANSACTION_PREFIX, KEY);
    const { kind } = await this.options.requests.send('kvChanges', lockKey(startKey), (context) =>
      ChangesRequest.create({ context, startKey, fromVersion: this.startTimestamp }),
    );
    if (kind !== 'answered') throw new Unavailable('no answer');
  }

  /**
   * Moves the timestamps a year ahead of all clocks, as the import of an export from such a cluster does. They must
   * then advance at the speed of a clock, because the TTL of locks is measured with them.
   */
  async leapAhead(): Promise<void> {
    const nowMs = async (): Promise<number> =>
      decomposeTimestamp(await retried(() => this.scheduler.timestamp())).physicalMs;
    const targetMs = (await nowMs()) + YEAR_MS;
    const scheduler = this.scheduler as SchedulerCallClient;
    await retried(() => scheduler.advanceTimestamps(composeTimestamp({ physicalMs: targetMs, logical: 0 })));
    await this.context.simulation.sleep(POLL_MS);
    const passedMs = (await nowMs()) - targetMs;
    check(
      passedMs > POLL_MS / 2 && passedMs < YEAR_MS / 2,
      'linearizability',
      () => `${POLL_MS} ms after the timestamps were advanced, they are ${passedMs} ms after the requested time.`,
      () => ({ unsafe: passedMs < 0 }),
    );
    await this.writeAhead(composeTimestamp({ physicalMs: targetMs + YEAR_MS, logical: 0 }));
  }

  /** A store must follow the leap, but not a client: its rollback record would block the key for a year. */
  private async writeAhead(startVersion: bigint): Promise<void> {
    const key = concatBytes(TRANSACTION_PREFIX, KEY);
    const reply = await this.options.requests
      .send('kvBatchRollback', lockKey(key), (context) => ({ context, startVersion, keys: [key] }))
      .catch((error: unknown) => {
        if (!(error instanceof RequestRefused)) throw error;
      });
    check(
      reply?.kind !== 'answered',
      'snapshot isolation',
      () => `A store has answered a rollback at ${printTimestamp(startVersion)}, a year after the scheduler's time.`,
      alwaysUnsafe,
    );
    await this.transactions.run(async (transaction) => transaction.put(KEY, KEY));
  }
}

function ifUnavailable(error: unknown): 'unavailable' {
  if (error instanceof Unavailable) return 'unavailable';
  throw error;
}
