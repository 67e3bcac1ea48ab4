import {
  type Call,
  type Clause,
  type Contracts,
  type Effect,
  type Values,
  underCourseRule,
} from '#grader/diagnosis/contracts/contract';
import { keepsApplyState } from '#grader/parts/lab2b/contracts/batches';
import { showList } from '#grader/diagnosis/contracts/values';
import { regionRecord } from '#grader/parts/lab3b/tests/expectations';
import { has } from '#grader/parts/lab3b/tests/region-model';
import { halvesOf, leftFirst } from '#grader/parts/lab3b/tests/split-records';
import { equalValues } from '#harness/checkers/difference';
import { equalBytes } from '#kit/bytes';
import { printEnds } from '#kit/print-ends';
import { type InitialPeer, initialLog } from '#kit/store/initial-peer';
import { RAFT_COLUMN_FAMILY, applyStateKey, raftStateKey, regionStateKey } from '#kit/store/layout';
import { decodeApplyState, decodeRaftState } from '#kit/store/records';
import { confVerOf, hasPeer, peerOnStore, versionOf } from '#kit/store/region';
import type { RegionPeer } from '#kit/store/region-peer';
import type { Region } from '#kit/wire/meta';
import type { HardState } from '#kit/wire/raft';
import { AdminCmdType, type SplitRequest } from '#kit/wire/raft-command';
import type * as Split from '#labs/lab3b/split';

import { Applying, type HostCall, showRecordKind } from './applying';
import { type Fields, regionFields, showRegion, sideBySide } from './fields';
import { Proposing } from './proposing';

const REFUSES_EMPTY_HALF: Clause = {
  broken: "did not refuse a split at the region's start key",
  hint: 'Which keys would the left half have? How do you compare two keys, and which answer does the sender need?',
  exam: {
    rule:
      'A split at the start key is refused before it enters the log, because a committed split is applied on every ' +
      'store.',
    harm: 'The left half would be empty. If its end key is the empty key, it even covers all keys.',
    question: 'What happens to the command?',
  },
};
const REFUSES_NUMBER_OF_IDS: Clause = {
  broken: 'did not refuse a split with the wrong number of peer ids',
  hint: 'How many new peers does the right half need, and which answer does the sender need for any other number?',
};
const PROPOSES_SPLIT: Clause = {
  broken: 'did not propose a valid split in the same way as an ordinary command',
  hint: 'Your function has no reason to refuse this split. Which function of lab2b proposes a command?',
};

const KEEPS_LEFT: Clause = {
  broken: 'did not set `peer.region` to the left half',
  hint: 'The next entry is checked against `peer.region`. What does a split change in the left half, and what stays?',
};
const LEAVES_RAFT: Clause = {
  broken: "changed the members or the leader of the left half's Raft group",
  hint: "The left half continues with the region's peers and its log. Does its Raft node need to know about the split?",
};
const STORES_LEFT: Clause = {
  broken: 'did not store the correct record for the left half',
  hint: 'A restart takes the region from this record. Which region did you build it from?',
};
const STORES_RIGHT: Clause = {
  broken: 'stored the right half with wrong values',
  hint: 'Which parts of the right half come from the request, and which from the region before the split?',
};
const CHOOSES_RECORD: Clause = {
  broken: 'stored the wrong kind of record for the right half',
  hint: 'Other stores may have split earlier. How do you know whether the right half has removed its peer here?',
  exam: {
    rule:
      'If this store’s peer of the right half was removed already, the split leaves a tombstone. Otherwise it ' +
      'creates the peer.',
    harm:
      'A removed peer that is created again has forgotten its votes, and keeps data that nobody owns. A false ' +
      'tombstone costs a replica.',
    question: 'Which kind of record does it store for the right half?',
  },
};
const STARTS_LOG: Clause = {
  broken: "did not give the right half's log the state from `initialLog`",
  hint: 'The new peers must agree on where their log starts. Which parts of their state may differ between stores?',
};
const KEEPS_VOTE: Clause = {
  broken: 'stored the wrong term or the wrong vote for the right half',
  hint: 'A term never decreases, and a vote belongs to one term. What does this store already know of the new peer?',
  exam: {
    rule: 'The peer of the right half may have voted before this store applies the split. It keeps that term and vote.',
    question: 'Which term and vote does it store for the right half, compared with those of `initialLog`?',
  },
};
const STORES_TOMBSTONE: Clause = {
  broken: 'stored a wrong tombstone for the right half',
  hint: 'Which keys must be deleted? In which epoch was the peer removed? Which peers of that epoch do you know?',
};
const RETURNS_HALVES: Clause = {
  broken: 'did not return the two correct halves',
  hint: 'The response describes the result of the command. Which regions exist after the split?',
};
const STARTS_PEER: Clause = {
  broken: 'did not start the peer of the right half in `afterWrite`',
  hint: 'The records of the right half reach the disk. Who makes its peer run on this store, and when?',
};
const STARTS_AS_STORED: Clause = {
  broken: 'started the new peer with a state that differs from the stored state',
  hint: 'A restart would load this peer from its records. Does `startPeer` get the same state?',
};
const DISCARDS: Clause = {
  broken: 'did not discard the right half in `afterWrite`, although its peer on this store was removed',
  hint: 'This store has the keys of the right half, but no peer for them. Who deletes them, and when is that safe?',
};
const DISCARDS_AS_STORED: Clause = {
  broken: "did not pass the new tombstone's region to `peer.discard`",
  hint: 'The store deletes the keys of the discarded region. Which region belongs to the new tombstone?',
};

