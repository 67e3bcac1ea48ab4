import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { extremeTriples } from '#grader/parts/scenarios/regions/extreme-bounds';
import { EXTREME_KEYS } from '#grader/parts/scenarios/settings';
import { thesis } from '#grader/parts/scenarios/references';
import { check, checkSame } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { describeConfChange } from '#kit/raft/message';
import { encodeCommand } from '#kit/store/command';
import { withRemoved } from '#kit/store/region';
import type { Region } from '#kit/wire/meta';
import { ConfChangeType, EntryType } from '#kit/wire/raft';

import type { FakeRegionPeer } from './fake-region-peer';
import { expectHostCalls, expectRecord, expectRecords, expectRegion, regionRecord } from './expectations';
import { adminFor, makeRegion, peerOf, putFor, removePeer } from './regions';
import { RegionStore } from './region-store';
import { VARIED_DEFAULTS } from './region-values';

const PROPERTY = 'removed peer';

export const ownRemoval = gradedTest('lab3b', 'own-removal', {
  ...VARIED_DEFAULTS,
  settings: [...VARIED_DEFAULTS.settings, EXTREME_KEYS],
  title: 'A removed peer writes a tombstone. Its store discards the region only after the tombstone is on disk',
  points: 2,
  references: thesis('section 4.2.2'),
  docsAnchor: 'removing-this-peer',
  cases: () => [
    testCase('A removed peer writes a tombstone, and discards its region after the write', tombstone),
    testCase('A leader that removes itself answers, and discards its region', leaderRemovesItself),
    testCase('A removed follower discards its region once the tombstone is on disk', followerIsRemoved),
    testCase('The tombstone stays if a put follows the removal in the same round', entryFollowsRemoval),
    testCase('The removal of another peer writes no tombstone, and discards nothing', otherPeerIsRemoved),
    testCase('A tombstone keeps the range, even with extreme bounds', extremeKeys, { onlyWith: EXTREME_KEYS }),
  ],
});

function afterRemoval(region: Region): Region {
  return {
    ...region,
    peers: region.peers.filter(({ storeId }) => storeId !== 1),
    regionEpoch: { version: 4, confVer: 7 },
  };
}

async function tombstone(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const { values } = store;
  for (const plain of [makeRegion(), makeRegion({ start: '', end: '' }), makeRegion({ stores: [3, 1] })])
    await expectRemoval(store, values.region(plain), values.region(afterRemoval(plain)));
}

async function extremeKeys(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const [region, after] = [store.values.region(makeRegion()), store.values.region(afterRemoval(makeRegion()))];
  for (const [startKey, , endKey] of extremeTriples())
    await expectRemoval(store, { ...region, startKey, endKey }, { ...after, startKey, endKey });
}

/**
 * Applies the peer's own removal. The tombstone must be on disk before the store discards the keys. Otherwise a crash
 * in between would bring the peer back without its data.
 */
async function expectRemoval(store: RegionStore, region: Region, after: Region): Promise<void> {
  const peer = await store.variedPeer(region);
  const what = 'A peer applied its own removal';
  const { batch, tree, response, finish } = store.apply(peer, removePeer(peer.self));
  // The batch may also delete other records of the region.
  expectRecords(batch, [`region of region ${after.id}`], PROPERTY, what);
  expectRegion(
    expectRecord(tree, after.id, 'tombstone', PROPERTY, `${what}. The batch`),
    withRemoved(after, peer.self),
    PROPERTY,
    `${what}. Its tombstone`,
  );
  expectRegion(response.changePeer?.region, after, 'changing peers', `${what}. The region in the response`);
  expectRegion(peer.region, after, 'changing peers', `${what}. Its region`);
  const changes = peer.raft.appliedChanges.map(({ changeType, nodeId }) => ({ changeType, nodeId }));
  checkSame(changes, [{ changeType: ConfChangeType.RemoveNode, nodeId: peer.self.id }], PROPERTY, {
    print: (list) => list.map(describeConfChange).join(', ') || 'none',
    message: (wanted, found) =>
      `${what}. Expected one call of raft.applyConfChange to ${wanted}, found ${found}: ` +
      'the others have to learn of the commit.',
  });
  expectHostCalls(peer, {}, PROPERTY, `${what}, and the batch is not written`);
  await finish();
  expectHostCalls(peer, { discarded: [after.id] }, PROPERTY, `${what}, and afterWrite was called`);
  expectRegion(
    peer.discarded[0],
    after,
    PROPERTY,
    `${what}. The region that is discarded, whose keys the store deletes`,
  );
}

async function leaderRemovesItself(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const region = makeRegion();
  const peer = await store.peer(region);
  const callback = store.request(
    peer,
    adminFor(region, removePeer(peerOf(7, 1))),
    'The removal of the leader',
    PROPERTY,
  );
  watchDiscard(store, peer);
  await store.commit(peer);
  callback.expectDone('its entry is applied');
  expectRegion(
    callback.last?.response.adminResponse?.changePeer?.region,
    afterRemoval(region),
    'changing peers',
    'The leader was removed. The region in the answer',
  );
  expectHostCalls(peer, { discarded: [7] }, PROPERTY, 'A leader applied its own removal');
}

async function followerIsRemoved(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const region = makeRegion();
  const peer = await store.peer(region);
  peer.raft.append(encodeCommand(adminFor(region, removePeer(peerOf(7, 1)))), EntryType.EntryConfChange);
  peer.raft.follow(peer.on(2), 2);
  watchDiscard(store, peer);
  await store.commit(peer);
  expectHostCalls(peer, { discarded: [7] }, PROPERTY, 'A follower applied its own removal');
}

/** The leader has proposed a put before it applied the removal. A slow peer applies both in one round. */
async function entryFollowsRemoval(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const region = makeRegion();
  const peer = await store.peer(region);
  peer.raft.append(encodeCommand(adminFor(region, removePeer(peerOf(7, 1)))), EntryType.EntryConfChange);
  peer.raft.append(encodeCommand(putFor(region, 'e', '1')));
  peer.raft.follow(peer.on(2), 2);
  await store.commit(peer);
  const what = 'In one round, peer 71 applied its own removal and a put';
  expectRecord(store.disk.tree, 7, 'tombstone', PROPERTY, `${what}. The disk`);
}

/** Checks that the tombstone is on disk before `discard` is called, so that a restart after a crash finds it. */
function watchDiscard({ disk }: RegionStore, peer: FakeRegionPeer): void {
  peer.onHostCall = (what, regionId) => {
    const record = regionRecord(disk.tree, regionId);
    check(
      record?.isTombstone === true,
      PROPERTY,
      () =>
        `${what} was called for region ${regionId}. Expected that its tombstone is on disk then, found ` +
        `${record === undefined ? 'no record' : 'a normal record'}.`,
    );
  };
}

async function otherPeerIsRemoved(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const region = makeRegion();
  const peer = await store.peer(region);
  for (const storeId of [3, 2]) {
    store.request(
      peer,
      adminFor(peer.region, removePeer(peerOf(7, storeId))),
      `The removal of peer 7${storeId}`,
      PROPERTY,
    );
    await store.commit(peer);
    const what = `A peer applied the removal of peer 7${storeId}`;
    expectRecord(store.disk.tree, 7, 'normal', PROPERTY, `${what}. The disk`);
    expectHostCalls(peer, {}, PROPERTY, what);
  }
}
