/** Which differences between a Raft node and its model are unsafe (`Diagnosis.unsafe`). Too much caution never is. */
import { equalValues } from '#harness/checkers/difference';
import type { LogState } from '#kit/raft/state';
import type { Entry, HardState } from '#kit/wire/raft';

type Vote = Pick<HardState, 'term' | 'vote'>;

/** Whether a node that had the vote `before` could now vote a second time in that term. */
export function forgetsVote(before: Vote, after: Vote): boolean {
  if (after.term !== before.term) return after.term < before.term;
  return before.vote !== 0 && after.vote !== before.vote;
}

/** Whether the two lists have different entries at a position. Their lengths may differ. */
export function hasWrongEntry(found: readonly Entry[], expected: readonly Entry[]): boolean {
  return found.some((entry, i) => i < expected.length && !isSame(entry, expected[i]));
}

/** Whether the entries to apply are not a prefix of the committed ones. Fewer entries only delay the others. */
export function appliesWrongEntry(found: readonly Entry[], committed: readonly Entry[]): boolean {
  return found.length > committed.length || hasWrongEntry(found, committed);
}

/** Whether one of the expected entries is missing or changed. Further entries, such as a repeated write, do no harm. */
export function lacksEntry(found: readonly Entry[], expected: readonly Entry[]): boolean {
  const byIndex = new Map(found.map((entry) => [entry.index, entry]));
  return expected.some((entry) => !isSame(byIndex.get(entry.index), entry));
}

/**
 * Whether a log has lost, changed or misplaced an entry, or counts an entry as committed, applied or stable too early.
 * @param promised the index up to which the log must have the expected entries. Default: all of them
 */
export function harmsLog(found: LogState, expected: LogState, promised = Infinity): boolean {
  if (found.committed > expected.committed || found.applied > expected.applied) return true;
  if (found.snapshotIndex > Math.max(expected.snapshotIndex, expected.applied)) return true;
  if (found.snapshotIndex === expected.snapshotIndex && found.snapshotTerm !== expected.snapshotTerm) return true;
  if (found.entries.some(({ index }, i) => index !== found.snapshotIndex + 1 + i)) return true;
  // A log that has refused to replace an entry still has the old one, and that one is stable.
  const unstable = expected.stable + 1;
  if (found.stable >= unstable && isSame(entryAt(found, unstable), entryAt(expected, unstable))) return true;
  return expected.entries.some(
    (entry) =>
      entry.index > found.snapshotIndex && entry.index <= promised && !isSame(entryAt(found, entry.index), entry),
  );
}

function entryAt({ entries, snapshotIndex }: LogState, index: number): Entry | undefined {
  return entries[index - snapshotIndex - 1];
}

/** Ignores any further fields that a solution has added to its entries. */
function isSame(one: Entry | undefined, other: Entry | undefined): boolean {
  const fields = (entry: Entry | undefined): unknown => entry && [entry.index, entry.term, entry.entryType, entry.data];
  return equalValues(fields(one), fields(other));
}
