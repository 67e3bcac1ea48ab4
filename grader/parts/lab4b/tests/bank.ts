import { indented } from '#grader/parts/scenarios/describe';
import { Draws } from '#grader/parts/scenarios/draws';
import { MvccRegion } from '#grader/parts/scenarios/mvcc/mvcc-region';
import { committedPut } from '#grader/parts/scenarios/mvcc/records';
import type { TransactionRequests } from '#grader/parts/scenarios/mvcc/transaction-requests';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { purpose } from '#harness/simulation/choices/choices';
import type { CheckSubject } from '#harness/verdict/subject';
import { bytesOf } from '#kit/bytes';
import { describeKeyError } from '#kit/mvcc/describe-requests';
import { printTimestamp } from '#kit/timestamp';
import { contradictsDisk } from '#grader/parts/scenarios/transactions/harm';
import { commitOf, getAt, prewriteOf, put } from '#grader/parts/scenarios/transactions/requests';
import { printEnds } from '#kit/print-ends';

const WORKLOAD = purpose('transfers');
const ACCOUNTS = ['alice', 'bob', 'carol'];
const START_BALANCE = 10;
const TOTAL = START_BALANCE * ACCOUNTS.length;
const TRANSFERS = 3;
const AUDITS = 4;
/** The backoff before a client retries. */
const PAUSE_MS = 1;

interface Transfer {
  readonly from: string;
  readonly to: string;
  readonly amount: number;
}

/** A transfer whose prewrite has succeeded. */
interface DecidedTransfer extends Transfer {
  readonly start: bigint;
  readonly commit: bigint;
  /** The balances that it has read, by account. */
  readonly read: Readonly<Record<string, number>>;
}

/**
 * Bank accounts in one region. The clients need no recovery (lab4c): none crashes, so every lock is released by its
 * owner.
 */
export class Bank {
  private now = 2n;
  /** In the order of their commit timestamps. The last commits may still be in flight. */
  private readonly decided: DecidedTransfer[] = [];
  /** Describes each committed transfer with its effect. */
  private readonly committed: string[] = [];

  private constructor(
    private readonly context: ScenarioContext,
    private readonly region: MvccRegion,
  ) {}

  static async start(context: ScenarioContext): Promise<Bank> {
    const region = await MvccRegion.start(
      context,
      ACCOUNTS.flatMap((name) => committedPut(name, `${START_BALANCE}`, 1n, 2n)),
    );
    context.injectFaults([region.store], { untilMs: 20 });
    context.describeProgress = () => region.records.join('\n');
    return new Bank(context, region);
  }

  async transferRepeatedly(): Promise<void> {
    const client = this.context.client();
    const requests = this.region.client(client);
    const draws = new Draws(this.context, WORKLOAD, client.id);
    for (let i = 1; i <= TRANSFERS; i++) {
      const [from, to] = draws.some(ACCOUNTS, 2) as [string, string];
      const transfer = { from, to, amount: draws.between(1, 3) };
      if (!this.context.shouldRun(client.id, i)) continue;
      await this.context.untilDue(client.id, i);
      while (!(await this.transfer(requests, transfer))) {
        this.context.cover('a transfer was started again');
        await this.context.simulation.sleep(PAUSE_MS);
      }
    }
  }

  /** @returns false if the transfer conflicted with another transaction; then nothing was written */
  private async transfer(requests: TransactionRequests, transfer: Transfer): Promise<boolean> {
    const { from, to, amount } = transfer;
    const start = ++this.now;
    const before = [await this.balance(requests, from, start), await this.balance(requests, to, start)] as const;
    const mutations = [put(from, `${before[0] - amount}`), put(to, `${before[1] + amount}`)];
    const prewrite = prewriteOf(start, mutations);
    const prewritten = await requests.kvPrewrite(prewrite);
    if (prewritten.errors.length > 0) return false;
    const commit = ++this.now;
    this.decided.push({ ...transfer, start, commit, read: { [from]: before[0], [to]: before[1] } });
    const { error } = await requests.kvCommit(commitOf(start, commit, from, to));
    const text = `transaction ${start}: ${amount} from ${from}, who had ${before[0]}, to ${to}, who had ${before[1]}`;
    check(
      error === undefined,
      'latches',
      () =>
        `The prewrite of ${text}, had no errors. Nobody rolls back transactions here, so expected that it ` +
        'can commit. ' +
        `Found the error ${describeKeyError(error!)}. Another request has replaced its lock.`,
      // The refusal is merely cautious if the transaction still has its locks.
      () => ({
        transaction: printTimestamp(start),
        unsafe: contradictsDisk('kvPrewrite', prewrite, prewritten, this.region.store.disk.tree),
      }),
    );
    this.committed.push(`${text}; committed at ${commit}`);
    return true;
  }

