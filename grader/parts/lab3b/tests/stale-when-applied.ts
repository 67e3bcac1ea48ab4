import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { SCRIPTED_DEFAULTS } from '#grader/parts/scenarios/store/store-defaults';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING } from '#harness/scenario/padding';
import { bytesOf } from '#kit/bytes';
import type { Region } from '#kit/wire/meta';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { breaksCourseRule } from '#harness/verdict/course-rules';
import { withSubject } from '#harness/verdict/subject';

import type { FakeRegionPeer } from './fake-region-peer';
import { expectData, expectHosted, expectOutdated, expectRegion, regionRecord } from './expectations';
import {
  addPeer,
  adminFor,
  compactTo,
  copyRegion,
  makeRegion,
  peerOf,
  putFor,
  readFor,
  removePeer,
  splitAt,
} from './regions';
import { RegionStore } from './region-store';

const PROPERTY = 'stale commands';

export const staleWhenApplied = gradedTest('lab3b', 'stale-when-applied', {
  ...SCRIPTED_DEFAULTS,
  title:
    "A command that becomes stale before it is applied has no effect. The command's error contains the current region",
  points: 2,
  settings: [PADDING],
  references: '',
  docsAnchor: 'checked-twice',
  cases: () => [
    testCase('A split makes later commands of the same round stale', afterSplit),
    testCase('After a split, only commands with the new version take effect', inLaterRound),
    testCase('A change of peers makes a later split stale, but not a later put', afterChange),
    testCase("A split makes a later change of peers stale, so Raft's members stay", adminAfterAdmin),
    testCase('A follower skips the same stale commands as the leader', onFollower),
  ],
});

/** Checks that the store has exactly one key, with this value. */
function expectOnly(store: RegionStore, [key, value]: readonly [string, string], when: string): void {
  expectData(store.disk.tree, [{ cf: 'default', key: bytesOf(key), value: bytesOf(value) }], PROPERTY, when);
}

/** Returns the left half after a split at `endKey`: the same region with that end key and the next version. */
function leftHalf(region: Region, endKey: Uint8Array): Region {
  const { confVer, version } = region.regionEpoch!;
  return { ...copyRegion(region), endKey, regionEpoch: { confVer, version: version + 1 } };
}

/** The split and the commands after it are in one ready. All were valid when they were proposed. */
async function afterSplit(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const region = makeRegion();
  const peer = await store.peer(region);
  const split = splitAt('g', 8);
  const before = store.request(peer, putFor(region, 'k', 'before'), 'The put of "k" before the split', PROPERTY);
  const admin = store.request(peer, adminFor(region, split), 'The split at "g"', PROPERTY);
  const stale = [
    store.request(
      peer,
      putFor(region, 'k', 'after'),
      'The put of "k", proposed before the split was applied',
      PROPERTY,
    ),
    store.request(
      peer,
      putFor(region, 'e', 'after'),
      'The put of "e", proposed before the split was applied',
      PROPERTY,
    ),
    store.request(peer, readFor(region), 'The read, proposed before the split was applied', PROPERTY),
    store.request(
      peer,
      adminFor(region, splitAt('f', 9)),
      'The second split, proposed before the first one was applied',
      PROPERTY,
    ),
  ];
  const compaction = store.request(peer, adminFor(region, compactTo(1)), 'The compaction', PROPERTY);
  for (const callback of [before, admin, ...stale])
    callback.expectNothingYet('its entry is not committed, and it was valid');
  await store.commit(peer);
  before.expectDone('its entry is before the split');
  admin.expectDone('it was valid when it was applied');
  const left = leftHalf(region, split.split!.splitKey);
  for (const callback of stale)
    expectOutdated(callback, left, PROPERTY, 'the region was split before its entry was applied');
  compaction.expectDone('it depends on no number of the epoch');
  const when = 'A put of "k", a split at "g", puts of "k" and "e" and a second split were applied in one round';
  expectOnly(store, ['k', 'before'], when);
  store.expectApplied(peer, peer.raft.entries.length, when);
  expectHosted(regionRecord(store.disk.tree, 7)?.region, left, PROPERTY, `${when}. The record of the region`);
}

