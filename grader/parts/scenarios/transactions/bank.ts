import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { RecordedTransaction } from '#harness/scenario/transactions/recorded-transaction';
import { alwaysUnsafe } from '#harness/verdict/cause';

/** One account per region. */
export const ACCOUNTS = ['a/account', 'e/account', 'm/account', 't/account'] as const;
const OPENING_BALANCE = 100;
const TOTAL = OPENING_BALANCE * ACCOUNTS.length;

/**
 * The number of the transaction in which client 1 opens the accounts. If shrinking removes this transaction, all
 * balances start at 0.
 */
export const OPENING = 0;

/**
 * Encodes a balance together with its writer, so that every written value is unique: `90 (client 2, transaction 5)`.
 */
function valueOf(balance: number, writer: string): string {
  return `${balance} (${writer})`;
}

function balanceOf(value: string | null): number {
  return Number.parseInt(value ?? '0', 10);
}

export function openAccounts(transaction: RecordedTransaction, writer: string): void {
  for (const account of ACCOUNTS) transaction.put(account, valueOf(OPENING_BALANCE, writer));
}

export interface Transfer {
  readonly from: string;
  readonly to: string;
  readonly amount: number;
}

/** Transfers money between two accounts. Balances may become negative. */
export async function transfer(
  transaction: RecordedTransaction,
  { from, to, amount }: Transfer,
  writer: string,
): Promise<void> {
  const source = balanceOf(await transaction.get(from));
  const target = balanceOf(await transaction.get(to));
  transaction.put(from, valueOf(source - amount, writer));
  transaction.put(to, valueOf(target + amount, writer));
}

/** Checks that the balances in a snapshot add up to the constant total. */
export async function checkTotal(
  transaction: RecordedTransaction,
  context: Pick<ScenarioContext, 'leavesOut'>,
): Promise<void> {
  const expected = context.leavesOut(1, OPENING) ? 0 : TOTAL;
  const found: string[] = [];
  let total = 0;
  for (const account of ACCOUNTS) {
    const value = await transaction.get(account);
    found.push(`${account} = ${value ?? 'nothing'}`);
    total += balanceOf(value);
  }
  if (total !== expected) transaction.checkIsolation();
  check(
    total === expected,
    'total balance',
    () =>
      `A transaction read all accounts in one snapshot. Expected the total ${expected}, found ${total}: ` +
      `${found.join(', ')}.`,
    alwaysUnsafe,
  );
}
