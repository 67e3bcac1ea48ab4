/** Tells many entries, records or copies briefly. A range never hides a gap, because the gap may be the mistake. */
import { ENTRIES_KEPT } from '#harness/trace/describe-state';
import type { LogFacts, OperationFacts } from '#harness/trace/facts';
import { describeRanges } from '#kit/index-ranges';
import { quantity } from '#kit/quantity';

import type { Reaction } from './reactions';
import type { Telling } from './telling';
import { listed, ordinal, quoted } from './wording';

/** The number of entries, records or regions that are named one by one. */
const NAMES_MAX = 3;

interface NamedEntry {
  readonly index: number;
  readonly name: string;
}

/** The entries that a log has gained and lost. `undefined` if it has gained none, or if the facts do not show all. */
export function tellLog({ log }: Reaction): string | undefined {
  const [before, after] = [entriesIn(log?.[0]), entriesIn(log?.[1])];
  const isIn = (entries: readonly NamedEntry[], { name }: NamedEntry) => entries.some((each) => each.name === name);
  // The facts have only the end of a long log. Then the change is known only after an entry that has stayed.
  const isCut = before.length === ENTRIES_KEPT || after.length === ENTRIES_KEPT;
  const start = isCut ? after.findIndex((entry) => isIn(before, entry)) : 0;
  if (start < 0) return undefined;
  const added = after.slice(start).filter((entry) => !isIn(before, entry));
  if (added.length === 0) return undefined;

  const removed = before.filter((entry) => !isIn(after, entry) && entry.index >= added[0]!.index);
  return removed.length === 0 ? `appends ${named(added)}` : `replaces ${named(removed)} with ${named(added)}`;
}

function entriesIn(log: LogFacts | undefined): NamedEntry[] {
  return log?.entries.map(([index, term]) => ({ index, name: `${index}@${term}` })) ?? [];
}

function named(entries: readonly NamedEntry[]): string {
  const print = ({ name }: NamedEntry): string => name;
  return entries.length > NAMES_MAX ? describeRanges(entries, print) : entries.map(print).join(' ');
}

/** Many records of one kind are counted. */
export function nameRecords(operations: readonly OperationFacts[], { brevity }: Telling): string {
  const names = [...new Set(operations.map(({ record }) => record))].flatMap((kind) => {
    const alike = operations.filter(({ record }) => record === kind);
    if (kind === 'entry') return nameEntries(alike);
    if (kind !== 'data' && alike.length > 1) return quantity(alike.length, `${kind} record`);
    const keyCount = new Set(alike.map(({ family, keys }) => `${family}\n${keys?.[0]}`)).size;
    if (keyCount > 1 && alike.length > NAMES_MAX) return quantity(keyCount, 'key');
    // Of many writes of one key, the last one holds.
    return (alike.length > NAMES_MAX ? alike.slice(-1) : alike).map(({ keys: [key] = [], value }) => {
      if (kind === 'data') return quoted(value === undefined || brevity ? `${key}` : `${key}=${value}`);
      return key === undefined ? `the ${kind}` : `a ${kind} record of ${key}`;
    });
  });
  return listed([...new Set(names)]) || 'nothing';
}

/** `entries 1 to 3, 5`. Each of a few regions has its own text. Many regions are counted. */
function nameEntries(operations: readonly OperationFacts[]): string[] {
  const regions = [...new Set(operations.map(({ region }) => region))];
  if (regions.length > NAMES_MAX) return [`entries of ${regions.length} regions`];
  return regions.map((region) => {
    const indexes = operations
      .filter((each) => each.region === region)
      .flatMap(({ index, count = 1 }) => Array.from({ length: count }, (_, i) => index! + i));
    const entries = [...new Set(indexes)].sort((left, right) => left - right).map((index) => ({ index }));
    const ranges = describeRanges(entries, ({ index }) => String(index));
    return `${entries.length > 1 ? 'entries' : 'entry'} ${ranges}${regions.length > 1 ? ` of region ${region}` : ''}`;
  });
}

/** Says which copy of a message or command a step gets. */
export function tellTimes(times: number, { omitsEvents }: Telling): string {
  return ` for ${omitsEvents ? 'at least ' : ''}the ${ordinal(times)} time`;
}
