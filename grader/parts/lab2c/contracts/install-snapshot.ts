import type { Call, Clause, Contracts, Effect } from '#grader/diagnosis/contracts/contract';
import {
  type Disks,
  type Position,
  findWrongKey,
  keyValues,
  recordIn,
  showPeer,
  showPositions,
  stateValues,
  storedApplyState,
  storedRaftState,
  watchBatch,
} from '#grader/parts/lab2b/contracts/batches';
import { WatchedFailure, WatchedReaders } from '#grader/parts/lab2b/contracts/engine-calls';
import { roundOf } from '#grader/parts/lab2b/contracts/handle-readies';
import { ANSWERS_ONCE, NO_ANSWER, STALE, UNKNOWN, WatchedProposals } from '#grader/parts/lab2b/contracts/proposals';
import { showPosition } from '#grader/diagnosis/contracts/show';
import { equalValues } from '#harness/checkers/difference';
import { peekData } from '#harness/simulation/disk/peek';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import type { Engine, KeyRange, WriteBatch, WriteOperation } from '#kit/engine';
import { MemTree } from '#kit/engines/mem-tree';
import { quantity } from '#kit/quantity';
import { contains } from '#kit/store/key-range';
import { RAFT_COLUMN_FAMILY, entryRange, regionStateKey } from '#kit/store/layout';
import { decodeEntry, decodeRegionState, putRaftState } from '#kit/store/records';
import { printRange } from '#kit/store/region';
import { type SnapshotData, decodeSnapshotData, rangeOf } from '#kit/store/snapshot-data';
import type { StorePeer } from '#kit/store/store-peer';
import type { Region } from '#kit/wire/meta';
import type * as InstallSnapshot from '#labs/lab2c/install-snapshot';

import { checkDeletedOnce, deletedEntries } from './compact-log';

const WRITES_NOTHING: Clause = {
  broken: 'wrote directly to the engine, instead of adding its changes to the batch',
  hint: 'What does the disk hold after a crash between this write and that of the round?',
};
const INSTALLS: Clause = {
  broken: 'added nothing to the batch, and changed no state of the peer',
  hint: 'Raft has already replaced its log with this snapshot. Is there any case in which the store may skip it?',
};
const REPLACES_DATA: Clause = {
  broken: "did not replace the region's data with the snapshot's data",
  hint: 'Which keys did the old region have, in which families? If a batch changes a key twice, which change wins?',
  exam: {
    rule: 'A snapshot replaces all data of the region. If an old key is not in the snapshot, it is deleted.',
    harm: 'Deleted keys return or new ones are missing, and this store differs from the others for good.',
  },
};
const KEEPS_THE_REST: Clause = {
  broken: 'changed something that does not belong to the peer',
  hint: 'Other regions share this engine. Which range and which families belonged to this peer before the call?',
};
const EMPTIES_LOG: Clause = {
  broken: 'did not delete all old entries from the log on disk',
  hint: 'Where did the log on the disk begin and end before the call? It can reach beyond the snapshot.',
  exam: {
    rule: 'A snapshot replaces the whole stored log, because its entries may conflict with the snapshot.',
    harm: 'Stale entries stay on the disk, where they waste space, and a restart can revive them.',
  },
};
const UPDATES_PEER: Clause = {
  broken: 'left a wrong value in `peer.raftState`, `peer.applyState` or `peer.region`',
  hint: 'Suppose that a peer has applied and discarded all entries up to the snapshot. Which fields have changed?',
};
const STORES_STATE: Clause = {
  broken: "did not store the peer's new Raft state, apply state or region correctly",
  hint: 'After a restart, the store knows only its records. Does your batch make each of them agree with the peer?',
};
const ANSWERS_COVERED: Clause = {
  broken: "did not answer exactly the proposals up to the snapshot's index with `outcomeUnknown`",
  hint: 'Which indexes will this peer never apply, and what does the snapshot tell you about their commands?',
  exam: {
    rule:
      'A snapshot does not show which commands it contains. So proposals up to its index get `outcomeUnknown`, and ' +
      'later ones wait.',
  },
};
const ANSWERS_IN_TIME: Clause = {
  ...ANSWERS_COVERED,
  broken: 'returned before it had answered a proposal that the snapshot covers',
  hint: 'Which indexes will this peer never apply? What can you tell their clients, and when?',
};
const AWAITS_READS: Clause = {
  broken: 'returned while it was still reading',
  hint: 'Your caller writes the batch when you return. Do you await everything that adds to it?',
};

