import { printTimestamp } from '#kit/timestamp';

import type { Violation, WrongOperation } from '../snapshot-isolation-result';
import { type Transaction, settledAt } from '../transaction';
import type { TransactionHistory } from '../transaction-history';
import type { KeyState, TransactionEvidence } from './evidence';
import { printText } from './print-values';

/** Sentences that say what was expected, and what the requests found on the key: a lock, a version, or nothing. */
export function expectations(
  { transactions }: TransactionHistory,
  violation: Violation,
  evidence: TransactionEvidence,
  removal: Transaction | undefined,
): string[] {
  const { transactions: ids, wrong } = violation;
  const [first, second] = ids.map((id) => transactions.find((transaction) => transaction.id === id)!);
  if (wrong?.kind === 'read') return ofRead(first!, wrong, transactions, evidence, removal);
  if (wrong?.kind === 'write') return ofConflict(first!, second!, wrong.key, evidence);
  return [ofTimestamps(violation, first!, second)];
}

function ofRead(
  reader: Transaction,
  { key, expected }: WrongOperation & { kind: 'read' },
  transactions: readonly Transaction[],
  evidence: TransactionEvidence,
  removal: Transaction | undefined,
): string[] {
  const writer = transactions.find(({ id }) => id === expected);
  const read = `Expected the read of ${printText(key)} at ${printTimestamp(reader.startTimestamp)} to find`;
  if (writer === undefined) return [`${read} nothing: no commit had written it.`];
  const { commitTimestamp } = writer;
  const version =
    commitTimestamp === undefined
      ? `the version of ${evidence.nameOf(writer)}`
      : `version ${printTimestamp(commitTimestamp)}`;
  if (removal !== undefined) return [`${read} ${version}. The rollback of ${evidence.nameOf(removal)} has removed it.`];
  const met = evidence.foundBy(reader, 'read', key, writer);
  return [`${read} ${version}.`, ...(met === undefined ? [] : [LOCK_AT_READ[met]])];
}

const LOCK_AT_READ: Readonly<Record<KeyState, string>> = {
  lock: 'The writer still had its lock on the key: the answer must be this lock.',
  version: 'The key had no lock of the writer any more: this version was committed.',
  rollback: 'The writer was rolled back on this key, but has committed another one.',
  removed: 'The writer had locked the key, but its lock was gone, without a version.',
  nothing:
    'The writer had not locked the key yet. So its commit timestamp is too old: ' +
    'it must be newer than all of its prewrites.',
};

function ofConflict(first: Transaction, second: Transaction, key: string, evidence: TransactionEvidence): string[] {
  const expected = 'Expected only one of them to commit: each one started before the other one had committed.';
  const [met, other] = [
    evidence.foundBy(second, 'prewrite', key, first),
    evidence.foundBy(first, 'prewrite', key, second),
  ];
  const found = [met, other].find((state) => state === 'lock' || state === 'version');
  return [expected, ...(found === undefined ? [] : [LOCK_AT_PREWRITE[found]])];
}

const LOCK_AT_PREWRITE = {
  lock: 'The later prewrite met the lock of the other one: the answer must be this lock.',
  version: 'The later prewrite came after the commit of the other one: the answer must be a write conflict.',
};

function ofTimestamps({ anomaly, message }: Violation, left: Transaction, right: Transaction | undefined): string {
  if (anomaly === 'commit before start') return 'Expected a commit timestamp after the start timestamp.';
  if (right === undefined) return message;
  if (anomaly === 'duplicate timestamp')
    return 'Both received the same timestamp: expected that each timestamp is allocated once.';
  const [first, second] = settledAt(left) < right.beganAt ? [left, right] : [right, left];
  const last = printTimestamp(first.commitTimestamp ?? first.startTimestamp);
  return (
    'The second one began after the first one had ended. ' +
    `Expected a start timestamp after ${last}, found ${printTimestamp(second.startTimestamp)}.`
  );
}
