import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { plainRegion } from '#grader/parts/scenarios/describe';
import { extremeTriples } from '#grader/parts/scenarios/regions/extreme-bounds';
import { ALL_FIELDS } from '#grader/parts/scenarios/settings';
import { check, checkSame } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { NO_KEYS, peerOnStore } from '#kit/store/region';
import type { Peer, Region } from '#kit/wire/meta';
import type { AdminRequest } from '#kit/wire/raft-command';
import { keepsRightHalf } from '#harness/checkers/store/harm';
import { printEnds } from '#kit/print-ends';
import { overlaps } from '#kit/store/key-range';
import { rangeOf } from '#kit/store/snapshot-data';

import { expectHostCalls, expectHosted, expectRecord, expectRecords, expectRegionInAnyOrder } from './expectations';
import { adminFor, makeRegion, peerOf, splitAt } from './regions';
import { RegionStore } from './region-store';
import { VARIED_DEFAULTS } from './region-values';
import { halvesOf, leftFirst } from './split-records';

const PROPERTY = 'removed right half';

export const removedRightHalf = gradedTest('lab3b', 'removed-right-half', {
  ...VARIED_DEFAULTS,
  settings: [...VARIED_DEFAULTS.settings, ALL_FIELDS],
  title: "If the right half's peer was already removed, a split writes a tombstone and discards the right half's keys",
  points: 1,
  references: '',
  docsAnchor: 'a-right-half-that-was-removed',
  cases: () => [
    testCase('A split writes a tombstone for a removed right half, and discards its keys', tombstone),
    testCase('A committed split succeeds, but does not start a removed right half', throughRounds),
    testCase('The tombstone of another region does not affect a split', otherTombstone),
    testCase("The new tombstone has the split's range and peer id", otherRanges, { onlyWith: ALL_FIELDS }),
  ],
});

/**
 * Two forms of tombstone. The first has no key range and no other peers, as after the data was deleted; the second has
 * both. Each names the removed peer.
 */
const TOMBSTONES: readonly Region[] = [
  { id: 8, ...NO_KEYS, regionEpoch: { confVer: 9, version: 5 }, peers: [peerOf(8, 1)] },
  { ...makeRegion({ id: 8, start: 'g', confVer: 8, version: 12 }), peers: [peerOf(8, 2), peerOf(8, 3), peerOf(8, 1)] },
];

async function tombstone(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const { values } = store;
  for (const plain of TOMBSTONES)
    await expectRemoved(store, values.region(makeRegion()), values.request(splitAt('g', 8)), values.region(plain, []));
}

/** The right half had split again before its removal, so the old tombstone ends earlier. It names a later peer. */
async function otherRanges(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const { values } = store;
  const [region, request] = [values.region(makeRegion()), values.request(splitAt('g', 8))];
  const known = values.region({ ...TOMBSTONES[1]!, peers: [peerOf(8, 2), { id: 95, storeId: 1 }] }, []);
  const triples = extremeTriples();
  for (const [i, [startKey, splitKey, endOfKnown]] of triples.entries())
    await expectRemoved(
      store,
      { ...region, startKey, endKey: triples[i + 1]?.[2] ?? endOfKnown },
      { ...request, split: { ...request.split!, splitKey } },
      { ...known, startKey: splitKey, endKey: endOfKnown },
    );
}

/**
 * Applies a split on a store that is late: the right half has already removed its peer here. The split must not bring
 * that peer back. Its keys are still on this store, so they must be discarded.
 * @param known the old tombstone
 */
