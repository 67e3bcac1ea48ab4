import type { Transaction } from '#harness/checkers/snapshot-isolation/transaction';
import { bytesOf, printBytes } from '#kit/bytes';
import { printTimestamp } from '#kit/timestamp';

import type { TransactionLog } from './transaction-log';

/**
 * All transactions of a run, one per line, in the order of their start timestamps: `482.0 to 493.0 client 1,
 * transaction 1: read "a" = nothing, …`
 */
export function describeTransactions(log: TransactionLog): string {
  const all = log.soFar();
  const inOrder = [...all.transactions].sort((left, right) => (left.startTimestamp < right.startTimestamp ? -1 : 1));
  return inOrder
    .map(
      (transaction) => `${describeTime(transaction)}  ${all.nameOf(transaction)}: ${describeOperations(transaction)}`,
    )
    .join('\n');
}

function describeTime({ startTimestamp, commitTimestamp, status }: Transaction): string {
  const start = printTimestamp(startTimestamp);
  if (status === 'aborted') return `${start}, rolled back`;
  const end = commitTimestamp === undefined ? '' : ` to ${printTimestamp(commitTimestamp)}`;
  return `${start}${end}${status === 'committed' ? '' : ', outcome unknown'}`;
}

function describeOperations({ operations }: Transaction): string {
  const described = operations.map((operation) => {
    if (operation.kind === 'scan')
      return `scanned ${operation.entries.map(({ key }) => printKey(key)).join(' ') || 'nothing'}`;
    const { kind, key, value } = operation;
    if (kind === 'write')
      return value === null ? `deleted ${printKey(key)}` : `wrote ${printKey(key)} = ${printKey(value)}`;
    return `read ${printKey(key)} = ${value === null ? 'nothing' : printKey(value)}`;
  });
  return described.join(', ') || 'nothing';
}

function printKey(text: string): string {
  return printBytes(bytesOf(text));
}