/** Like `afterSplit`, but the stale put is applied in a later round than the split. */
async function inLaterRound(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const region = makeRegion();
  const peer = await store.peer(region);
  const split = splitAt('g', 8);
  store.request(peer, adminFor(region, split), 'The split at "g"', PROPERTY);
  const stale = store.request(
    peer,
    putFor(region, 'e', 'old epoch'),
    'The put of "e" that was proposed before the split was applied',
    PROPERTY,
  );
  await store.handle(peer);
  peer.raft.commit(peer.raft.hardState.commit + 1);
  await store.handle(peer);
  stale.expectNothingYet('its entry is not committed');
  const left = leftHalf(region, split.split!.splitKey);
  const late = store.request(
    peer,
    putFor(region, 'e', 'too late'),
    'A put of "e" with the epoch before the split',
    PROPERTY,
  );
  expectOutdated(late, left, PROPERTY, 'the region is split already');
  const outside = store.request(
    peer,
    putFor(left, 'h', 'right half'),
    'A put of "h", a key of the right half',
    PROPERTY,
  );
  outside.expectError('keyNotInRegion', 'the left half ends at "g"');
  const fresh = store.request(
    peer,
    putFor(left, 'f', 'new epoch'),
    'A put of "f" with the epoch after the split',
    PROPERTY,
  );
  await store.commit(peer);
  expectOutdated(stale, left, PROPERTY, 'the region was split before its entry was applied');
  fresh.expectDone('it has the current epoch');
  expectOnly(
    store,
    ['f', 'new epoch'],
    'The split was applied, and then one put with the epoch before it and one with the epoch after it',
  );
}

/** Clients' commands do not depend on the confVer. A split does, because it has one new id per peer. */
async function afterChange(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const region = makeRegion();
  const peer = await store.peer(region);
  const change = store.request(peer, adminFor(region, addPeer(peerOf(7, 4))), 'The addition of peer 74', PROPERTY);
  const put = store.request(peer, putFor(region, 'e', '1'), 'The put, proposed before the peer was added', PROPERTY);
  const split = store.request(
    peer,
    adminFor(region, splitAt('g', 8)),
    'The split, proposed before the peer was added',
    PROPERTY,
  );
  await store.commit(peer);
  change.expectDone('it was valid when it was applied');
  put.expectDone('a put does not depend on the confVer');
  const now = {
    ...copyRegion(region),
    peers: [...region.peers, peerOf(7, 4)],
    regionEpoch: { version: 4, confVer: 7 },
  };
  expectOutdated(
    split,
    now,
    PROPERTY,
    'a peer was added before its entry was applied, so it lacks an id for the new peer',
  );
  expectHosted(
    peer.region,
    now,
    PROPERTY,
    'A peer was added, and a split with the confVer before it was applied. The region of the peer',
  );
  store.expectApplied(peer, 3, 'Three entries were applied, and the last one was not valid any more');
}

/** A change of peers depends on the version too, and the split has raised it. */
async function adminAfterAdmin(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const region = makeRegion();
  const peer = await store.peer(region);
  const split = splitAt('g', 8);
  store.request(peer, adminFor(region, split), 'The split at "g"', PROPERTY);
  const change = store.request(
    peer,
    adminFor(region, removePeer(peerOf(7, 3))),
    'The removal, proposed before the split was applied',
    PROPERTY,
  );
  await store.commit(peer);
  const left = leftHalf(region, split.split!.splitKey);
  const changes = peer.raft.appliedChanges.length;
  withSubject(
    () => (changes > 0 ? breaksCourseRule('changeNeedsVersion') : {}),
    () => expectOutdated(change, left, PROPERTY, 'the region was split before its entry was applied'),
  );
  check(
    changes === 0,
    PROPERTY,
    () =>
      'A removal of a peer was not valid any more when it was applied. ' +
      `Expected no call of raft.applyConfChange, found ${changes}.`,
    alwaysUnsafe,
  );
  expectHosted(
    peer.region,
    left,
    PROPERTY,
    'A split and a removal with the version before it were applied. The region of the peer',
  );
}

/** All peers decide the same way about an entry. It does not matter which peer has proposed it. */
async function onFollower(context: ScenarioContext): Promise<void> {
  const region = makeRegion();
  const [leading, following] = [await RegionStore.start(context), await RegionStore.start(context)];
  const [leader, follower] = [await leading.peer(region), await following.peer(region)];
  leading.request(leader, putFor(region, 'k', '1'), 'The put of "k"', PROPERTY);
  leading.request(leader, adminFor(region, splitAt('g', 8)), 'The split at "g"', PROPERTY);
  for (const key of ['e', 'k'])
    leading.request(leader, putFor(region, key, 'stale'), `The put of "${key}" after the split`, PROPERTY);
  follow(follower, leader);
  await leading.commit(leader);
  await following.commit(follower);
  for (const store of [leading, following])
    expectOnly(store, ['k', '1'], 'A put, a split, and two puts with the epoch before the split were applied');
  expectRegion(
    follower.region,
    leader.region,
    PROPERTY,
    'Two peers have applied the same entries. The region of the follower',
  );
}

/** Gives the follower the same log as the leader. */
function follow(follower: FakeRegionPeer, { raft }: FakeRegionPeer): void {
  follower.raft.follow(follower.on(2), raft.term, raft.entries);
}
