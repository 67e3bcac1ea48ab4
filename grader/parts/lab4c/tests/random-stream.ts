import { Draws } from '#grader/parts/scenarios/draws';
import type { MvccRegion } from '#grader/parts/scenarios/mvcc/mvcc-region';
import { RunData } from '#grader/parts/scenarios/mvcc/settings';
import { MUCH_LATER } from '#grader/parts/scenarios/mvcc/timestamps';
import type { TransactionRequests } from '#grader/parts/scenarios/mvcc/transaction-requests';
import { lockOnly, prewriteOf, put, remove } from '#grader/parts/scenarios/transactions/requests';
import type { ScenarioContext } from '#harness/scenario/context';
import { purpose } from '#harness/simulation/choices/choices';
import { Action, type Mutation } from '#kit/wire/kvrpc';

const REQUESTS = purpose('transactions: requests');

export interface StreamOptions {
  readonly requests: number;
  readonly transactions: number;
  readonly keys: readonly string[];
  /** The maximum number of keys in one request. Default: 2. */
  readonly requestKeysMax?: number;
}

/**
 * Sends random requests, one after the other, as a new client. All clients of a run use the same transactions. A
 * request depends only on its own draws: a shrunk run leaves out requests, and the others stay as they are.
 */
export async function sendRandomRequests(
  context: ScenarioContext,
  region: MvccRegion,
  clientId: number,
  options: StreamOptions,
): Promise<void> {
  const client = region.client();
  for (let i = 1; i <= options.requests; i++) {
    if (!context.shouldRun(clientId, i)) continue;
    await context.untilDue(clientId, i);
    const draws = new Draws(context, REQUESTS, clientId * 1000 + i);
    // Later requests belong to later transactions. Otherwise most would fail with a conflict on newer records.
    const transaction = 1 + Math.floor((i * (options.transactions - 1)) / options.requests) + draws.below(2);
    await new RandomRequest(context, draws, options, transaction).send(client);
  }
}

class RandomRequest {
  private readonly data: RunData;
  private readonly start: bigint;
  private readonly commit: bigint;

  constructor(
    private readonly context: ScenarioContext,
    private readonly draws: Draws,
    private readonly options: StreamOptions,
    private readonly transaction: number,
  ) {
    this.data = new RunData(context);
    this.start = this.data.timestamp(this.data.step * BigInt(10 * transaction));
    // Add the transaction's number, so that commit timestamps are unique. The middle term makes some transactions
    // commit after the next ones have started.
    this.commit = this.data.timestamp(this.data.step * BigInt(10 * transaction + 10 * (transaction % 3) + transaction));
  }

  async send(client: TransactionRequests): Promise<unknown> {
    const { draws, start: startVersion, commit: commitVersion } = this;
    const kind = draws.weighted({ prewrite: 5, commit: 2, rollback: 1, status: 2, resolve: 1, get: 1, scan: 2 });
    if (kind === 'prewrite')
      return client.kvPrewrite(
        prewriteOf(startVersion, this.mutations(), { primary: this.primary(), ttlMs: this.data.ttlMs() }),
      );
    if (kind === 'commit') return client.kvCommit({ startVersion, commitVersion, keys: this.keys() });
    if (kind === 'rollback') return client.kvBatchRollback({ startVersion, keys: this.keys() });
    if (kind === 'status') return this.askStatus(client);
    if (kind === 'resolve')
      return client.kvResolveLock({ startVersion, commitVersion: draws.oneIn(2) ? 0n : commitVersion });
    if (kind === 'get') return client.kvGet({ key: this.key(), version: this.version() });
    return client.kvScan({
      startKey: this.key(),
      limit: draws.below(this.options.keys.length + 2),
      version: this.version(),
    });
  }

  /** Asks for the transaction's status, either at the current time or more than an hour later. */
  private async askStatus(client: TransactionRequests): Promise<void> {
    const currentTs = this.draws.oneIn(2) ? this.start + 1n : this.data.timestamp(MUCH_LATER);
    const { action } = await client.kvCheckTxnStatus({ primaryKey: this.primary(), lockTs: this.start, currentTs });
    if (action === Action.TTLExpireRollback) this.context.cover('an expired transaction was rolled back');
    if (action === Action.LockNotExistRollback) this.context.cover('a transaction without a lock was rolled back');
  }

  private mutations(): Mutation[] {
    const value = this.data.value(this.draws.oneIn(5) ? '' : `by ${this.start}`);
    return this.keys().map((key) => {
      const mutations = { put: put(key, value), remove: remove(key), lockOnly: lockOnly(key) };
      return mutations[this.draws.weighted({ put: 2, remove: 1, lockOnly: 1 })];
    });
  }

  private primary(): Uint8Array {
    const { keys } = this.options;
    return this.data.key(keys[this.transaction % keys.length]!);
  }

  private keys(): Uint8Array[] {
    const { keys, requestKeysMax = 2 } = this.options;
    return this.draws.some(keys, this.draws.between(1, requestKeysMax)).map((key) => this.data.key(key));
  }

  private key(): Uint8Array {
    return this.data.key(this.draws.oneOf(this.options.keys));
  }

  /** A timestamp from just before the transaction's start until after the next three transactions have started. */
  private version(): bigint {
    return this.start + this.data.step * BigInt(this.draws.between(-5, 35));
  }
}
