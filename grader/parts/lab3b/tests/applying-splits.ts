import { MAX_KEY_BYTES } from '#kit/limits';
import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { awkwardRanges } from '#grader/parts/scenarios/awkward-data';
import { extremeTriples } from '#grader/parts/scenarios/regions/extreme-bounds';
import { EXTREME_KEYS } from '#grader/parts/scenarios/settings';
import { check, checkEqual } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, PADDING, padding } from '#harness/scenario/padding';
import { bytesOf, concatBytes } from '#kit/bytes';
import type { MemTree } from '#kit/engines/mem-tree';
import { printEnds } from '#kit/print-ends';
import { quantity } from '#kit/quantity';
import { encodeCommand } from '#kit/store/command';
import { decodeRaftState } from '#kit/store/records';
import { RAFT_COLUMN_FAMILY, raftStateKey } from '#kit/store/layout';
import type { Region } from '#kit/wire/meta';
import type { AdminRequest } from '#kit/wire/raft-command';

import {
  expectHostCalls,
  expectHosted,
  expectHostedInAnyOrder,
  expectRecord,
  expectRecords,
  expectRegionInAnyOrder,
  recordsOfPeer,
  regionRecord,
} from './expectations';
import { initialState, stateAfter } from './region-model';
import { addPeer, adminFor, makeRegion, peerOf, putFor, removePeer, splitAt } from './regions';
import { RegionStore } from './region-store';
import { VARIED_DEFAULTS, manyStores } from './region-values';
import { INITIAL, expectInitialLog, expectStarted, halvesOf, leftFirst } from './split-records';

const PROPERTY = 'splitting';

export const applyingSplits = gradedTest('lab3b', 'apply-split', {
  ...VARIED_DEFAULTS,
  settings: [...VARIED_DEFAULTS.settings, EXTREME_KEYS],
  title:
    'A split increases the version of both halves, and writes both halves in one batch. The new peer starts after ' +
    'the batch is written',
  points: 2,
  references: '',
  docsAnchor: 'applying-a-split',
  cases: () => [
    testCase('A split records both halves, and starts the new peer after the write', bothHalves),
    testCase('The n-th new peer id goes to the store of the n-th old peer', positionsOfPeers),
    testCase('Both halves reach the disk together, before the new peer starts', inOneBatch),
    testCase('The left half of a split can be split again', splitTwice),
    testCase('A follower applies a split, and starts the new peer too', onFollower),
    testCase('A split works with extreme keys and numbers', extremeKeys, { onlyWith: EXTREME_KEYS }),
    testCase('A split works in a region with hundreds of peers', manyPeers, { onlyWith: PADDING }),
    testCase('A peer applies its thousandth split or change like its first', manyChanges, { onlyWith: PADDING }),
  ],
});

/** Calls the function that applies a split directly, without Raft. */
async function bothHalves(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const regions = [
    makeRegion(),
    makeRegion({ start: '', end: '' }),
    makeRegion({ stores: [3, 1], version: 1, confVer: 9 }),
  ];
  for (const [plain, key] of [
    ...regions.map((region) => [region, bytesOf('g')] as const),
    ...awkwardRanges().map(
      ([start, next]) => [makeRegion({ start, end: concatBytes(next, Uint8Array.of(0xff)) }), next] as const,
    ),
  ]) {
    const stores = plain.peers.map(({ storeId }) => storeId);
    await expectSplit(store, store.values.region(plain), store.values.request(splitAt(key, 8, stores)));
  }
}

async function extremeKeys(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const [region, request] = [store.values.region(makeRegion()), store.values.request(splitAt('g', 8))];
  for (const [startKey, splitKey, endKey] of extremeTriples())
    await expectSplit(store, { ...region, startKey, endKey }, { ...request, split: { ...request.split!, splitKey } });
  // The three keys differ only in their last bytes, and the numbers are the greatest.
  const [startKey, splitKey, endKey] = [1, 2, 3].map((last) => new Uint8Array(MAX_KEY_BYTES).fill(last, -1));
  const max = Number.MAX_SAFE_INTEGER;
  await expectSplit(
    store,
    { ...region, startKey: startKey!, endKey: endKey!, regionEpoch: { version: max - 1, confVer: max } },
    { ...request, split: { ...request.split!, splitKey: splitKey!, newRegionId: max } },
  );
}

