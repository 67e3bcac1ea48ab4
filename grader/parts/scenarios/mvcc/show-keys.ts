/** Prints the locks and records of user keys for the messages of contracts and rules. */
import { showList } from '#grader/diagnosis/contracts/values';
import type { MemTree } from '#kit/engines/mem-tree';
import type { Lock } from '#kit/mvcc/lock';
import { type CommittedWrite, type Write, WriteKind } from '#kit/mvcc/write';
import { printEnds } from '#kit/print-ends';
import { printTimestamp } from '#kit/timestamp';

import { lockIn, recordsIn } from './read-records';

/** `"k" has no lock and the records (at 9: Put by 7), (at 5: Rollback by 5).` */
export function describeKey(tree: MemTree, key: Uint8Array): string {
  const lock = lockIn(tree, key);
  const records = recordsIn(tree, key);
  return `${printEnds(key)} has ${describeLock(lock)} and ${describeRecords(records)}.`;
}

function describeLock(lock: Lock | undefined): string {
  if (lock === undefined) return 'no lock';
  if (!lock.asyncCommit) return `a lock (${showWrite(lock)})`;
  return `a lock (${showWrite(lock)}, minCommitTimestamp ${printTimestamp(lock.asyncCommit.minCommitTimestamp)})`;
}

function describeRecords(records: readonly CommittedWrite[]): string {
  if (records.length === 0) return 'no record';
  const list = showList(records.map((record) => `(${showRecord(record)})`));
  return records.length === 1 ? `the record ${list}` : `the records ${list}`;
}

export function showWrite({ kind, startTimestamp }: Write): string {
  return `${WriteKind[kind] ?? kind} by ${printTimestamp(startTimestamp)}`;
}

export function showRecord(record: CommittedWrite): string {
  return `at ${printTimestamp(record.commitTimestamp)}: ${showWrite(record)}`;
}

export function showLock(lock: Lock): string {
  return `${showWrite(lock)}, primary ${printEnds(lock.primary)}, TTL ${lock.ttlMs}`;
}
