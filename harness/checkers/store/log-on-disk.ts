import type { MemTree } from '#kit/engines/mem-tree';
import { RAFT_COLUMN_FAMILY, entryKey, entryRange } from '#kit/store/layout';
import { decodeEntry } from '#kit/store/records';
import type { DescribeSubject } from '#harness/verdict/subject';
import type { DiskChange, RegionStates } from '#harness/checkers/store/disk-change';
import type { DurableDisk } from '#harness/checkers/store/durable-disk';
import { check } from '#harness/checkers/check';
import { alwaysUnsafe } from '#harness/verdict/cause';

/**
 * Checks a region's log on a disk. It must have no gap, begin and end where the region's states say, and reach the
 * applied index and the commit index.
 *
 * @param who names the disk: `store 1 after a crash`
 * @throws RunFailed
 */
export function checkLogOnDisk(tree: MemTree, regionId: number, states: RegionStates, who: string): void {
  const { truncatedIndex: index, truncatedTerm: term } = states.applyState;
  let last = { index, term };
  const cursor = tree.cursor(RAFT_COLUMN_FAMILY, entryRange(regionId));
  for (let entry = cursor.next(); entry !== undefined; entry = cursor.next()) {
    const found = decodeEntry(entry.value);
    const expected = last.index + 1;
    checkLog(
      found.index === expected,
      () => `${who}: expected entry ${expected} as the next entry of the log on disk, found entry ${found.index}.`,
      () => ({ unsafe: found.index > expected }),
    );
    last = { index: found.index, term: found.term };
  }
  checkEnd(last, states, who);
  checkIndexes(states, who);
}

/**
 * An incremental version of `checkLogOnDisk` for one batch. It checks only the entries that the batch wrote, and those
 * that the changed states affect.
 */
export function checkLogAfterBatch(change: DiskChange, log: DurableDisk): void {
  const { entries, before, after, tree, who } = change;
  const { truncatedIndex, truncatedTerm } = after.applyState;
  const { lastIndex } = after.raftState;
  const checkBetween = (one: number, other: number): void => {
    for (let index = Math.min(one, other) + 1; index <= Math.max(one, other); index++)
      if (!entries.has(index))
        checkEntry(index, tree.shared(RAFT_COLUMN_FAMILY, entryKey(log.regionId, index)) !== undefined, change);
  };
  checkBetween(before.applyState.truncatedIndex, truncatedIndex);
  checkBetween(before.raftState.lastIndex, lastIndex);
  for (const [index, type] of entries) checkEntry(index, type === 'put', change);
  if (entries.size > 0 || before.raftState !== after.raftState || before.applyState.truncatedIndex !== truncatedIndex) {
    const term = lastIndex <= truncatedIndex ? truncatedTerm : log.termIn(tree, lastIndex)!;
    checkEnd({ index: Math.max(lastIndex, truncatedIndex), term }, after, who);
  }
  if (before.raftState !== after.raftState || before.applyState !== after.applyState) checkIndexes(after, who);
}

/** The log on disk must have exactly the entries from the truncated index to the last index. */
function checkEntry(index: number, isThere: boolean, { after, entries: written, who }: DiskChange): void {
  const { truncatedIndex } = after.applyState;
  const { lastIndex } = after.raftState;
  const isExpected = index > truncatedIndex && index <= lastIndex;
  const entries = lastIndex > truncatedIndex ? `the entries ${truncatedIndex + 1} to ${lastIndex}` : 'no entries';
  check(
    isThere === isExpected,
    // A discarded entry that is still on the disk only wastes space.
    index <= truncatedIndex ? 'compaction' : 'log on disk',
    () =>
      `${who}: with the truncated index ${truncatedIndex} and the last index ${lastIndex} of the RaftLocalState, ` +
      `the log has ${entries}. Expected the same on disk, found ` +
      `${isThere ? `entry ${index} too` : `no entry ${index}`}.`,
    // A new entry that is written before its state has not been acknowledged yet.
    () => ({ index, unsafe: index > truncatedIndex && written.get(index) !== 'put' }),
  );
}

function checkEnd(
  last: { readonly index: number; readonly term: number },
  { raftState }: RegionStates,
  who: string,
): void {
  const { lastIndex, lastTerm } = raftState;
  checkLog(
    last.index === lastIndex,
    () =>
      `${who}: the last index in the RaftLocalState on disk is ${lastIndex}. ` +
      `Expected a log on disk that ends there, found one that ends at entry ${last.index}.`,
    alwaysUnsafe,
  );
  checkLog(
    last.term === lastTerm,
    () =>
      `${who}: the last term in the RaftLocalState on disk is ${lastTerm}. Expected the term of the last entry ` +
      `on disk, entry ${last.index}, found that this entry has term ${last.term}.`,
    alwaysUnsafe,
  );
}

/** The applied index and the commit index must be in the log. */
function checkIndexes({ raftState, applyState }: RegionStates, who: string): void {
  const { hardState, lastIndex } = raftState;
  const { appliedIndex } = applyState;
  check(
    appliedIndex <= lastIndex,
    'applied state',
    () =>
      `${who}: the applied index on disk is ${appliedIndex}. ` +
      `Expected a log on disk that contains it, found one that ends at ${lastIndex}.`,
    alwaysUnsafe,
  );
  checkLog(
    hardState.commit <= lastIndex,
    () =>
      `${who}: the commit index on disk is ${hardState.commit}. ` +
      `Expected a log on disk that contains it, found one that ends at ${lastIndex}.`,
    alwaysUnsafe,
  );
}

function checkLog(condition: boolean, message: () => string, about?: DescribeSubject): void {
  check(condition, 'log on disk', message, about);
}
