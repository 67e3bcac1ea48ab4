/** What an append means for a follower's log (Raft paper, figure 2). The tests and the contracts of lab2a share it. */
import type { Entry } from '#kit/wire/raft';

interface KnownTerms {
  readonly snapshotIndex: number;
  /** `undefined` if the log has no such entry. */
  termAt(index: number): number | undefined;
}

export interface AppendMatch {
  /** The index up to which the append proves a match; `undefined` if it must be rejected. */
  readonly proven: number | undefined;
  /** The entries of the append, from the first one that the log lacks. They replace the log from that index on. */
  readonly missing: readonly Entry[];
}

/** Compacted entries are committed, so they match those of every leader. */
export function matchAppend(
  log: KnownTerms,
  previous: Pick<Entry, 'index' | 'term'>,
  entries: readonly Entry[],
): AppendMatch {
  if (previous.index >= log.snapshotIndex && log.termAt(previous.index) !== previous.term)
    return { proven: undefined, missing: [] };
  const first = entries.findIndex(({ index, term }) => index > log.snapshotIndex && log.termAt(index) !== term);
  const proven = Math.max(log.snapshotIndex, previous.index + entries.length);
  return { proven, missing: first < 0 ? [] : entries.slice(first) };
}

/**
 * A solution may put fewer entries into a batch than fit, but at least one. Returns the entries that its batch must be.
 * @param fitting the longest batch that is allowed
 */
export function chosenBatch(fitting: readonly Entry[], found: readonly Entry[] | undefined): readonly Entry[] {
  return found?.length ? fitting.slice(0, found.length) : fitting;
}