  /** Reads a balance, and retries while the account is locked. */
  private async balance(requests: TransactionRequests, account: string, timestamp: bigint): Promise<number> {
    for (;;) {
      const { error, value } = await requests.kvGet(getAt(timestamp, account));
      if (error === undefined) return Number(String.fromCharCode(...value));
      this.context.cover('a read waited for a lock');
      await this.context.simulation.sleep(PAUSE_MS);
    }
  }

  /** Adds up all accounts at one timestamp, while transfers are in flight. */
  async auditRepeatedly(): Promise<void> {
    const requests = this.region.client();
    for (const _ of this.context.inputs.steps('audits', AUDITS)) {
      const timestamp = ++this.now;
      const balances = await this.balances(requests, timestamp);
      const total = balances.reduce((sum, balance) => sum + balance);
      const found = ACCOUNTS.map((account, j) => `${account} ${balances[j]}`).join(', ');
      check(
        total === TOTAL,
        'reads of locked keys',
        () =>
          `Expected that all accounts have ${TOTAL} together at ${printTimestamp(timestamp)}, found ${total}: ` +
          `${found}. ${this.history()}`,
        () => ({ ...this.firstWrongRead(balances, timestamp), unsafe: true }),
      );
      await this.context.simulation.sleep(PAUSE_MS);
    }
  }

  private async balances(requests: TransactionRequests, timestamp: bigint): Promise<number[]> {
    const balances: number[] = [];
    for (const account of ACCOUNTS) balances.push(await this.balance(requests, account, timestamp));
    return balances;
  }

  /** Checks that the final balances reflect exactly the committed transfers. */
  async checkBalances(): Promise<void> {
    const timestamp = ++this.now;
    const balances = await this.balances(this.region.client(), timestamp);
    for (const [i, account] of ACCOUNTS.entries()) {
      const expected = this.balanceBefore(account, timestamp);
      check(
        balances[i] === expected,
        'write conflicts',
        () =>
          `Expected that ${account} has ${expected} after all transfers, found ${balances[i]}: ` +
          `a transfer was lost. ${this.history()}`,
        () => ({ ...this.firstWrongRead(balances, timestamp), unsafe: true }),
      );
    }
  }

  /** The balance that the transfers with earlier commit timestamps should have left. */
  private balanceBefore(account: string, timestamp: bigint): number {
    const change = ({ from, to, amount }: Transfer): number =>
      (to === account ? amount : 0) - (from === account ? amount : 0);
    const earlier = this.decided.filter(({ commit }) => commit < timestamp);
    return earlier.reduce((balance, transfer) => balance + change(transfer), START_BALANCE);
  }

  /**
   * Tells the report where the wrong `balances` come from: the first transfer that has built on a wrong balance of such
   * an account, or else the transaction that has read them at `timestamp`.
   */
  private firstWrongRead(balances: readonly number[], timestamp: bigint): CheckSubject {
    const account = ACCOUNTS.find((name, i) => balances[i] !== this.balanceBefore(name, timestamp))!;
    const transfer = this.decided.find(
      ({ read, commit }) =>
        commit < timestamp && account in read && read[account] !== this.balanceBefore(account, commit),
    );
    return { key: printEnds(bytesOf(account)), transaction: printTimestamp(transfer?.start ?? timestamp) };
  }

  private history(): string {
    return (
      `Each account had ${START_BALANCE}. The transfers in the order of their commits:\n` +
      `${indented(this.committed.join('\n') || 'none')}`
    );
  }
}
