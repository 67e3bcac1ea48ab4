import type { Call, Clause, Contracts } from '#grader/diagnosis/contracts/contract';
import { recordIn, showOperations, showPeer, stateValues, watchBatch } from '#grader/parts/lab2b/contracts/batches';
import { showList } from '#grader/diagnosis/contracts/values';
import { printBoth } from '#harness/checkers/difference';
import type { WriteBatch } from '#kit/engine';
import { AdminCmdType } from '#kit/wire/raft-command';
import type * as CompactLog from '#labs/lab2c/compact-log';

const CHANGES_NOTHING: Clause = {
  broken: 'made a change, although `compactIndex` was too low for a compaction',
  hint: 'A command can be repeated or out of date. Which entries has the log discarded already?',
  exam: {
    rule: 'A compaction acts only if its index is above the truncated index.',
    question: 'What does the command change, if anything?',
  },
};
const DELETES_ENTRIES: Clause = {
  broken: 'did not add the right changes to the batch: one delete per compacted entry',
  hint: 'Which entry is the first one on the disk? Which entry is the last one that the command discards?',
  exam: {
    rule: 'A compaction deletes exactly the entries after the old truncated index, up to and including the new one.',
    harm:
      'An entry that stays wastes disk space forever. If one too many is deleted, a restart finds a gap in ' +
      'the log.',
  },
};
const DELETES_ONCE: Clause = {
  broken: 'deleted entries that were already discarded before this call',
  hint: 'How large is your batch after a million entries? Where does the log on the disk begin?',
};
const UPDATES_STATE: Clause = {
  broken: 'left a wrong value in `peer.applyState`',
  hint: 'What must a restarted peer know about the last discarded entry? Which fields must not change?',
};
const COMPACTS_MEMORY: Clause = {
  broken: "discarded too few or too many entries from the Raft node's log in memory",
  hint: 'The Raft node has its own copy of the log. How does it learn where the log begins now?',
};
const COMPACTS_IN_TIME: Clause = {
  broken: "returned before it had compacted the Raft node's log in memory",
  hint: 'The Raft node has its own copy of the log. How and when does it learn where the log begins now?',
};
const RESPONDS: Clause = {
  broken: 'did not return a CompactLog response',
  hint: 'What does the proposer get as its answer, even if the command has changed nothing?',
};

/** A few repeated deletions do no harm. */
const REPEATED_DELETIONS_MAX = 10;

export const COMPACT_LOG: Contracts<typeof CompactLog> = {
  applyCompactLog(call, peer, { compactIndex, compactTerm }, batch) {
    const { regionId, applyState: before } = peer;
    const { truncatedIndex, appliedIndex } = before;
    call.requires(compactIndex <= appliedIndex);
    call.given(
      () =>
        `${showPeer(peer)}: the command discards the entries up to ${compactIndex}@${compactTerm}. ` +
        `The truncated index was ${truncatedIndex}, and the applied index is ${appliedIndex}.`,
    );
    let [inMemory, hasCompacted] = [truncatedIndex, false];
    call.watch(peer.raft, 'compact', (_, index) => {
      hasCompacted = true;
      inMemory = Math.max(inMemory, index);
    });
    const addedSince = watchBatch(call, batch);
    call.onReturn((response) => {
      const added = addedSince();
      const acts = truncatedIndex < compactIndex;
      const expected = acts ? { ...before, truncatedIndex: compactIndex, truncatedTerm: compactTerm } : before;
      call.expect(acts ? UPDATES_STATE : CHANGES_NOTHING, stateValues(expected, peer.applyState, before));
      const discarded = Array.from(
        { length: expected.truncatedIndex - truncatedIndex },
        (_, i) => truncatedIndex + 1 + i,
      );
      const all = deletedEntries(added, regionId);
      checkDeletedOnce(call, all, truncatedIndex);
      const deleted = all.filter((index) => index > truncatedIndex);
      const isExact = discarded.length === deleted.length && discarded.every((index, i) => index === deleted[i]);
      call.check(isExact, acts ? DELETES_ENTRIES : CHANGES_NOTHING, () => ({
        [`deleted entries after ${truncatedIndex}`]: printBoth(discarded, deleted, showList),
      }));
      const others = added.filter((operation) => recordIn(operation)?.regionId !== regionId);
      call.check(others.length === 0, DELETES_ENTRIES, () => ({ 'other changes': ['none', showOperations(others)] }));
      call.check(hasCompacted || !acts, COMPACTS_IN_TIME, () => ({ compact: ['called', 'not yet called'] }));
      call.expect(acts ? COMPACTS_MEMORY : CHANGES_NOTHING, {
        'truncated index in memory': [expected.truncatedIndex, inMemory],
      });
      call.check(response?.cmdType === AdminCmdType.CompactLog, RESPONDS, () => ({
        cmdType: ['CompactLog', response ? AdminCmdType[response.cmdType] : 'no response'],
      }));
    });
  },
};

/** The indexes of the entries that `operations` delete, in ascending order. */
export function deletedEntries(operations: WriteBatch, regionId: number): number[] {
  const indexes = operations.flatMap((operation) => {
    const record = operation.type === 'delete' ? recordIn(operation) : undefined;
    return record?.kind === 'entry' && record.regionId === regionId ? [record.index!] : [];
  });
  return [...new Set(indexes)].sort((left, right) => left - right);
}

export function checkDeletedOnce(call: Call, deleted: readonly number[], truncatedIndex: number): void {
  const repeated = deleted.filter((index) => index <= truncatedIndex);
  call.check(repeated.length <= REPEATED_DELETIONS_MAX, DELETES_ONCE, () => ({
    'entries deleted again': ['none', showList(repeated)],
  }));
}
