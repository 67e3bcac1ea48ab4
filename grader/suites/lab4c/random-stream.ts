import { Draws } from '#grader/scenarios/draws';
import type { MvccRegion } from '#grader/scenarios/mvcc/mvcc-region';
import { RunData } from '#grader/scenarios/mvcc/settings';
import type { TransactionRequests } from '#grader/scenarios/mvcc/transaction-requests';
import { lockOnly, prewriteOf, put, remove } from '#grader/scenarios/transactions/requests';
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
    this.start = this.data.timestamp(10 * transaction);
    // Add the transaction's number, so that commit timestamps are unique. The middle term makes some transactions
    // commit after the next ones have started.
    this.commit = this.data.timestamp(10 * transaction + 10 * (transaction % 3) + transaction);
  }

  async send(client: TransactionRequests): Promise<unknown> {
    const { draws, start: startVersion, commit: commitVersion } = this;
    const kind = draws.below(14);
    if (kind < 5)
      return client.kvPrewrite(
        prewriteOf(startVersion, this.mutations(), { primary: this.primary(), ttlMs: this.data.ttlMs() }),
      );
    if (kind < 7) return client.kvCommit({ startVersion, commitVersion, keys: this.keys() });
    if (kind < 8) return client.kvBatchRollback({ startVersion, keys: this.keys() });
    if (kind < 10) return this.askStatus(client);
    if (kind < 11) return client.kvResolveLock({ startVersion, commitVersion: draws.oneIn(2) ? 0n : commitVersion });
    if (kind < 12) return client.kvGet({ key: this.key(), version: this.version() });
    return client.kvScan({
      startKey: this.key(),
      limit: draws.below(this.options.keys.length + 2),
      version: this.version(),
    });
  }

  /** Asks for the transaction's status, either at the current time or more than an hour later. */
  private async askStatus(client: TransactionRequests): Promise<void> {
    const currentTs = this.draws.oneIn(2) ? this.start + 1n : this.data.timestamp(1n << 40n);
    const { action } = await client.kvCheckTxnStatus({ primaryKey: this.primary(), lockTs: this.start, currentTs });
    if (action === Action.TTLExpireRollback) this.context.cover('an expired transaction was rolled back');
    if (action === Action.LockNotExistRollback) this.context.cover('a transaction without a lock was rolled back');
  }

  private mutations(): Mutation[] {
    const value = this.data.value(this.draws.oneIn(5) ? '' : `by ${this.start}`);
    return this.keys().map((key) => this.draws.oneOf([put(key, value), put(key, value), remove(key), lockOnly(key)]));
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

  private version(): bigint {
    return this.start + BigInt(this.draws.between(-5, 35));
  }
}
