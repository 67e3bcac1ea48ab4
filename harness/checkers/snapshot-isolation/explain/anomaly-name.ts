import type { AnomalyName, Violation, WrongOperation } from '../snapshot-isolation-result';
import type { Transaction } from '../transaction';
import type { TransactionHistory } from '../transaction-history';
import { type CycleFound, isOfTime } from './anomaly-cycle';
import type { TransactionEvidence } from './evidence';

/**
 * The name of an anomaly: its cause if that is certain, else the name of its cycle of dependencies, else what the
 * timestamps show.
 *
 * @param violation found by the timestamps
 * @param cycle to which it belongs
 */
export function nameOfAnomaly(
  history: TransactionHistory,
  violation: Violation,
  cycle: CycleFound | undefined,
  evidence: TransactionEvidence,
): AnomalyName {
  if (removalOf(history, violation, evidence) !== undefined) return 'dirty rollback';
  // The name of a cycle in time says less than what the timestamps show.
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

/** Whether a transaction that had ended before the reader began had read the version that the reader did not find. */
function wasSeenBefore(history: TransactionHistory, { transactions: [readerId], wrong }: Violation): boolean {
  const writer = expectedWriter(history, wrong);
  if (writer === undefined) return false;
  const { key } = wrong!;
  const { footprints } = history;
  const reader = history.transactions.find(({ id }) => id === readerId)!;
  const value = footprints.find(({ transaction }) => transaction === writer)!.writes.get(key);
  // Several transactions may have deleted the key.
  if (typeof value !== 'string') return false;
  return footprints.some(
    ({ transaction, reads }) => transaction.endedAt < reader.beganAt && reads.get(key)?.value === value,
  );
}