export const SPLIT: Contracts<typeof Split> = {
  proposeSplit(call, peer, command, callback) {
    const request = command.adminRequest?.split;
    const { region } = peer;
    if (request === undefined || !has(region, request.splitKey)) return;
    const done = new Proposing(call, peer, command, callback);
    const { term = 0 } = command.header ?? {};
    call.onReturn(() => {
      const refusing = refusingClause(region, request);
      if (refusing !== undefined) done.expectAnswer(refusing, 'adminRefused');
      else if (term !== 0 && term < done.term && !done.refusal) done.expectAnswer(PROPOSES_SPLIT, 'StaleCommand');
      else done.expectProposal(PROPOSES_SPLIT, 'propose');
      done.expectNoTransfer();
    });
  },

  applySplit(call, peer, request, batch) {
    const { region: before, self } = peer;
    if (!hasPeer(before, self.id) || !has(before, request.splitKey) || refusingClause(before, request)) return;
    const [left, right] = halvesOf(before, request);
    const [tombstone, stored] = [peer.tombstoneOf(right), peer.hardStateOf(right.id)];
    call.given(
      () =>
        `Peer ${self.id} splits ${showRegion(before)} at ${printEnds(request.splitKey)}. The right half is region ` +
        `${right.id}, with the new peer ids ${showList(request.newPeerIds)}.${showPast(tombstone, stored)}`,
    );
    const done = new Applying(call, peer, batch);
    const forbid = (effect: Effect): void =>
      call.expect(LEAVES_RAFT, { [effect.method]: ['no call', 'called'] }, effect);
    call.watch(peer.raft, 'applyConfChange', forbid);
    call.watch(peer.raft, 'transferLeader', forbid);
    call.onReturn((applied) => {
      done.expectRegionUpdated(left);
      const keepsRight = peer.region.id === left.id && equalValues(peer.region.startKey, right.startKey);
      call.expect(
        underCourseRule(KEEPS_LEFT, 'leftKeepsId', keepsRight),
        sideBySide(regionFields(left), regionFields(peer.region), regionFields(before)),
      );
      judgeRecords(call, done, [left, right], tombstone !== undefined);
      const afterWrite = tombstone
        ? judgeRemoved(call, done, peer, right, tombstone)
        : judgeCreated(call, done, peer, right, stored);
      done.expectResponse(AdminCmdType.Split, applied);
      const regions = leftFirst(applied.response.split?.regions, left);
      call.expect(RETURNS_HALVES, { 'region ids': [[left.id, right.id], regions.map(({ id }) => id)] });
      for (const [i, half] of [left, right].entries()) call.expect(RETURNS_HALVES, compareHalf(half, regions[i]));
      done.expectAfterWrite(applied, afterWrite);
    });
    keepsApplyState(call, peer);
  },
};

/** The clause that demands a refusal of this split, if there is one. */
function refusingClause({ startKey, peers }: Region, { splitKey, newPeerIds }: SplitRequest): Clause | undefined {
  if (newPeerIds.length !== peers.length) return REFUSES_NUMBER_OF_IDS;
  return equalBytes(splitKey, startKey) ? REFUSES_EMPTY_HALF : undefined;
}