/** The fields of a peer that an installation replaces. */
type PeerState = Pick<StorePeer, 'region' | 'raftState' | 'applyState'>;

export const INSTALL_SNAPSHOT: Contracts<typeof InstallSnapshot> = {
  installSnapshot(call, engine, peer, snapshot, batch) {
    const [{ regionId, region, raftState, applyState }, { index, term }] = [peer, snapshot.metadata!];
    const [disk, data, round] = [peekData(engine), tryToDecode(snapshot.data), roundOf(peer)];
    const before = { region, raftState, applyState };
    call.given(() => `${showPeer(peer)}: it got the snapshot ${index}@${term}${describe(before, data)}`);
    call.watch(
      engine,
      'write',
      (effect) => round?.hasMade(effect) || call.expect(WRITES_NOTHING, { writes: [0, 'at least 1'] }, effect),
    );
    const proposals = new WatchedProposals(call, peer);
    watchAnswers(call, proposals, { index, term });
    watchReads(call, engine, proposals);
    if (disk === undefined || data === undefined) return;
    const addedSince = watchBatch(call, batch);
    call.onReturn(() => {
      const added = addedSince();
      const after = { region: peer.region, raftState: peer.raftState, applyState: peer.applyState };
      if (added.length === 0 && equalValues(before, after))
        return call.expect(INSTALLS, { 'applied index': [index, applyState.appliedIndex] });
      const written = disk.apply([putRaftState(regionId, raftState), ...added]);
      const puts = data.entries.map((entry): WriteOperation => ({ type: 'put', ...entry }));
      checkData(call, region, puts, { before: disk, yours: written });
      // The other peers of a round can add to the batch while this call waits for the disk.
      if ((round?.peers.length ?? 1) === 1)
        checkTheRest(call, region, added, { before: disk, expected: disk.apply(puts), yours: written });
      checkLog(call, regionId, before, added, written);
      // The commit index may already rise to the snapshot's index.
      const commit = peer.raftState.hardState?.commit === index ? index : raftState.hardState.commit;
      const expected = {
        region: data.region,
        raftState: { hardState: { ...raftState.hardState, commit }, lastIndex: index, lastTerm: term },
        applyState: { appliedIndex: index, truncatedIndex: index, truncatedTerm: term },
      };
      checkState(call, peer, written, { before, expected });
      checkProposals(call, proposals, index);
    });
  },
};

function describe({ region, raftState, applyState }: PeerState, data: SnapshotData | undefined): string {
  const content = data ? `, with ${quantity(data.entries.length, 'key')} (${printRange(data.region)})` : '';
  return (
    `${content}. Before, the peer had the range ${printRange(region)}, the truncated index ` +
    `${applyState.truncatedIndex} and the last index ${raftState.lastIndex}.`
  );
}

/** One test passes data that are cut off, to see whether the reader is closed. */
function tryToDecode(data: Uint8Array): SnapshotData | undefined {
  try {
    return decodeSnapshotData(data);
  } catch {
    return undefined;
  }
}

function watchAnswers(call: Call, proposals: WatchedProposals, last: Position): void {
  proposals.onAnswer((proposal, { outcome, effect }, earlier) => {
    const label = `proposal ${showPosition(proposal)}`;
    call.check(earlier === undefined, ANSWERS_ONCE, () => ({ [label]: [earlier, [earlier, outcome]] }), effect);
    const expected = proposal.index <= last.index ? UNKNOWN : NO_ANSWER;
    const isLost = expected === NO_ANSWER && proposal.term < last.term && outcome === STALE;
    if (!isLost) call.expect(ANSWERS_COVERED, { [label]: [expected, outcome] }, effect);
  });
}

function checkProposals(call: Call, proposals: WatchedProposals, index: number): void {
  const covered = proposals.unanswered().find((proposal) => proposal.index <= index);
  if (covered) call.expect(ANSWERS_IN_TIME, { [`proposal ${showPosition(covered)}`]: [UNKNOWN, NO_ANSWER] });
  proposals.checkList((proposal) => proposal.index > index);
}