async function manyPeers(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const stores = manyStores(context);
  const { values } = store;
  await expectSplit(store, values.region(makeRegion({ stores })), values.request(splitAt('g', 800, stores)));
}

/** A region that always gets the newest keys is split again and again, and its peers move meanwhile. */
async function manyChanges(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context, { largestPadding: 0 });
  const peer = await store.peer(makeRegion());
  const count = padding(context, 'earlier splits and changes', MANY);
  for (let left = count; left > 0; left--) {
    const [id, { region }] = [10 + 2 * (count - left), peer];
    const stores = region.peers.map(({ storeId }) => storeId);
    const request = splitAt(Uint8Array.of(0x68, left >> 8, left & 0xff), id, stores);
    const [half, right] = halvesOf(region, request.split!);
    const what = `Split ${count - left + 1} of a region was applied`;
    const { tree, finish } = store.apply(peer, request);
    expectHosted(regionRecord(tree, 7)?.region, half, PROPERTY, `${what}. The record of the left half`);
    expectHostedInAnyOrder(regionRecord(tree, id)?.region, right, PROPERTY, `${what}. The record of the right half`);
    await finish();
    expectHostCalls(peer, { started: [id] }, PROPERTY, what);
    peer.started.length = 0;
    const change = stores.length > 3 ? removePeer(half.peers[3]!) : addPeer(peerOf(id + 1, 4));
    const changed = stateAfter(initialState(half), adminFor(half, change)).region;
    const record = regionRecord(store.apply(peer, change).tree, 7)?.region;
    expectHosted(record, changed, 'changing peers', `${what}, and then a change of peers. The record of the region`);
  }
}

/**
 * Applies a split. The left half keeps the region's id and ends at the split key, and the right half gets the new ids.
 * Both have the next version, so that commands for the whole region become stale.
 */
async function expectSplit(store: RegionStore, region: Region, request: AdminRequest): Promise<void> {
  const peer = await store.variedPeer(region);
  const [left, right] = halvesOf(region, request.split!);
  const what = `A region was split at ${printEnds(right.startKey)} into regions ${left.id} and ${right.id}`;
  const { batch, tree, response, finish } = store.apply(peer, request);
  expectHosted(peer.region, left, PROPERTY, `${what}. The region of the peer, which is the left half`);
  expectHosted(
    expectRecord(tree, left.id, 'normal', PROPERTY, `${what}. The batch`),
    left,
    PROPERTY,
    `${what}. The record of the left half`,
  );
  expectHostedInAnyOrder(
    expectRecord(tree, right.id, 'normal', PROPERTY, `${what}. The batch`),
    right,
    PROPERTY,
    `${what}. The record of the right half`,
  );
  expectInitialLog(tree, right.id, { term: INITIAL.term, vote: 0 }, PROPERTY, what);
  expectCommit(tree, right.id, what);
  // The batch may also delete other records of the two regions.
  expectRecords(batch, [`region of region ${left.id}`, ...recordsOfPeer(right.id)], PROPERTY, what);
  expectResponse(response.split?.regions, [left, right], what);
  // The new peer must wait for the write. Otherwise it could vote, and a crash would lose its records.
  expectHostCalls(peer, {}, PROPERTY, `${what}, and the batch is not written`);
  await finish();
  expectHostCalls(peer, { started: [right.id] }, PROPERTY, `${what}, and afterWrite was called`);
  expectStarted(peer.started[0]!, tree, PROPERTY, what);
  const { appliedChanges, transfers } = peer.raft;
  check(
    appliedChanges.length === 0 && transfers.length === 0,
    PROPERTY,
    () =>
      `${what}. Expected that the members and the leader of the left half stay, found ${appliedChanges.length} ` +
      `changes and ${quantity(transfers.length, 'transfer')}.`,
  );
}

function expectCommit(tree: MemTree, regionId: number, what: string): void {
  const { commit } = decodeRaftState(tree.get(RAFT_COLUMN_FAMILY, raftStateKey(regionId))).hardState;
  checkEqual(
    commit,
    INITIAL.commit,
    PROPERTY,
    `${what}. Region ${regionId}, the commit index in RaftLocalState: expected`,
  );
}

