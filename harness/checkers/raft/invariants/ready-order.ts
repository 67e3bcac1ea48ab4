import type { DurableLog } from '#harness/checkers/raft/durable-log';
import { isSameEntry, printContents } from '#harness/checkers/raft/node-view';
import { alwaysUnsafe } from '#harness/verdict/cause';
import type { DescribeSubject } from '#harness/verdict/subject';
import { type RunFailed, violation } from '#harness/verdict/verdict';
import type { Ready } from '#kit/raft/ready';
import type { LogState } from '#kit/raft/state';
import type { Entry } from '#kit/wire/raft';

/** Checks that the entries to persist follow the durable log without gaps, and that none is handed out twice. */
export function checkEntries(node: number, entries: readonly Entry[], durable: DurableLog): void {
  entries.forEach(({ index, term }, i) => {
    const follows = i === 0 ? index <= durable.lastIndex + 1 : index === entries[i - 1]!.index + 1;
    if (!follows) {
      const last = i === 0 ? durable.lastIndex : entries[i - 1]!.index;
      throw violated(
        `Node ${node} handed out entry ${index} to persist. Expected an entry that follows entry ${last} without ` +
          `a gap${i === 0 ? ', the last one on its disk' : ''}.`,
        () => ({ unsafe: index > last }),
      );
    }
    if (durable.termAt(index) === term)
      throw violated(`Node ${node} handed out entry ${index} of term ${term} to persist a second time.`);
  });
}

/** Checks that the entries to apply are durable, and are handed out once and in order. */
export function checkApplied(
  node: number,
  entries: readonly Entry[],
  durable: DurableLog & { readonly appliedIndex: number },
): void {
  entries.forEach(({ index, term }, i) => {
    const expected = durable.appliedIndex + 1 + i;
    if (index !== expected)
      throw violated(
        `Expected entry ${expected} to be the next one that node ${node} applies, found entry ${index}.`,
        alwaysUnsafe,
      );
    if (durable.termAt(index) !== term)
      throw violated(
        `Node ${node} handed out entry ${index} of term ${term} to apply, but that entry is not durable.`,
        // A missing entry may only be written late. A replaced one would return after a restart.
        () => ({ unsafe: durable.termAt(index) !== undefined }),
      );
  });
}

/**
 * Checks that the entries of a new ready have the type and the data that they have in the log. The checks above report
 * a wrong index or term.
 */
export function checkContents(node: number, ready: Ready, log: Readonly<LogState>): void {
  for (const entry of [...ready.entries, ...ready.committedEntries]) {
    const own = log.entries[entry.index - log.snapshotIndex - 1];
    if (own?.term !== entry.term || isSameEntry(own, entry)) continue;
    const [expected, found] = printContents(own, entry);
    throw violated(
      `Node ${node} handed out entry ${entry.index}. Expected ${expected}, as in its log, found ${found}.`,
      alwaysUnsafe,
    );
  }
}

function violated(message: string, about?: DescribeSubject): RunFailed {
  return violation('ready', message, [], about);
}
