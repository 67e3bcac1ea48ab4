/** Reads and prints a `LogState` for the contracts of Raft, which must not call the solution's `log.ts`. */
import type { Call, Clause, Values } from '#grader/diagnosis/contracts/contract';
import { showPosition } from '#grader/diagnosis/contracts/show';
import { equalValues, printBoth } from '#harness/checkers/difference';
import { printBytes } from '#kit/bytes';
import type { LogState } from '#kit/raft/state';
import { type Entry, EntryType } from '#kit/wire/raft';

export type Position = Pick<Entry, 'index' | 'term'>;

/** The numbers of a log at one moment. It is cheap, because it does not copy the entries. */
export interface LogMarks extends Readonly<Omit<LogState, 'entries'>> {
  readonly lastIndex: number;
  readonly lastTerm: number;
}

export function logMarks(log: LogState): LogMarks {
  const { snapshotIndex, snapshotTerm, committed, applied, stable } = log;
  const { index, term } = lastPosition(log);
  return { snapshotIndex, snapshotTerm, committed, applied, stable, lastIndex: index, lastTerm: term };
}

/** The entries with `after` < index ≤ `through`. */
export function entriesIn({ entries, snapshotIndex }: LogState, after: number, through: number): Entry[] {
  return entries.slice(Math.max(0, after - snapshotIndex), Math.max(0, through - snapshotIndex));
}

/** The first change of the members that is committed, but not applied. */
export function findUnappliedChange(log: LogState): Entry | undefined {
  return entriesIn(log, log.applied, log.committed).find((each) => each.entryType !== EntryType.EntryNormal);
}

export function knownTerm({ entries, snapshotIndex, snapshotTerm }: LogState, index: number): number | undefined {
  return index === snapshotIndex ? snapshotTerm : entries[index - snapshotIndex - 1]?.term;
}

export function lastPosition({ entries, snapshotIndex, snapshotTerm }: LogState): Position {
  return entries.at(-1) ?? { index: snapshotIndex, term: snapshotTerm };
}

/** The last known entry that satisfies `holds`, which can be the one at `snapshotIndex`. */
export function findLastKnown(log: LogState, holds: (entry: Position) => boolean): Position | undefined {
  return log.entries.findLast(holds) ?? [{ index: log.snapshotIndex, term: log.snapshotTerm }].find(holds);
}

/** Whether a log that ends with `other` is at least as up to date as `log`. */
export function isAsRecent(other: Position, log: LogState): boolean {
  const own = lastPosition(log);
  return other.term === own.term ? other.index >= own.index : other.term > own.term;
}

/** False while a caller is in the middle of changing the log. Nothing is promised about such a log. */
export function isConsistent(log: LogState): boolean {
  return lastPosition(log).index === log.snapshotIndex + log.entries.length;
}

const KEEPS_WINDOW: Clause = {
  broken: 'left too few or too many entries in `log.entries`',
  hint: 'Which index must the first of these entries have, and which functions may remove entries?',
};

/** Later calls with an inconsistent log are not checked, so the call that leaves one must be blamed. */
export function expectConsistent(call: Call, log: LogState): void {
  call.check(isConsistent(log), KEEPS_WINDOW, () => ({
    'entries.length': [lastPosition(log).index - log.snapshotIndex, log.entries.length],
  }));
}

/** Whether the indexes of `entries` are `previousIndex + 1`, `previousIndex + 2`, and so on. */
export function continues(entries: readonly Entry[], previousIndex: number): boolean {
  return entries.every(({ index }, i) => index === previousIndex + 1 + i);
}

/** The longest run of entries from `from` on that has at most `maxBytes` of data, or just one entry. */
export function fittingEntries(log: LogState, from: number, maxBytes: number): Entry[] {
  // After the end of the log, the size is NaN, which fits into no limit.
  const size = (index: number): number => log.entries[index - log.snapshotIndex - 1]?.data.length ?? NaN;
  let [last, bytes] = [from, size(from)];
  while (bytes + size(last + 1) <= maxBytes) bytes += size(++last);
  return entriesIn(log, from - 1, last);
}

/** `3@2 4@2`, or `3@2 … 90@4` for more than five entries. */
export function showEntries(entries: readonly Entry[]): string {
  const show = (entry: Entry | undefined): string => (entry ? showPosition(entry) : String(entry));
  if (entries.length > 5) return `${show(entries[0])} … ${show(entries.at(-1))}`;
  return entries.map(show).join(' ') || 'none';
}

/** `The log ends with 8@3, and is compacted up to 5@2.` */
export function describeMarks({ snapshotIndex, snapshotTerm, lastIndex, lastTerm }: LogMarks): string {
  const compacted = snapshotIndex === 0 ? '' : `, and is compacted up to ${snapshotIndex}@${snapshotTerm}`;
  return lastIndex === 0 ? 'The log is empty.' : `The log ends with ${lastIndex}@${lastTerm}${compacted}.`;
}

/** Compares two lists of entries. The table also shows the first entry that differs. */
export function expectEntries(
  call: Call,
  clause: Clause,
  expected: readonly Entry[],
  yours: readonly Entry[],
  label = 'entries',
): void {
  if (!Array.isArray(yours)) return call.expect(clause, { [label]: [showEntries(expected), yours] });
  const at = expected.findIndex((entry, i) => !equalValues(entry, yours[i]));
  call.check(at < 0 && yours.length === expected.length, clause, () => ({
    [label]: [showEntries(expected), showEntries(yours)],
    ...(at >= 0 && at < yours.length && compareEntries(expected[at]!, yours[at])),
  }));
}

function compareEntries(expected: Entry, yours: Entry | undefined): Values {
  const show = (entry: Entry | undefined): string => {
    if (entry === undefined) return 'nothing';
    const type = entry.entryType === EntryType.EntryNormal ? '' : ` (${EntryType[entry.entryType]})`;
    const data = entry.data instanceof Uint8Array ? printBytes(entry.data, 12) : entry.data;
    return `${showPosition(entry)} ${data}${type}`;
  };
  return { [`entry ${expected.index}`]: printBoth(expected, yours, show) };
}

/** Compares the index and the term of an entry that a function has returned or left. */
export function expectSamePosition(
  call: Call,
  clause: Clause,
  label: string,
  expected: Position,
  yours: Position | undefined,
): void {
  call.check(yours?.index === expected.index && yours.term === expected.term, clause, () => ({
    [label]: [showPosition(expected), yours && showPosition(yours)],
  }));
}

/**
 * A precondition that many correct solutions do not need: their function tolerates the input, and the caller ignores
 * the result. So the caller is blamed only if the call throws.
 */
export function requiresUnlessTolerated(call: Call, holds: boolean, clause: Clause, values: () => Values): boolean {
  if (!holds) call.onThrow(() => call.requires(false, clause, values));
  return holds;
}
