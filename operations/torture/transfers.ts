import type { ClientTransaction } from '#cluster/client/transactions/client-transaction';
import type { CommitOutcome } from '#cluster/client/transactions/commit-outcome';
import type { TransactionClient } from '#cluster/client/transactions/transaction-client';
import { checkTimestamps } from '#harness/checkers/snapshot-isolation/timestamp-sweep';
import type { Transaction } from '#harness/checkers/snapshot-isolation/transaction';
import { RecordedTransaction } from '#harness/scenario/transactions/recorded-transaction';
import { Unavailable } from '#kit/unavailable';

import type { Findings } from './findings';
import { transactionKey } from './key-space';
import type { Observe } from './pause-check';

const ACCOUNTS = 16;
const FIRST_BALANCE = 100;
/** Each transfer writes this padding into a new record, so that regions grow and split. */
const PADDING = '.'.repeat(50);
const STEPS = 20_000_000;

/**
 * Clients that transfer money between accounts in different regions. Money neither appears nor disappears, and all
 * transactions together have snapshot isolation.
 */
export class Transfers {
  readonly transactions: Transaction[] = [];
  /** The longest time between two commits, in milliseconds. */
  longestGapMs = 0;
  private lastCommit: number | undefined;
  private positions = 0;
  private begun = 0;

  constructor(
    private readonly client: TransactionClient,
    private readonly random: () => number,
    private readonly findings: Findings,
    private readonly observe: Observe,
  ) {}

  /** Opens the accounts. @returns whether they are open */
  async open(): Promise<boolean> {
    const end = await this.run(0, (transaction) => {
      for (const account of accounts()) transaction.put(account, valueOf(FIRST_BALANCE, 'open'));
      return Promise.resolve();
    });
    return end === 'committed';
  }

  async transfer(client: number): Promise<CommitOutcome['kind']> {
    const from = Math.floor(this.random() * ACCOUNTS);
    const to = (from + 1 + Math.floor(this.random() * (ACCOUNTS - 1))) % ACCOUNTS;
    const amount = 1 + Math.floor(this.random() * 10);
    const name = `${client}.${++this.begun}`;
    return this.run(client, async (transaction) => {
      const [source, target] = [accountKey(from), accountKey(to)];
      const left = balanceOf(await transaction.get(source)) - amount;
      const right = balanceOf(await transaction.get(target)) + amount;
      transaction.put(source, valueOf(left, name));
      transaction.put(target, valueOf(right, name));
      transaction.put(transactionKey(this.random(), `record/${name}`), `${amount}${PADDING}`);
    });
  }

  /** Reads all accounts, and a few records. */
  audit(client: number): Promise<CommitOutcome['kind']> {
    return this.run(client, async (transaction) => {
      const read = accounts().map(async (account) => [account, await transaction.get(account)] as const);
      const problem = sumProblem(new Map(await Promise.all(read)));
      if (problem !== undefined) this.findings.add(`a transaction read ${problem}`);
      await transaction.scan({ start: transactionKey(this.random(), ''), limit: 20 });
    });
  }

  /** Adds a finding if the transactions do not have snapshot isolation. */
  check(): void {
    const result = checkTimestamps(this.transactions, { maxSteps: STEPS });
    if (result.verdict === 'violation')
      this.findings.add(`no snapshot isolation: ${result.anomaly}. ${result.message}`);
    if (result.verdict === 'unknown')
      this.findings.add(`the checker of snapshot isolation found no answer in ${STEPS} steps`);
  }

  private async run(
    client: number,
    body: (transaction: RecordedTransaction) => Promise<void>,
  ): Promise<CommitOutcome['kind']> {
    const beganAt = ++this.positions;
    let transaction = undefined as ClientTransaction | undefined;
    let recorded = undefined as RecordedTransaction | undefined;
    let outcome: CommitOutcome;
    try {
      const attempt = async (): Promise<CommitOutcome> => {
        transaction = await this.client.begin();
        recorded = new RecordedTransaction(transaction, () => undefined);
        await body(recorded);
        return transaction.commit();
      };
      outcome = await this.observe(attempt, ({ kind }) => (kind === 'unknown' ? 'commit: unknown' : undefined));
    } catch (error) {
      if (!(error instanceof Unavailable)) throw error;
      transaction?.rollback();
      outcome = { kind: 'aborted', reason: error.message };
    }
    if (outcome.kind === 'committed') this.committed();
    if (transaction !== undefined && recorded !== undefined)
      this.transactions.push({
        id: this.transactions.length + 1,
        client,
        startTimestamp: transaction.startTimestamp,
        commitTimestamp: outcome.kind === 'committed' ? outcome.commitTimestamp : undefined,
        status: outcome.kind === 'unknown' ? 'indeterminate' : outcome.kind,
        beganAt,
        endedAt: outcome.kind === 'unknown' ? Infinity : ++this.positions,
        operations: recorded.operations,
      });
    return outcome.kind;
  }

  private committed(): void {
    const now = performance.now();
    this.longestGapMs = Math.max(this.longestGapMs, now - (this.lastCommit ?? now));
    this.lastCommit = now;
  }
}

/** Describes the accounts among the entries if their sum is wrong. */
export function sumProblem(entries: ReadonlyMap<string, string | null>): string | undefined {
  const sum = accounts().reduce((total, account) => total + balanceOf(entries.get(account) ?? null), 0);
  return sum === ACCOUNTS * FIRST_BALANCE ? undefined : `accounts with the sum ${sum}, not ${ACCOUNTS * FIRST_BALANCE}`;
}

function accountKey(number: number): string {
  return transactionKey(number / ACCOUNTS, 'account');
}

function accounts(): string[] {
  return Array.from({ length: ACCOUNTS }, (_, number) => accountKey(number));
}

/** Encodes a balance together with its writer, so that all written values are distinct. */
function valueOf(balance: number, writer: string): string {
  return `${balance} by ${writer}`;
}

function balanceOf(value: string | null): number {
  return value === null ? NaN : Number(value.split(' ')[0]);
}
