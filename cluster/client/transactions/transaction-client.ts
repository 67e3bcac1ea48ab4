import { Backoff } from '#cluster/client/backoff';
import { MAX_TIMESTAMP } from '#kit/mvcc/keys';
import { decomposeTimestamp } from '#kit/timestamp';
import { Unavailable } from '#kit/unavailable';

import { ClientTransaction } from './client-transaction';
import type { CommitOutcome } from './commit-outcome';
import { EarlyTimestamps } from './early-timestamps';
import { EarlyTransaction } from './early-transaction';
import { KeySpace } from '#cluster/keys/key-space';
import { LockResolver } from './lock-resolver';
import { readKey } from './snapshot-reads';
import { NotCommitted, OutcomeUnknown } from './transaction-errors';
import { type TransactionOptions, transactionOptions } from './transaction-options';

/** The default time for a transaction with all its repetitions, in milliseconds. */
const RUN_MS = 30_000;

/** Begins transactions on a cluster. */
export class TransactionClient {
  private readonly options: Required<TransactionOptions>;
  private readonly resolver: LockResolver;
  private readonly early: EarlyTimestamps | undefined;

  constructor(options: TransactionOptions) {
    this.options = transactionOptions(options);
    this.resolver = new LockResolver(this.options);
    this.early = this.options.usesEarlyTimestamps ? new EarlyTimestamps(this.options) : undefined;
  }

  /** @throws Unavailable if the scheduler does not answer */
  async begin(): Promise<ClientTransaction> {
    const beganAt = this.options.runtime.now();
    return new ClientTransaction(this.options, this.resolver, await this.options.timestamp(), beganAt);
  }

  /**
   * Begins a transaction without a request to the scheduler, for work that can be repeated: see `EarlyTransaction`.
   * @returns `undefined` if there is no timestamp for it
   */
  beginEarly(): EarlyTransaction | undefined {
    const taken = this.early?.take();
    return taken && new EarlyTransaction(this.options, this.resolver, taken.timestamp, taken.requestedAt);
  }

  /**
   * Reads the data as of an earlier start timestamp of the same cluster. The transaction counts as old as the timestamp
   * is.
   * @throws Unavailable if the scheduler does not answer
   */
  async beginAt(startTimestamp: bigint): Promise<ClientTransaction> {
    const now = this.options.runtime.now();
    const ageMs =
      decomposeTimestamp(await this.options.timestamp()).physicalMs - decomposeTimestamp(startTimestamp).physicalMs;
    return new ClientTransaction(this.options, this.resolver, startTimestamp, now - ageMs);
  }

  /**
   * The newest value of one key; `undefined` if the key does not exist. It needs no timestamp, so it is one request
   * instead of two. Several such reads are no snapshot. For the errors, see `ClientTransaction`.
   */
  async getNewest(key: Uint8Array): Promise<Uint8Array | undefined> {
    const stored = new KeySpace(this.options.keyPrefix).stored(key);
    const { response, locks } = await readKey(this.options, stored, MAX_TIMESTAMP);
    // Others may write the key again and again. A transaction waits only for those that began before it.
    if (locks.length > 0) return (await this.begin()).get(key);
    return response.notFound ? undefined : response.value;
  }

  /**
   * Calls `work` with a new transaction, and commits it. If it cannot commit, for example because of a conflict, `work`
   * is called again with another transaction. So `work` should have no effect besides the transaction. If it throws, or
   * rolls the transaction back, nothing is written.
   *
   * @param timeoutMs after this time it is not repeated again
   * @returns the result of `work`
   * @throws NotCommitted, OutcomeUnknown; and what `work` throws
   */
  async run<Result>(work: (transaction: ClientTransaction) => Promise<Result>, timeoutMs = RUN_MS): Promise<Result> {
    const { runtime } = this.options;
    const deadline = runtime.now() + timeoutMs;
    const backoff = new Backoff(runtime);
    for (;;) {
      const { outcome, result } = await this.attempt(work);
      if (outcome.kind === 'committed') return result as Result;
      if (outcome.kind === 'unknown') throw new OutcomeUnknown('the commit has no answer: it may have taken effect');
      if (runtime.now() >= deadline) throw new NotCommitted(`the transaction was not committed: ${outcome.reason}`);
      await backoff.wait();
    }
  }

  private async attempt<Result>(
    work: (transaction: ClientTransaction) => Promise<Result>,
  ): Promise<{ readonly outcome: CommitOutcome; readonly result?: Result }> {
    let transaction: ClientTransaction | undefined;
    try {
      transaction = await this.begin();
      const result = await work(transaction);
      return {
        result,
        outcome: transaction.hasEnded ? { kind: 'committed', commitTimestamp: undefined } : await transaction.commit(),
      };
    } catch (error) {
      transaction?.rollback();
      // Only reads throw it: nothing was written.
      if (error instanceof Unavailable) return { outcome: { kind: 'aborted', reason: error.message } };
      throw error;
    }
  }
}
