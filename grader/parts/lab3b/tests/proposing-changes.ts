import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { INDEX_OFFSET } from '#grader/parts/scenarios/settings';
import type { FakeCallback } from '#grader/parts/scenarios/store/fake-callback';
import { thesis } from '#grader/parts/scenarios/references';
import { check, checkBytes } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING } from '#harness/scenario/padding';
import { describeConfChange } from '#kit/raft/message';
import { decodeCommand, encodeCommand } from '#kit/store/command';
import { EntryType } from '#kit/wire/raft';
import type { AdminRequest } from '#kit/wire/raft-command';

import { busyLeaderProposesChange } from './busy-leaders';
import type { FakeRegionPeer } from './fake-region-peer';
import { expectHostedInAnyOrder, expectNothingProposed, expectProposal, expectRegionInAnyOrder } from './expectations';
import { addPeer, adminFor, copyRegion, makeRegion, peerOf, removePeer } from './regions';
import { RegionStore } from './region-store';
import { VARIED_DEFAULTS } from './region-values';

const PROPERTY = 'proposing a change of peers';

export const proposingChanges = gradedTest('lab3b', 'propose-change-peer', {
  ...VARIED_DEFAULTS,
  settings: [...VARIED_DEFAULTS.settings, INDEX_OFFSET],
  title: 'A valid change of peers is proposed to Raft as a membership change. An invalid change is refused at once',
  points: 2,
  references: thesis('section 4.1'),
  docsAnchor: 'proposing-a-change-of-peers',
  cases: () => [
    testCase('A change is proposed as a membership change, and has no effect yet', entryOfChange),
    testCase('A change is answered when it is applied, with the new region', answeredWhenApplied),
    testCase('Every valid change is proposed, and starts no transfer', possibleChanges),
    testCase('An addition is refused if its store already has a peer of the region', storeHasPeer),
    testCase('A change that Raft refuses is answered with adminRefused', refusedByRaft),
    testCase('During a leadership transfer, a change is answered with NotLeader', whileTransferring),
    testCase('A busy leader proposes a change, however often it was refused before', busyLeaderProposesChange, {
      onlyWith: PADDING,
    }),
  ],
});

function propose(store: RegionStore, peer: FakeRegionPeer, request: AdminRequest, what: string): FakeCallback {
  return store.proposeChangePeer(peer, adminFor(peer.region, request), what, PROPERTY);
}

/**
 * The entry holds the whole command, because Raft's change names only the peer's id, and each peer also needs the store
 * and the epoch. The entry may never be committed, so the region and the members must stay as they are.
 */
async function entryOfChange(context: ScenarioContext): Promise<void> {
  for (const request of [addPeer(peerOf(7, 4)), removePeer(peerOf(7, 3))]) {
    const store = await RegionStore.start(context);
    const region = store.values.region(makeRegion());
    const peer = await store.variedPeer(region);
    peer.startAfter(context.setting(INDEX_OFFSET) + peer.raft.status().lastIndex);
    const command = store.variedCommand(peer, request);
    const asked = command.adminRequest!.changePeer!;
    const change = { changeType: asked.changeType, nodeId: asked.peer!.id };
    const text = describeConfChange(change);
    const what = `A change of peers to ${text} was proposed`;
    const callback = store.proposeChangePeer(peer, command, what, PROPERTY);
    callback.expectNothingYet('its entry is not committed');
    const { entries, proposedChanges } = peer.raft;
    check(
      entries.length === 1 && entries[0]!.entryType === EntryType.EntryConfChange,
      PROPERTY,
      () =>
        `${what}. Expected one entry, of type EntryConfChange; ` +
        `found ${entries.length}, of type ${entries[0]?.entryType}.`,
    );
    const found = proposedChanges.get(entries[0]!.index)!;
    check(
      found.changeType === change.changeType && found.nodeId === change.nodeId,
      PROPERTY,
      () =>
        `${what}. Expected the change ${text} for Raft, whose nodes have the ids of peers; ` +
        `found ${describeConfChange(found)}.`,
    );
    const { data } = entries[0]!;
    checkBytes(
      encodeCommand(decodeCommand(data)),
      encodeCommand(command),
      PROPERTY,
      `${what}. The command in the data of its entry`,
    );
    expectProposal(peer, PROPERTY, what);
    const { members } = peer.raft;
    check(
      members.length === region.peers.length,
      PROPERTY,
      () => `${what}. Expected unchanged members of Raft until it is applied, found ${members.join(', ') || 'none'}.`,
    );
    expectHostedInAnyOrder(peer.region, region, PROPERTY, `${what}. The region of the peer before it is applied`);
  }
}

async function answeredWhenApplied(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const region = makeRegion();
  const peer = await store.peer(region);
  const callback = propose(store, peer, addPeer(peerOf(7, 4)), 'The addition of peer 74');
  await store.handle(peer);
  callback.expectNothingYet('its entry is not committed');
  peer.raft.commit();
  await store.handle(peer);
  callback.expectDone('its entry is applied');
  const expected = {
    ...copyRegion(region),
    peers: [...region.peers, peerOf(7, 4)],
    regionEpoch: { version: 4, confVer: 7 },
  };
  const found = callback.last?.response.adminResponse?.changePeer?.region;
  expectRegionInAnyOrder(found, expected, 'changing peers', 'Peer 74 was added. The region in the answer');
}