/** Checks that the call closes its readers, and passes on the error of a read. */
function watchReads(call: Call, engine: Engine, proposals: WatchedProposals): void {
  const failure = new WatchedFailure(call);
  const inFlight = new Set<Effect>();
  const onRead = (effect: Effect): void => {
    inFlight.add(effect);
    effect.onReturn(() => inFlight.delete(effect));
    effect.onReturn(proposals.yieldToHost());
    failure.watch(effect);
  };
  const readers = new WatchedReaders(call, engine, (reader) => {
    call.watch(reader, 'get', onRead);
    call.watch(reader, 'iterator', (effect) => effect.onReturn((iterator) => call.watch(iterator, 'next', onRead)));
  });

  call.onReturn(() => {
    // If all readers are closed, the call no longer needs these reads.
    if (readers.owned.size > 0) call.expect(AWAITS_READS, { 'reads in flight': [0, inFlight.size] });
    readers.checkNoneOpen();
  });
  call.onThrow(() => readers.checkNoneOpen());
}

function pairsIn(tree: MemTree, cf: string, range: KeyRange): SnapshotData['entries'] {
  const cursor = tree.cursor(cf, range);
  const pairs = [];
  for (let pair = cursor.next(); pair !== undefined; pair = cursor.next()) pairs.push({ cf, ...pair });
  return pairs;
}

/** In the old range, and at its own keys, the disk must equal the snapshot. */
function checkData(call: Call, old: Region, puts: WriteBatch, trees: Omit<Disks, 'expected'>): void {
  const disks = { ...trees, expected: MemTree.empty().apply(puts) };
  const stored = DATA_COLUMN_FAMILIES.flatMap((cf) => pairsIn(trees.yours, cf, rangeOf(old)));
  const wrong = findWrongKey([...puts, ...stored], disks);
  call.check(wrong === undefined, REPLACES_DATA, () => keyValues(wrong!, disks));
}

function checkTheRest(call: Call, old: Region, added: WriteBatch, disks: Disks): void {
  const isOwn = (operation: WriteOperation): boolean =>
    operation.cf === RAFT_COLUMN_FAMILY
      ? recordIn(operation)?.regionId === old.id
      : contains(rangeOf(old), operation.key);
  const wrong = findWrongKey(
    added.filter((operation) => !isOwn(operation)),
    disks,
  );
  call.check(wrong === undefined, KEEPS_THE_REST, () => keyValues(wrong!, disks));
}

function checkLog(call: Call, regionId: number, before: PeerState, added: WriteBatch, written: MemTree): void {
  const { truncatedIndex } = before.applyState;
  checkDeletedOnce(call, deletedEntries(added, regionId), truncatedIndex);
  const left = pairsIn(written, RAFT_COLUMN_FAMILY, entryRange(regionId))
    .map(({ value }) => decodeEntry(value))
    .filter(({ index }) => index > truncatedIndex && index <= before.raftState.lastIndex);
  call.check(left.length === 0, EMPTIES_LOG, () => ({ 'old entries': ['none', showPositions(left)] }));
}

function checkState(
  call: Call,
  peer: StorePeer,
  disk: MemTree,
  states: Record<'before' | 'expected', PeerState>,
): void {
  const { before, expected } = states;
  const check = (clause: Clause, yours: PeerState): void => {
    call.expect(clause, stateValues(expected.raftState, yours.raftState, before.raftState));
    call.expect(clause, stateValues(expected.applyState, yours.applyState, before.applyState));
    const regions = [expected.region, yours.region, before.region];
    const column = (read: (region: Region) => unknown): [unknown, unknown, unknown] =>
      regions.map((region) => region && read(region)) as [unknown, unknown, unknown];
    call.check(equalValues(expected.region, yours.region), clause, () => ({
      'id of the region': column(({ id }) => id),
      startKey: column(({ startKey }) => startKey),
      endKey: column(({ endKey }) => endKey),
      epoch: column(({ regionEpoch }) => regionEpoch),
      peers: column(({ peers }) => peers),
    }));
  };
  check(UPDATES_PEER, peer);
  const record = disk.shared(RAFT_COLUMN_FAMILY, regionStateKey(peer.regionId));
  check(STORES_STATE, {
    region: (record && decodeRegionState(record).region)!,
    raftState: storedRaftState(disk, peer.regionId),
    applyState: storedApplyState(disk, peer.regionId),
  });
}
