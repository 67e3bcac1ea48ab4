import type { Call, Clause, Contracts, Values } from '#grader/diagnosis/contracts/contract';
import { nameEntries, showPosition } from '#grader/diagnosis/contracts/show';
import { equalValues, printBoth } from '#harness/checkers/difference';
import type { WriteBatch } from '#kit/engine';
import { MemTree } from '#kit/engines/mem-tree';
import type { Ready } from '#kit/raft/ready';
import { RAFT_COLUMN_FAMILY, entryKey } from '#kit/store/layout';
import { type DurableRaftState, decodeEntry, putEntry, putRaftState } from '#kit/store/records';
import type { StorePeer } from '#kit/store/store-peer';
import type { Entry } from '#kit/wire/raft';
import type * as PeerStorage from '#labs/lab2b/peer-storage';

import {
  keepsApplyState,
  recordIn,
  showCommand,
  showOperations,
  showPeer,
  showPositions,
  stateValues,
  storedRaftState,
  watchBatch,
} from './batches';
import { roundOf } from './handle-readies';
import { raftStateAfter } from './taken-ready';

const ADDS_NOTHING: Clause = {
  courseRule: 'twoWrites',
  broken: 'added operations to the batch, although the ready had nothing to persist',
  hint: 'What does a write cost for a ready that has only messages or committed entries?',
};
const STORES_ENTRIES: Clause = {
  broken: "did not store one of the ready's entries correctly",
  hint:
    'Is every entry of the ready on the disk afterwards, unchanged? What if the disk already had an entry at ' +
    'that index?',
};
const REMOVES_OLD_ENTRIES: Clause = {
  broken: 'did not delete an old entry that comes after the new end of the log',
  hint: 'The log can get shorter. Which indexes did the stored log have before this ready, and which does it have now?',
  exam: {
    rule: 'New entries replace the whole rest of the stored log, so old entries after the last new one are deleted.',
    harm: 'The disk keeps entries that Raft has overwritten, and a restart can revive them.',
  },
};
const KEEPS_THE_REST: Clause = {
  broken: 'changed a record on disk that has nothing to do with this ready',
  hint: 'At which index does a ready begin to replace the log? Which region does that log belong to?',
};
const KEEPS_PROPOSALS: Clause = {
  broken: 'removed a waiting proposal from `peer.proposals`',
  hint: 'This log has lost an entry. Can another store still have it, and commit it?',
};
const UPDATES_STATE: Clause = {
  broken: 'left a wrong value in `peer.raftState`',
  hint:
    'A ready can have entries, a hard state, or both. Which fields do the entries change, and ' +
    'which the hard state?',
};
const STORES_STATE: Clause = {
  broken: 'did not store the new Raft state',
  hint: 'After a restart, the store knows only the record. Does your batch make it equal to the new `peer.raftState`?',
};

/** How many entries before the new ones the table shows. */
const CONTEXT_ENTRIES = 3;

export const PEER_STORAGE: Contracts<typeof PeerStorage> = {
  persistReady(call, peer, ready, batch) {
    const { regionId, raftState: before, applyState } = peer;
    const { entries, hardState, snapshot } = ready;
    // The caller installs a snapshot first, and Raft hands out a log without gaps.
    call.requires(Array.isArray(batch) && (snapshot?.metadata?.index ?? 0) <= applyState.truncatedIndex);
    call.requires(entries.every(({ index }, i) => index <= (entries[i - 1]?.index ?? before.lastIndex) + 1));
    const proposals = [...peer.proposals];
    const addedSince = watchBatch(call, batch);
    call.onReturn(() => {
      const added = addedSince();
      roundOf(peer)?.taken.get(peer)?.onAdded(added);
      call.given(
        () =>
          `${showPeer(peer)}: it got ${nameEntries(entries, showPositions)} ` +
          `and ${hardState ? 'a' : 'no'} hard state. The stored log ended at ${before.lastIndex}. ` +
          `Your batch: ${showOperations(added)}.`,
      );
      if (entries.length === 0 && hardState === undefined) call.expect(ADDS_NOTHING, { operations: [0, added.length] });
      checkLog(call, peer, ready, before, added);
      call.check(peer.proposals.length >= proposals.length, KEEPS_PROPOSALS, () => ({
        'peer.proposals': [showPositions(proposals), showPositions(peer.proposals)],
      }));
      // `before` includes the snapshot, and perhaps entries after it that an earlier call has stored.
      const expected = raftStateAfter(before, { ...ready, snapshot: undefined });
      call.expect(UPDATES_STATE, stateValues(expected, peer.raftState, before));
      const disk = MemTree.empty().apply([putRaftState(regionId, before), ...added]);
      call.expect(STORES_STATE, stateValues(expected, storedRaftState(disk, regionId), before));
    });
    keepsApplyState(call, peer);
  },
};

function checkLog(call: Call, peer: StorePeer, { entries }: Ready, before: DurableRaftState, added: WriteBatch): void {
  const { regionId } = peer;
  const disk = roundOf(peer)?.diskAtStart;
  if (disk === undefined) return;
  const [expected, yours] = [disk.apply(entries.map((entry) => putEntry(regionId, entry))), disk.apply(added)];
  const first = entries[0]?.index ?? before.lastIndex + 1;
  const last = entries.at(-1)?.index ?? before.lastIndex;
  const read = (tree: MemTree, index: number): Uint8Array | undefined =>
    tree.shared(RAFT_COLUMN_FAMILY, entryKey(regionId, index));
  const values = (): Values => {
    const from = Math.max(peer.applyState.truncatedIndex + 1, first - CONTEXT_ENTRIES);
    const columns = indexes(from, Math.max(last, before.lastIndex)).map((index) => {
      const wanted = index <= last ? read(expected, index) : undefined;
      return [
        index,
        showEntries(wanted, read(yours, index), index <= before.lastIndex ? read(disk, index) : undefined),
      ];
    });
    return Object.fromEntries(columns) as Values;
  };
  const areStored = entries.every(({ index }) => equalValues(read(expected, index), read(yours, index)));
  call.check(areStored, STORES_ENTRIES, values);
  const areRemoved = indexes(last + 1, before.lastIndex).every((index) => read(yours, index) === undefined);
  call.check(areRemoved, REMOVES_OLD_ENTRIES, values);
  const others = added.filter((operation) => {
    const { kind, regionId: owner, index = 0 } = recordIn(operation) ?? {};
    if (owner === regionId && (kind === 'raft state' || (kind === 'entry' && index >= first))) return false;
    return !equalValues(disk.shared(operation.cf, operation.key), yours.shared(operation.cf, operation.key));
  });
  call.check(others.length === 0, KEEPS_THE_REST, () => ({ 'other changes': ['none', showOperations(others)] }));
}

function indexes(from: number, to: number): number[] {
  return Array.from({ length: to - from + 1 }, (_, i) => from + i);
}

/** Prints the records of one index: expected, yours and before. It adds the commands if only they differ. */
function showEntries(...records: readonly (Uint8Array | undefined)[]): string[] {
  const entries = records.map((record) => record && decodeEntry(record));
  const positions = entries.map((entry) => (entry ? showPosition(entry) : 'none'));
  if (positions[0] !== positions[1] || equalValues(records[0], records[1])) return positions;
  const show = (entry: Entry | undefined): string =>
    entry ? `${showPosition(entry)} ${showCommand(entry.data)}` : 'none';
  return [...printBoth(entries[0], entries[1], show), show(entries[2])];
}
