import { type Call, type Clause, type Contracts, underCourseRule } from '#grader/diagnosis/contracts/contract';
import { KEEPS_APPLY_STATE } from '#grader/parts/lab2b/contracts/batches';
import { showNotLeader } from '#grader/diagnosis/contracts/show';
import { regionRecord } from '#grader/parts/lab3b/tests/expectations';
import { initialState, stateAfter } from '#grader/parts/lab3b/tests/region-model';
import { equalValues } from '#harness/checkers/difference';
import { describeConfChange } from '#kit/raft/message';
import { regionStateKey } from '#kit/store/layout';
import { hasPeer, peerOnStore, withRemoved } from '#kit/store/region';
import type { RegionPeer } from '#kit/store/region-peer';
import { areVoters } from '#kit/store/roles';
import type { Peer, Region } from '#kit/wire/meta';
import { ConfChangeType } from '#kit/wire/raft';
import { AdminCmdType, type ChangePeerRequest } from '#kit/wire/raft-command';
import type * as ChangePeer from '#labs/lab3b/change-peer';

import { Applying, type HostCall, showRecordKind } from './applying';
import { regionFields, showRegion, sideBySide } from './fields';
import { Proposing } from './proposing';

const REFUSES_SECOND_PEER: Clause = {
  broken: 'did not refuse to add a peer on a store that already has a peer of the region',
  hint: 'Raft knows nothing about stores, so who must notice this case? Which answer does the sender need?',
  exam: {
    rule:
      'A store has at most one peer of a region. A committed change cannot be taken back, so the leader refuses it ' +
      'first.',
    harm: 'Two peers would share the records of one store, and one failure would take both.',
    question: 'What happens to the command?',
  },
};
const REDIRECTS_TO_OTHER: Clause = {
  broken: "did not answer with a NotLeader error that names the region's other peer",
  hint: 'The leader of two peers cannot remove itself. How does the sender learn where to repeat its command?',
  exam: {
    rule:
      'The leader of two peers does not propose its own removal. It hands over to the other peer, and redirects the ' +
      'client.',
    question: 'What happens to the command?',
  },
};
const TRANSFERS_TO_OTHER: Clause = {
  broken: "did not start exactly one leader transfer to the region's other peer",
  hint: 'The sender will repeat its command at the other peer. Which role does that peer need by then?',
};
const PROPOSES_CHANGE: Clause = {
  broken: 'did not propose exactly one membership change for the command',
  hint: 'Your function has no reason to refuse this command. Which path does your code take for it?',
  exam: {
    rule:
      'The leader proposes a change of peers, unless the change adds a second peer on a store or removes the leader ' +
      'of two peers.',
  },
};
const NAMES_CHANGE: Clause = {
  broken: 'proposed a different change than the command asks for',
  hint: 'What should Raft do with its members, and by which id does it know the peer?',
};

const TELLS_RAFT: Clause = {
  broken: "did not pass the command's change to `raft.applyConfChange`",
  hint: 'Raft has its own list of members, separate from `peer.region`. How do you add or remove a node there?',
};
const TELLS_RAFT_IN_TIME: Clause = {
  broken: 'returned before it had called `raft.applyConfChange`',
  hint:
    'Raft has its own list of members, and keeps running during the disk write, before any `afterWrite`. ' +
    'When must it learn of the change?',
};
const TELLS_RAFT_ONCE: Clause = {
  broken: 'called `raft.applyConfChange` more than once',
  hint: 'One entry is one change of the members. How often does your code tell Raft about it?',
};
const CHANGES_REGION: Clause = {
  broken: 'did not set `peer.region` to the updated region',
  hint: 'All stores must have exactly the same region after this entry. What does the command change, and what stays?',
  exam: {
    rule: 'A change adds or removes exactly its peer, and increases `confVer` but not `version`.',
  },
};
const CHOOSES_RECORD: Clause = {
  broken: 'chose wrongly between a normal region record and a tombstone',
  hint: 'Is this peer itself still in the region after the change? What should a restart of its store find?',
  exam: {
    rule: 'A peer stores a tombstone if and only if it is not in the new region.',
    harm:
      'Without a tombstone, a restart or a late message revives a removed peer. With a false tombstone, the region ' +
      'loses a live replica.',
    question: 'Which kind of record does the peer store for its region?',
  },
};
const STORES_REGION: Clause = {
  broken: "did not store the updated region in the region's record",
  hint: "A restart takes the region and Raft's members from this record. Which region did you build it from?",
};
const STORES_TOMBSTONE: Clause = {
  broken: 'stored a tombstone with wrong values',
  hint: 'Which peer has left this store, and in which epoch? Which keys must the store delete?',
};
const RETURNS_REGION: Clause = {
  broken: 'did not return the updated region in the response',
  hint: 'The response describes the result of the command. Which region exists after the change?',
};
const DISCARDS: Clause = {
  broken: 'did not discard the region of a removed peer in `afterWrite`',
  hint: 'This peer is no longer in its region. Who stops it and deletes its keys, and when is that safe?',
};
const DISCARDS_NEW_REGION: Clause = {
  broken: 'did not pass the updated region to `peer.discard`',
  hint: 'The store uses this region to stop the peer and delete its keys. Which region belongs to the tombstone?',
};

