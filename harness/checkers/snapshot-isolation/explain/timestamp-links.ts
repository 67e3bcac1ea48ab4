import type { Violation, WrongOperation } from '../snapshot-isolation-result';
import { type Transaction, settledAt } from '../transaction';
import { isContradicted, type Link } from './anomaly-cycle';

/**
 * Derives the dependencies of a violation from the timestamps. Used if the violation has no cycle of data dependencies.
 * `byId` has all transactions.
 */
export function timestampLinks({ transactions, wrong }: Violation, byId: ReadonlyMap<number, Transaction>): Link[] {
  const [first, second] = transactions.map((id) => byId.get(id)!);
  if (wrong?.kind === 'read') return linksOfRead(first!, second, wrong);
  if (second === undefined) return [];
  if (wrong === undefined) return [inTime(first!, second)];
  return [{ from: first!.id, to: second.id, kind: 'write-write', key: wrong.key }];
}

/** @param writer the transaction that wrote either the value that was read, or the value that should have been read */
function linksOfRead(
  reader: Transaction,
  writer: Transaction | undefined,
  { key, expected }: WrongOperation & { kind: 'read' },
): Link[] {
  if (writer !== undefined && writer.id !== expected) {
    const origin: Link = { from: writer.id, to: reader.id, kind: 'write-read', key };
    if (isContradicted(origin, writer, reader)) return [origin];
  }
  if (expected === undefined) return [];
  return [
    { from: expected, to: reader.id, kind: 'time', key: undefined },
    { from: reader.id, to: expected, kind: 'read-write', key },
  ];
}

/** A `time` dependency from the transaction that ended first to the other one. */
function inTime(left: Transaction, right: Transaction): Link {
  const [from, to] = settledAt(left) < right.beganAt ? [left, right] : [right, left];
  return { from: from.id, to: to.id, kind: 'time', key: undefined };
}