function expectResponse(
  found: readonly Region[] | undefined,
  [left, right]: readonly [Region, Region],
  what: string,
): void {
  check(
    found?.length === 2,
    PROPERTY,
    () => `${what}. Expected both halves in the response, found ${quantity(found?.length ?? 0, 'region')}.`,
  );
  const halves = leftFirst(found, left);
  expectRegionInAnyOrder(halves[0], left, PROPERTY, `${what}. The left half in the response`);
  expectRegionInAnyOrder(halves[1], right, PROPERTY, `${what}. The right half in the response`);
}

/** All stores must build the same right half. Neither the stores nor the new ids are sorted here. */
async function positionsOfPeers(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const region = { ...makeRegion(), peers: [70, 75, 79].map((id, i) => ({ id, storeId: 3 - i })) };
  const peer = await store.peer(region);
  const request = splitAt('g', 8);
  request.split!.newPeerIds = [202, 201, 203];
  const { tree } = store.apply(peer, request);
  const [, right] = halvesOf(region, request.split!);
  const what =
    'The peers 70, 75 and 79 are on the stores 3, 2 and 1. A split had the new ids 202, 201 and 203, in this order';
  expectHostedInAnyOrder(
    expectRecord(tree, 8, 'normal', PROPERTY, `${what}. The batch`),
    right,
    PROPERTY,
    `${what}. The right half`,
  );
}

/** A store can crash after any write, so the disk must always have either the whole region or both halves. */
async function inOneBatch(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const region = makeRegion();
  const peer = await store.peer(region);
  const put = store.request(peer, putFor(region, 'k', '1'), 'The put before the split', PROPERTY);
  const request = splitAt('g', 8);
  const [left, right] = halvesOf(region, request.split!);
  const callback = store.request(peer, adminFor(region, request), 'The split', PROPERTY);
  store.scripted.engine.onWritten = () => expectRegionOrHalves(store, region, left);
  peer.onHostCall = (what) => {
    const isOnDisk = regionRecord(store.disk.tree, 8) !== undefined;
    check(isOnDisk, PROPERTY, () => `${what} was called for region 8. Expected its records on disk then, found none.`);
  };
  await store.commit(peer);
  put.expectDone('its entry is applied');
  callback.expectDone('its entry is applied');
  expectResponse(
    callback.last?.response.adminResponse?.split?.regions,
    [left, right],
    'A split was applied. Its answer',
  );
  expectHostCalls(peer, { started: [8] }, PROPERTY, 'A split was applied');
  store.expectApplied(peer, 2, 'A put and a split were applied');
}

function expectRegionOrHalves({ disk }: RegionStore, region: Region, left: Region): void {
  const [onDisk, right] = [regionRecord(disk.tree, 7)?.region, regionRecord(disk.tree, 8)?.region];
  const what = `The disk has ${right === undefined ? 'no' : 'a'} record of the right half`;
  expectHosted(onDisk, right === undefined ? region : left, PROPERTY, `${what}. The record of region 7`);
}

async function splitTwice(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const peer = await store.peer(makeRegion());
  const requests = [splitAt('h', 8), splitAt('f', 9)];
  let expected = peer.region;
  for (const request of requests) {
    const halves = halvesOf(expected, request.split!);
    store.request(peer, adminFor(expected, request), 'A split', PROPERTY);
    await store.commit(peer);
    [expected] = halves;
    expectHosted(
      peer.region,
      expected,
      PROPERTY,
      'A region was split at "h", and its left half at "f". The region of the peer',
    );
    expectHostedInAnyOrder(
      regionRecord(store.disk.tree, halves[1].id)?.region,
      halves[1],
      PROPERTY,
      `Region 7 was split. The record of region ${halves[1].id}`,
    );
  }
  expectHostCalls(peer, { started: [8, 9] }, PROPERTY, 'A region was split at "h", and its left half at "f"');
}

async function onFollower(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const region = makeRegion();
  const peer = await store.peer(region);
  const request = splitAt('g', 8);
  peer.raft.append(encodeCommand(adminFor(region, request)));
  peer.raft.follow(peer.on(3), 2);
  await store.commit(peer);
  expectHostCalls(peer, { started: [8] }, PROPERTY, 'A follower applied a split');
  expectHosted(peer.region, halvesOf(region, request.split!)[0], PROPERTY, 'A follower applied a split. Its region');
}