/** Checks which records the batch has, and that of the left half. */
function judgeRecords(call: Call, done: Applying, [left, right]: readonly [Region, Region], isRemoved: boolean): void {
  const { written } = done;
  const [ofLeft, ofRight] = [regionRecord(written, left.id), regionRecord(written, right.id)];
  if (ofRight !== undefined)
    call.expect(CHOOSES_RECORD, { record: [showRecordKind({ isTombstone: isRemoved }), showRecordKind(ofRight)] });
  const states = isRemoved ? [] : [raftStateKey(right.id), applyStateKey(right.id)];
  done.expectRecords([regionStateKey(left.id), regionStateKey(right.id), ...states]);
  call.expect(STORES_LEFT, {
    record: [showRecordKind({ isTombstone: false }), ofLeft && showRecordKind(ofLeft)],
    ...sideBySide(regionFields(left), regionFields(ofLeft?.region)),
  });
}

/** @param stored the hard state that the store had for the right half */
function judgeCreated(call: Call, { written }: Applying, peer: RegionPeer, right: Region, stored: HardState): HostCall {
  call.expect(STORES_RIGHT, compareHalf(right, regionRecord(written, right.id)?.region));
  const state = {
    raftState: decodeRaftState(written.get(RAFT_COLUMN_FAMILY, raftStateKey(right.id))),
    applyState: decodeApplyState(written.get(RAFT_COLUMN_FAMILY, applyStateKey(right.id))),
  };
  call.expect(STARTS_LOG, sideBySide(logFields(initialLog()), logFields(state)));
  const { term, vote } = state.raftState.hardState;
  const latest = Math.max(stored.term, initialLog().raftState.hardState.term);
  call.expect(KEEPS_VOTE, { term: [latest, term], vote: [stored.vote, vote] });
  const watch = (later: Call): void =>
    later.watch(peer, 'startPeer', (effect, started) => {
      later.expect(STARTS_AS_STORED, compareHalf(right, started.region), effect);
      const yours = { ...started.raftState.hardState, ...logFields(started) };
      later.expect(STARTS_AS_STORED, sideBySide({ term, vote, ...logFields(state) }, yours), effect);
    });
  return { method: 'startPeer', clause: STARTS_PEER, watch };
}

/** @param known the old tombstone of the right half */
function judgeRemoved(call: Call, { written }: Applying, peer: RegionPeer, right: Region, known: Region): HostCall {
  const { storeId } = peer.self;
  const own = peerOnStore(right, storeId)!;
  const compare = (yours: Region | undefined): Values => {
    // Like the tests, the contract also accepts the peers of the old tombstone, which are true for its epoch.
    const peers = yours?.peers ?? [];
    const isTrue =
      peers.some((each) => each.storeId === storeId) &&
      peers.every(
        (each) => (each.id === own.id && each.storeId === storeId) || peerOnStore(known, each.storeId)?.id === each.id,
      );
    const expected = { ...right, regionEpoch: known.regionEpoch, peers: isTrue ? peers : [own] };
    return sideBySide(regionFields(expected), regionFields(yours));
  };
  call.expect(STORES_TOMBSTONE, compare(regionRecord(written, right.id)?.region));
  const watch = (later: Call): void =>
    later.watch(peer, 'discard', (effect, region) => later.expect(DISCARDS_AS_STORED, compare(region), effect));
  return { method: 'discard', clause: DISCARDS, watch };
}

/** Like the tests, it accepts the peers in any order. */
function compareHalf(expected: Region, yours: Region | undefined): Values {
  const fields = (region: Region | undefined): Fields =>
    regionFields(region && { ...region, peers: [...region.peers].sort((left, right) => left.storeId - right.storeId) });
  return sideBySide(fields(expected), fields(yours));
}

function logFields({ raftState, applyState }: Omit<InitialPeer, 'region'>): Fields {
  return {
    commit: raftState.hardState.commit,
    'last entry': `${raftState.lastIndex}@${raftState.lastTerm}`,
    appliedIndex: applyState.appliedIndex,
    truncated: `${applyState.truncatedIndex}@${applyState.truncatedTerm}`,
  };
}

/** Says what the store already knows about the right half. */
function showPast(tombstone: Region | undefined, { term, vote }: HardState): string {
  if (tombstone !== undefined)
    return ` It has a tombstone here, with version ${versionOf(tombstone)} and confVer ${confVerOf(tombstone)}.`;
  return term === 0 ? '' : ` Its stored hard state has term ${term} and vote ${vote}.`;
}
