import { printTimestamp } from './describe-call';
import type { TransactionView } from './explain-outcome';
import { type Values, printValues } from './program';

/** Describes the values that two clients and a reader have read. */
export function describeResults(before: Values, transactions: readonly TransactionView[], after: Values): string {
  return [
    'No order of the two transactions explains their results, and it is not write skew.',
    `  Before them: ${printValues(before)}.`,
    ...transactions.map((transaction, i) => `  Client ${i + 1} ${describeTransaction(transaction)}.`),
    `  After them: ${printValues(after)}.`,
  ].join('\n');
}

function describeTransaction(transaction: TransactionView): string {
  const { program, startTimestamp, read } = transaction;
  if (startTimestamp === undefined) return 'did not start';
  return (
    `${program.name}. It started at ${printTimestamp(startTimestamp)}, read ${printValues(read)}, and ` +
    `${describeEnd(transaction)}`
  );
}

function describeEnd({ program, read, outcome }: TransactionView): string {
  if (outcome === undefined) return 'crashed';
  if (outcome.kind !== 'committed') return 'was aborted';
  if (outcome.commitTimestamp === undefined) return 'wrote nothing';
  return `committed ${printValues(program.writes(read))} at ${printTimestamp(outcome.commitTimestamp)}`;
}
