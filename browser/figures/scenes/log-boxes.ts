import type { Box } from '#browser/figures/scene';
import type { LogState } from '#kit/raft/state';
import type { Entry } from '#kit/wire/raft';

/** Converts a log to boxes, coloured by the term of each entry. */
export function logBoxes(
  log: Pick<LogState, 'entries' | 'stable' | 'committed'> & Partial<Pick<LogState, 'snapshotIndex' | 'snapshotTerm'>>,
  describe: (entry: Entry) => string,
): readonly Box[] {
  const { snapshotIndex = 0, snapshotTerm = 0 } = log;
  const discarded = { column: snapshotIndex, text: '…', color: snapshotTerm, meaning: `term ${snapshotTerm}` };
  const entries = log.entries.map((entry): Box => {
    const state = entry.index > log.stable ? 'volatile' : entry.index > log.committed ? 'open' : undefined;
    return {
      column: entry.index,
      text: describe(entry),
      color: entry.term,
      meaning: `term ${entry.term}`,
      ...(state && { state }),
    };
  });
  return snapshotIndex === 0 ? entries : [discarded, ...entries];
}
