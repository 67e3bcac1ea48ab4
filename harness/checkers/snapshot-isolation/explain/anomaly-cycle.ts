import { TypeKVError } from '#kit/errors';

import { searchCycles } from '../cycle-search';
import type { Dependency, SnapshotIsolationResult, Violation } from '../snapshot-isolation-result';
import type { Transaction } from '../transaction';
import type { DependencyKind } from './anomaly';

/**
 * Steps of the search for a cycle: less than a second. Without an answer, the anomaly is explained without its cycle.
 */
const MAX_STEPS = 20_000_000;

/** A dependency of an anomaly, by the ids of its transactions. */
export interface Link {
  readonly from: number;
  readonly to: number;
  readonly kind: DependencyKind;
  readonly key: string | undefined;
}

/**
 * The cycle of dependencies to which a violation belongs. The timestamps explain everything before it. So a cycle among
 * the transactions that had started by then contains one of the transactions of the violation.
 */
export function cycleOf(
  transactions: readonly Transaction[],
  { transactions: involved, wrong }: Violation,
): CycleFound | undefined {
  if (wrong === undefined) return undefined;
  const own = transactions.filter(({ id }) => involved.includes(id));
  const started = transactions.filter(({ startTimestamp }) =>
    own.some((other) => startTimestamp <= other.startTimestamp),
  );
  const found = searchWithin(started, own);
  if (wrong.kind === 'write') return found ?? searchWithin([...own, ...observersOf(own, transactions)], own);
  return found !== undefined && !isOfTime(found) ? found : (laterCycle(transactions, own) ?? found);
}

/** Whether a cycle exists only because of the order in time. */
export function isOfTime({ anomaly }: Violation): boolean {
  return anomaly === 'session violation' || anomaly === 'real-time violation';
}

/**
 * The maximum length of a cycle that ends after the violation. A person cannot follow more transactions. A long fork
 * has four.
 */
const LATER_MAX = 4;

/** A long fork shows only when the second reader has read. */
function laterCycle(transactions: readonly Transaction[], own: readonly Transaction[]): CycleFound | undefined {
  const found = searchWithin(transactions, own.slice(0, 1), false);
  return found !== undefined && found.cycle.length <= LATER_MAX && !isOfTime(found) ? found : undefined;
}

/** A cycle with one of the transactions in `own`. */
function searchWithin(
  transactions: readonly Transaction[],
  own: readonly Transaction[],
  realTime = true,
): CycleFound | undefined {
  const found = tryToSearch(transactions, realTime);
  if (found?.verdict !== 'violation' || found.cycle === undefined) return undefined;
  const { cycle } = found;
  return cycle.some(({ from }) => own.some(({ id }) => id === from)) ? { ...found, cycle } : undefined;
}

/**
 * Later transactions show in which order blind writes took effect. Of each one, only the reads of values that `writers`
 * wrote.
 */
function observersOf(writers: readonly Transaction[], transactions: readonly Transaction[]): Transaction[] {
  const isOfWriters = (key: string, value: string | null): boolean =>
    writers.some(({ operations }) =>
      operations.some((each) => each.kind === 'write' && each.key === key && each.value === value),
    );
  return transactions.flatMap((transaction) => {
    const operations = transaction.operations.filter(
      (each) => each.kind === 'read' && isOfWriters(each.key, each.value),
    );
    return writers.includes(transaction) || operations.length === 0 ? [] : { ...transaction, operations };
  });
}

export type CycleFound = SnapshotIsolationResult & {
  readonly verdict: 'violation';
  readonly cycle: readonly Dependency[];
};

/** Undefined for a history in which two transactions wrote the same value: then the writer of a value is not known. */
function tryToSearch(transactions: readonly Transaction[], realTime: boolean): SnapshotIsolationResult | undefined {
  try {
    return searchCycles(transactions, { realTime, maxSteps: MAX_STEPS });
  } catch (error) {
    if (error instanceof TypeKVError && error.code === 'InvalidArgument') return undefined;
    throw error;
  }
}

export function linksOf(cycle: readonly Dependency[]): Link[] {
  return cycle.map((dependency) => {
    const { from, to } = dependency;
    return 'key' in dependency
      ? { from, to, kind: dependency.kind, key: dependency.key }
      : { from, to, kind: 'time', key: undefined };
  });
}

/**
 * Whether the timestamps contradict a dependency. The order of a cycle does not exist in time, so at least one of its
 * dependencies is such.
 */
export function isContradicted({ kind }: Link, from: Transaction, to: Transaction): boolean {
  if (kind === 'read-write') return to.commitTimestamp !== undefined && from.startTimestamp > to.commitTimestamp;
  return from.status === 'aborted' || (from.commitTimestamp ?? from.startTimestamp) >= to.startTimestamp;
}
