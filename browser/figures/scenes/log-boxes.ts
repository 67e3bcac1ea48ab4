import type { Box } from '#browser/figures/scene';
import type { LogState } from '#kit/raft/state';
import type { Entry } from '#kit/wire/raft';

/** Converts a log to boxes, coloured by the term of each entry. */
export function logBoxes(
  log: Pick<LogState, 'entries' | 'stable' | 'committed'>,
  describe: (entry: Entry) => string,
): readonly Box[] {
  return log.entries.map((entry) => {
    const state = entry.index > log.stable ? 'volatile' : entry.index > log.committed ? 'open' : undefined;
    return { text: describe(entry), color: entry.term, ...(state && { state }) };
  });
}