async function expectRemoved(store: RegionStore, region: Region, request: AdminRequest, known: Region): Promise<void> {
  const peer = await store.variedPeer(region);
  peer.tombstones.set(known.id, known);
  peer.hardStates.set(known.id, { term: 9, vote: store.values.id(82), commit: 0 });
  const [left, right] = halvesOf(region, request.split!);
  const { storeId } = peer.self;
  const own = peerOnStore(right, storeId)!;
  const { confVer, version } = known.regionEpoch!;
  const what =
    `A split creates region ${right.id}, whose peer on this store was removed at confVer ${confVer} and ` +
    `version ${version}`;
  const { batch, tree, response, finish } = store.apply(peer, request);
  const removal = { left, right, kept: peer.region, own, known };
  expectTombstone(
    expectRecord(tree, right.id, 'tombstone', PROPERTY, `${what}. The batch`),
    removal,
    `${what}. The tombstone in the batch`,
  );
  // The batch may also delete other records of the two regions.
  expectRecords(batch, [`region of region ${left.id}`, `region of region ${right.id}`], PROPERTY, what);
  expectHosted(
    expectRecord(tree, left.id, 'normal', PROPERTY, `${what}. The batch`),
    left,
    PROPERTY,
    `${what}. The record of the left half`,
  );
  expectHosted(peer.region, left, PROPERTY, `${what}. The region of the peer, which is the left half`);
  const halves = leftFirst(response.split?.regions, left);
  expectRegionInAnyOrder(halves[0], left, PROPERTY, `${what}. The left half in the response`);
  expectRegionInAnyOrder(
    halves[1],
    right,
    PROPERTY,
    `${what}. The right half in the response, which the other stores have`,
  );
  expectHostCalls(peer, {}, PROPERTY, `${what}, and the batch is not written`);
  await finish();
  expectHostCalls(peer, { discarded: [right.id] }, PROPERTY, `${what}, and afterWrite was called`);
  expectTombstone(peer.discarded[0]!, removal, `${what}. The region that is discarded`);
}

interface Removal {
  readonly left: Region;
  readonly right: Region;
  /** The region of the peer after the split. */
  readonly kept: Region;
  /** The right half's peer on this store. */
  readonly own: Peer;
  /** The old tombstone. */
  readonly known: Region;
}

/**
 * Checks the tombstone. It needs the right half's range, whose keys are to be deleted, and the epoch of the removal,
 * not that of the split.
 */
function expectTombstone(found: Region, removal: Removal, what: string): void {
  const { right, own, known } = removal;
  const expected = { ...right, regionEpoch: known.regionEpoch, peers: [] };
  checkSame(plainRegion({ ...found, peers: [] }), expected, PROPERTY, {
    print: ({ startKey, endKey, regionEpoch }) =>
      `keys from ${printEnds(startKey)} to ${printEnds(endKey)}, confVer ` +
      `${regionEpoch?.confVer}, version ${regionEpoch?.version}`,
    message: (wanted, yours) => `${what}. Expected ${wanted}; found ${yours}.`,
    about: () => ({ unsafe: deletesKeysOfLeftHalf(found, removal) }),
  });
  const removed = peerOnStore(found, own.storeId)?.id;
  check(
    removed === own.id,
    PROPERTY,
    () =>
      `${what}. Expected peer ${own.id}, that of the right half, as the removed peer on store ${own.storeId}; ` +
      `found ${removed ?? 'none'}.`,
  );
  const other = found.peers.find(
    ({ id, storeId }) => storeId !== own.storeId && peerOnStore(known, storeId)?.id !== id,
  );
  check(
    other === undefined,
    PROPERTY,
    () =>
      `${what}. Expected no peers but the removed one and those of the known tombstone; ` +
      `found peer ${other?.id} on store ${other?.storeId}.`,
  );
}

/** The store deletes all keys in the range of a tombstone. */
function deletesKeysOfLeftHalf(found: Region, { left, right, kept }: Removal): boolean {
  return overlaps(rangeOf(found), { end: right.startKey }) && !keepsRightHalf(left, kept);
}

async function throughRounds(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const region = makeRegion();
  const peer = await store.peer(region);
  peer.tombstones.set(8, TOMBSTONES[0]!);
  const callback = store.request(peer, adminFor(region, splitAt('g', 8)), 'The split', PROPERTY);
  await store.commit(peer);
  callback.expectDone('its entry is applied');
  const what = 'A split was applied, and its right half was removed from this store before';
  expectRecord(store.disk.tree, 8, 'tombstone', PROPERTY, `${what}. The disk`);
  expectHostCalls(peer, { discarded: [8] }, PROPERTY, what);
}

async function otherTombstone(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const peer = await store.peer(makeRegion());
  for (const id of [7, 9]) peer.tombstones.set(id, { ...TOMBSTONES[0]!, id });
  const { tree, finish } = store.apply(peer, splitAt('g', 8));
  expectRecord(
    tree,
    8,
    'normal',
    PROPERTY,
    'A split creates region 8, and this store has no tombstone of it. The batch',
  );
  await finish();
  expectHostCalls(peer, { started: [8] }, PROPERTY, 'A split creates region 8, and this store has no tombstone of it');
}
