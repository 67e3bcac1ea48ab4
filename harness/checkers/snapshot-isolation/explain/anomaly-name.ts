import type { AnomalyName, Violation, WrongOperation } from '../snapshot-isolation-result';
import type { Transaction } from '../transaction';
import type { TransactionHistory } from '../transaction-history';
import { type CycleFound, isOfTime } from './anomaly-cycle';
import type { TransactionEvidence } from './evidence';

/**
 * Names an anomaly: by its cause if that is certain, otherwise by its cycle of dependencies, otherwise as the timestamp
 * check named it.
 *
 * @param violation the violation that the timestamp check found
 * @param cycle the cycle that the violation belongs to
 */
export function nameOfAnomaly(
  history: TransactionHistory,
  violation: Violation,
  cycle: CycleFound | undefined,
  evidence: TransactionEvidence,
): AnomalyName {
  if (removalOf(history, violation, evidence) !== undefined) return 'dirty rollback';
  // If a cycle needs session order or real-time order, its name is less specific than the name from the timestamp
  // check, so it is not used.
  if (cycle !== undefined && !isOfTime(cycle)) return cycle.anomaly;
  return violation.anomaly === 'stale read' && wasSeenBefore(history, violation) ? 'time travel' : violation.anomaly;
}

/** The transaction whose rollback removed the version that the reader should have found. */
export function removalOf(
  history: TransactionHistory,
  { wrong }: Violation,
  evidence: TransactionEvidence,
): Transaction | undefined {
  const writer = expectedWriter(history, wrong);
  return writer === undefined ? undefined : evidence.removedBy(writer, wrong!.key);
}

function expectedWriter(
  { transactions }: TransactionHistory,
  wrong: WrongOperation | undefined,
): Transaction | undefined {
  return wrong?.kind === 'read' ? transactions.find(({ id }) => id === wrong.expected) : undefined;
}

/** Whether the version that the reader missed was read by a transaction that ended before the reader began. */
function wasSeenBefore(history: TransactionHistory, { transactions: [readerId], wrong }: Violation): boolean {
  const writer = expectedWriter(history, wrong);
  if (writer === undefined) return false;
  const { key } = wrong!;
  const { footprints } = history;
  const reader = history.transactions.find(({ id }) => id === readerId)!;
  const value = footprints.find(({ transaction }) => transaction === writer)!.writes.get(key);
  // If the missed version is a delete, it is impossible to tell who has seen it, because several transactions may have
  // deleted the key.
  if (typeof value !== 'string') return false;
  return footprints.some(
    ({ transaction, reads }) => transaction.endedAt < reader.beganAt && reads.get(key)?.value === value,
  );
}