/** A change is valid if it leaves a working group with its peers on different stores. */
async function possibleChanges(context: ScenarioContext): Promise<void> {
  for (const [stores, request, what] of [
    [[1], addPeer(peerOf(7, 2)), 'an addition to the only peer'],
    [[1, 2], addPeer(peerOf(7, 3)), 'an addition to two peers'],
    [[1, 2], removePeer(peerOf(7, 2)), 'the removal of the follower of two peers'],
    [[1, 2, 3], removePeer(peerOf(7, 1)), 'the removal of the leader of three peers'],
    [[1, 2, 3], removePeer(peerOf(7, 2)), 'the removal of a follower of three peers'],
    [[1, 2, 3], addPeer({ id: 99, storeId: 4 }), 'an addition of a peer with a higher id on a new store'],
  ] as const) {
    const store = await RegionStore.start(context);
    const peer = await store.variedPeer(store.values.region(makeRegion({ stores }), []));
    const callback = propose(store, peer, store.values.request(request), `A proposal for ${what}`);
    callback.expectNothingYet('it is possible, and its entry is not committed');
    const { length } = peer.raft.entries;
    check(length === 1, PROPERTY, () => `A proposal for ${what}. Expected one entry, found ${length}.`);
    expectNoTransfer(peer, `A proposal for ${what}`);
  }
}

/** The solution has to check this, because Raft knows nothing about stores. */
async function storeHasPeer(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const peer = await store.variedPeer(store.values.region(makeRegion()));
  const id = store.values.id(99);
  for (const { id: existing, storeId } of peer.region.peers) {
    const what = `The addition of peer ${id} on store ${storeId}, which has peer ${existing}`;
    expectRefused(
      peer,
      propose(store, peer, addPeer({ id, storeId }), what),
      'a store has at most one peer of a region',
    );
  }
}

async function refusedByRaft(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const peer = await store.peer(makeRegion());
  const stranger = propose(
    store,
    peer,
    removePeer(peerOf(7, 9)),
    'The removal of peer 79, which the region does not have',
  );
  expectRefused(peer, stranger, 'Raft refuses it with ConfChangeRefused');

  // The removed peer is on the leader's store, but it is not the leader. So no transfer is needed.
  const two = await store.peer(makeRegion({ id: 6, stores: [1, 2] }));
  const earlier = propose(
    store,
    two,
    removePeer({ id: 60, storeId: 1 }),
    'The removal of peer 60, which store 1 had before its peer 61',
  );
  expectRefused(two, earlier, 'Raft refuses it with ConfChangeRefused');
  expectNoTransfer(two, 'The removal of a peer that the region does not have was proposed to the leader of two peers');

  // The only peer has no other peer to transfer the leadership to.
  const alone = await store.peer(makeRegion({ id: 8, stores: [1] }));
  const last = propose(store, alone, removePeer(peerOf(8, 1)), 'The removal of the only peer');
  expectRefused(alone, last, 'Raft refuses it with ConfChangeRefused');
  expectNoTransfer(alone, 'The removal of the only peer was proposed');

  // Raft allows one change at a time.
  const busy = await store.peer(makeRegion({ id: 9 }));
  const first = propose(store, busy, addPeer(peerOf(9, 4)), 'The first addition');
  const second = propose(store, busy, addPeer(peerOf(9, 5)), 'The second addition, while the first one is not applied');
  second.expectAdminRefused('Raft refuses it with ConfChangeRefused');
  await store.commit(busy);
  first.expectDone('its entry is applied');
  const later = propose(store, busy, addPeer(peerOf(9, 5)), 'The addition after the first one was applied');
  await store.commit(busy);
  later.expectDone('its entry is applied');
}

/** The error names no leader, because the next one is not known yet. */
async function whileTransferring(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const peer = await store.variedPeer(store.values.region(makeRegion()));
  peer.raft.isTransferring = true;
  for (const [request, what] of [
    [addPeer(peerOf(7, 4)), 'An addition while the leader transfers its leadership'],
    [removePeer(peerOf(7, 3)), 'A removal while the leader transfers its leadership'],
  ] as const) {
    const callback = propose(store, peer, store.values.request(request), what);
    const { leader } = callback.expectNotLeader('Raft refuses it with NotLeader');
    check(
      leader === undefined,
      PROPERTY,
      () => `${what}. Expected NotLeader without a peer, found peer ${leader?.id}.`,
    );
    expectNothingProposed(peer, 0, PROPERTY, what);
  }
}

function expectRefused(peer: FakeRegionPeer, callback: FakeCallback, why: string): void {
  callback.expectAdminRefused(why);
  expectNothingProposed(peer, 0, PROPERTY, callback.what);
}

function expectNoTransfer(peer: FakeRegionPeer, when: string): void {
  const { transfers } = peer.raft;
  check(
    transfers.length === 0,
    PROPERTY,
    () => `${when}. Expected no call of raft.transferLeader, found one to ${transfers.join(', ')}.`,
  );
}
