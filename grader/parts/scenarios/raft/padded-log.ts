/** Runs a case about a few entries on a log of real size. */
import type { ScenarioContext } from '#harness/scenario/context';
import { padding } from '#harness/scenario/padding';
import { EMPTY_BYTES } from '#kit/bytes';
import { MAX_BATCH_BYTES } from '#kit/limits';
import { makeEntry } from '#kit/raft/message';
import { type Entry, EntryType } from '#kit/wire/raft';

import { largeData, patternedBytes } from './extremes';

const SMALL_BYTES = 1_000;

/** A message names the ends of at most this many terms. */
const RUNS_MAX = 8;

/** The data of the entries repeat with this period, as the commands of real clients do. Some entries have no data. */
const PERIOD = 251;

/** The sizes of the large entries, by index. The small entries before the first of them exceed 4 MiB. */
const LARGE_BYTES = new Map([
  [4_400, MAX_BATCH_BYTES],
  [9_100, 70_000],
  [9_200, 1_100_000],
  [9_300, 4_200_000],
]);

export interface PaddedLogOptions {
  /** Whether a few entries have up to 16 MiB. Default: false. */
  readonly hasLargeEntries?: boolean;
  /**
   * Whether some entries are of type `EntryConfChange`, which a group with fixed members just carries. Default: true.
   */
  readonly hasChanges?: boolean;
}

/**
 * A case numbers its entries 1, 2, 3 and so on. One of them, `long`, stands for itself and for the padding: a run of
 * entries of the same term before it. If `long` is 2 and the padding is 100, the entries 1, 2 and 3 of the case have
 * the indexes 1, 102 and 103. A case runs once for each `long`, so that each part of its log is huge once.
 *
 * A store compacts its log at `logEntriesLimit` applied entries, but at ten times as many while a follower recovers,
 * and nothing limits the entries that are not applied. So these cases use all of `PADDING`.
 */
export class PaddedLog {
  private readonly extra: number;
  private readonly small: readonly Uint8Array[];
  private readonly runs = new Map<string, readonly Entry[]>();

  constructor(
    context: ScenarioContext,
    private readonly long: number,
    private readonly options: PaddedLogOptions = {},
  ) {
    this.extra = padding(context, 'more entries');
    const bytes = patternedBytes(SMALL_BYTES + PERIOD);
    this.small = Array.from({ length: PERIOD }, (_, i) => (i === 0 ? EMPTY_BYTES : bytes.subarray(i, i + SMALL_BYTES)));
  }

  /** The index of the case's entry `number`. */
  index(number: number): number {
    return number < this.long ? number : number + this.extra;
  }

  /** The case's entries from number `first` on, which have these terms, with their padding. */
  entries(terms: readonly number[], first = 1): Entry[] {
    return ([] as Entry[]).concat(...terms.map((term, i) => this.run(term, first + i)));
  }

  /** Creates each run once, because that takes longer than most calls of a solution. */
  private run(term: number, number: number): readonly Entry[] {
    const key = `${number}@${term}`;
    if (this.runs.has(key)) return this.runs.get(key)!;
    const [first, last] = [this.index(number - 1) + 1, this.index(number)];
    const run: Entry[] = [];
    for (let index = first; index <= last; index++) run.push(this.entry(term, index));
    this.runs.set(key, run);
    return run;
  }

  private entry(term: number, index: number): Entry {
    const { hasLargeEntries = false, hasChanges = true } = this.options;
    const type = hasChanges && index % 7 === 0 ? EntryType.EntryConfChange : EntryType.EntryNormal;
    const size = hasLargeEntries ? LARGE_BYTES.get(index) : undefined;
    const data = size === undefined ? this.small[(index + term) % PERIOD]! : largeData(size);
    return makeEntry(term, index, data, type);
  }
}

/** `1@1 to 102@1, 103@2`: the first and the last entry of each term. */
export function describeRuns(entries: readonly Entry[]): string {
  const runs: string[] = [];
  let start = 0;
  for (let i = 0; i < entries.length; i++) {
    const { index, term } = entries[i]!;
    if (entries[i + 1]?.term === term) continue;
    runs.push(i === start ? `${index}@${term}` : `${entries[start]!.index}@${term} to ${index}@${term}`);
    start = i + 1;
  }
  if (runs.length > RUNS_MAX) return `${runs[0]} to ${runs.at(-1)}, with ${runs.length} terms`;
  return runs.join(', ') || 'no entries';
}
