import type { Clause, Contracts } from '#grader/contracts/contract';
import { showList } from '#grader/contracts/values';
import { MemTree } from '#kit/engines/mem-tree';
import { RAFT_COLUMN_FAMILY, entryKey } from '#kit/store/layout';
import { decodeEntry } from '#kit/store/records';
import type * as PeerStorage from '#labs/lab2b/peer-storage';

const STORES_ENTRIES: Clause = {
  broken: 'did not store an entry',
  hint: 'An entry of the ready can have an index that the disk has already. Which of the two belongs to the log?',
};

export const PEER_STORAGE: Contracts<typeof PeerStorage> = {
  persistReady(call, { regionId, raftState: { lastIndex } }, { entries }, batch) {
    const named = entries.map(({ index, term }) => `${index}@${term}`);
    call.given(() => `It got the entries ${showList(named)}. The stored log ended at ${lastIndex}.`);
    call.onReturn(() => {
      const written = MemTree.empty().apply(batch);
      const stored = (index: number): string | undefined => {
        const bytes = written.get(RAFT_COLUMN_FAMILY, entryKey(regionId, index));
        return bytes && `${index}@${decodeEntry(bytes).term}`;
      };
      call.expect(
        STORES_ENTRIES,
        Object.fromEntries(entries.map(({ index }, i) => [index, [named[i], stored(index)]])),
      );
    });
  },
};
