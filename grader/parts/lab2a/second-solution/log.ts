// The window on the Raft log.
import { assert } from '#kit/assert';
import type { LogState } from '#kit/raft/state';
import type { Entry } from '#kit/wire/raft';

export function lastIndex(log: LogState): number {
  return log.entries.at(-1)?.index ?? log.snapshotIndex;
}

export function lastTerm(log: LogState): number {
  return log.entries.at(-1)?.term ?? log.snapshotTerm;
}

export function termAt(log: LogState, index: number): number | undefined {
  if (index > log.snapshotIndex) return log.entries[index - log.snapshotIndex - 1]?.term;
  return index === log.snapshotIndex ? log.snapshotTerm : undefined;
}

export function isUpToDate(log: LogState, index: number, term: number): boolean {
  return (term - lastTerm(log) || index - lastIndex(log)) >= 0;
}

export function entriesFrom(log: LogState, from: number, maxBytes: number): Entry[] {
  const taken: Entry[] = [];
  let room = maxBytes;
  for (let position = from - log.snapshotIndex - 1; ; position++) {
    const entry = log.entries[position];
    if (!entry) return taken;
    room -= entry.data.length;
    if (room < 0 && taken.length > 0) return taken;
    taken.push(entry);
  }
}

export function entriesBetween(log: LogState, after: number, through: number): Entry[] {
  return log.entries.slice(Math.max(0, after - log.snapshotIndex), Math.max(0, through - log.snapshotIndex));
}

// Choice: the page does not say how `entries` changes. Here the array is never modified, always replaced.
export function append(log: LogState, entries: readonly Entry[]): void {
  log.entries = log.entries.concat(entries);
}

export function maybeAppend(
  log: LogState,
  previousIndex: number,
  previousTerm: number,
  entries: readonly Entry[],
): number | undefined {
  if (previousIndex >= log.snapshotIndex && termAt(log, previousIndex) !== previousTerm) return undefined;
  const firstNew = entries.find(({ index, term }) => index > log.snapshotIndex && termAt(log, index) !== term);
  if (firstNew) {
    const kept = firstNew.index - 1;
    assert(kept >= log.committed, `entry ${firstNew.index} is committed, and conflicts with an append`);
    log.entries = entriesBetween(log, log.snapshotIndex, kept).concat(entries.slice(kept - previousIndex));
    log.stable = Math.min(log.stable, kept);
  }
  return Math.max(previousIndex + entries.length, log.snapshotIndex);
}

export function findConflictByTerm(log: LogState, index: number, term: number): { index: number; term: number } {
  if (index < log.snapshotIndex) return { index, term: 0 };
  // Choice: the page asks for "an index before snapshotIndex" here. This is the lowest one, not the nearest.
  if (log.snapshotTerm > term) return { index: 0, term: 0 };
  const entry = log.entries.findLast((candidate) => candidate.index <= index && candidate.term <= term);
  return { index: entry?.index ?? log.snapshotIndex, term: entry?.term ?? log.snapshotTerm };
}

export function commitTo(log: LogState, index: number): void {
  log.committed = Math.max(log.committed, Math.min(index, lastIndex(log)));
}

export function compact(log: LogState, index: number): void {
  if (index <= log.snapshotIndex) return;
  const term = termAt(log, index);
  assert(term !== undefined && index <= log.applied, `entry ${index} is not applied, and cannot be discarded`);
  log.entries = entriesBetween(log, index, lastIndex(log));
  log.snapshotIndex = index;
  log.snapshotTerm = term;
}

export function resetTo(log: LogState, index: number, term: number): void {
  log.entries = [];
  log.snapshotTerm = term;
  log.snapshotIndex = log.applied = log.committed = log.stable = index;
}