export const CHANGE_PEER: Contracts<typeof ChangePeer> = {
  proposeChangePeer(call, peer, command, callback) {
    const request = command.adminRequest?.changePeer;
    // lab3b knows no learners, so it promises nothing for a region that has some.
    if (request?.peer === undefined || !areVoters(peer.region.peers)) return;
    const { region, self } = peer;
    const { id, storeId } = request.peer;
    const isAdded = request.changeType === ConfChangeType.AddNode;
    const done = new Proposing(call, peer, command, callback);
    call.watch(peer.raft, 'proposeConfChange', (effect, change) =>
      call.expect(NAMES_CHANGE, { change: [showChange(request), describeConfChange(change)] }, effect),
    );
    call.onReturn(() => {
      if (!isAdded && id === self.id && region.peers.length === 2)
        return judgeLeaderOfTwo(
          call,
          done,
          region.peers.find((other) => other.id !== id)!,
        );
      // A solution may foresee that Raft would refuse a change that is impossible in this region.
      const isImpossible = isAdded === hasPeer(region, id) || (!isAdded && region.peers.length === 1);
      if (isAdded && peerOnStore(region, storeId) && !done.refusal)
        done.expectAnswer(REFUSES_SECOND_PEER, 'adminRefused');
      else if (isImpossible && !done.refusal && done.answers[0] === 'adminRefused')
        done.expectAnswer(PROPOSES_CHANGE, 'adminRefused');
      else done.expectProposal(PROPOSES_CHANGE, 'proposeConfChange');
      done.expectNoTransfer();
    });
  },

  applyChangePeer(call, peer, entry, request, batch) {
    const { region: before, self } = peer;
    const { appliedIndex } = peer.applyState;
    const target = request.peer!;
    const isAdded = request.changeType === ConfChangeType.AddNode;
    call.requires(isAdded ? !peerOnStore(before, target.storeId) : hasPeer(before, target.id));
    const what = `${isAdded ? 'add' : 'remove'} peer ${target.id} on store ${target.storeId}`;
    call.given(() => `Peer ${self.id} of ${showRegion(before)} applies the command: ${what}.`);
    const adminRequest = { cmdType: AdminCmdType.ChangePeer, changePeer: request };
    const { region } = stateAfter(initialState(before), { requests: [], adminRequest });
    const [fields, isRemoved] = [regionFields(region), !hasPeer(region, self.id)];
    const done = new Applying(call, peer, batch);
    expectRaftIsTold(call, peer, showChange(request));
    call.onReturn((applied) => {
      done.expectRegionUpdated(region);
      const sorted = { ...peer.region, peers: [...peer.region.peers].sort((left, right) => left.id - right.id) };
      const clause = underCourseRule(CHANGES_REGION, 'sortedPeers', equalValues(fields, regionFields(sorted)));
      call.expect(clause, sideBySide(fields, regionFields(peer.region), regionFields(before)));
      done.expectRecords([regionStateKey(region.id)]);
      judgeRecord(call, done, region, isRemoved ? self : undefined);
      done.expectResponse(AdminCmdType.ChangePeer, applied);
      call.expect(RETURNS_REGION, sideBySide(fields, regionFields(applied.response.changePeer?.region)));
      done.expectAfterWrite(applied, isRemoved ? discarding(peer, before, region) : undefined);
      const yours = peer.applyState.appliedIndex;
      if (yours !== entry.index) call.expect(KEEPS_APPLY_STATE, { appliedIndex: [appliedIndex, yours] });
    });
  },
};

function judgeLeaderOfTwo(call: Call, done: Proposing, other: Peer): void {
  // Raft throws `NotLeader` if a transfer is running already. Then the answer need not name a peer.
  const isFree = done.refusal === 'NotLeader' && !done.response?.header?.error?.notLeader?.leader;
  done.expectAnswer(REDIRECTS_TO_OTHER, showNotLeader(isFree ? undefined : other));
  if (!isFree) call.expect(TRANSFERS_TO_OTHER, { 'transfer targets': [[other.id], done.transfers] });
}

function expectRaftIsTold(call: Call, { raft }: RegionPeer, expected: string): void {
  const told: string[] = [];
  const values = { applyConfChange: [[expected], told] } as const;
  call.watch(raft, 'applyConfChange', (effect, change) => {
    told.push(describeConfChange(change));
    call.expect(told.length === 1 ? TELLS_RAFT : TELLS_RAFT_ONCE, values, effect);
  });
  call.onReturn(() =>
    call.check(told.length > 0, TELLS_RAFT_IN_TIME, () => ({ applyConfChange: [expected, 'not yet called'] })),
  );
}

/** @param removed this peer, if it is not in `region` */
function judgeRecord(call: Call, done: Applying, region: Region, removed: Peer | undefined): void {
  const record = regionRecord(done.written, region.id);
  const kind = showRecordKind({ isTombstone: removed !== undefined });
  call.expect(CHOOSES_RECORD, { record: [kind, record && showRecordKind(record)] });
  const expected = regionFields(removed ? withRemoved(region, removed) : region);
  call.expect(removed ? STORES_TOMBSTONE : STORES_REGION, sideBySide(expected, regionFields(record?.region)));
}

/**
 * If several changes follow the removal in one round, a single call with the last region has the same effect as a call
 * for each. The tests accept that, and so does the contract.
 */
function discarding(peer: RegionPeer, before: Region, region: Region): HostCall {
  return {
    method: 'discard',
    ...(hasPeer(before, peer.self.id) && { clause: DISCARDS }),
    watch: (later) =>
      later.watch(peer, 'discard', (effect, discarded) => {
        const yours = regionFields(discarded);
        if (!equalValues(regionFields(peer.region), yours))
          later.expect(DISCARDS_NEW_REGION, sideBySide(regionFields(region), yours), effect);
      }),
  };
}

function showChange({ changeType, peer }: ChangePeerRequest): string {
  return describeConfChange({ changeType, nodeId: peer!.id });
}
