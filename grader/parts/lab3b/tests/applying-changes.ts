import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { awkwardRanges } from '#grader/parts/scenarios/awkward-data';
import { plainRegion } from '#grader/parts/scenarios/describe';
import { extremeTriples } from '#grader/parts/scenarios/regions/extreme-bounds';
import { CLUSTER_INPUTS, EXTREME_KEYS } from '#grader/parts/scenarios/settings';
import { printRegion, readRegion } from '#grader/parts/scenarios/store/read-disk';
import { thesis } from '#grader/parts/scenarios/references';
import { printPlain } from '#harness/checkers/compare';
import { equalValues, printBoth } from '#harness/checkers/difference';
import { check, checkSame } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING } from '#harness/scenario/padding';
import { describeConfChange } from '#kit/raft/message';
import { encodeCommand } from '#kit/store/command';
import type { Region } from '#kit/wire/meta';
import { type ConfChangeSingle, EntryType } from '#kit/wire/raft';
import type { AdminRequest } from '#kit/wire/raft-command';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { quantity } from '#kit/quantity';

import type { FakeRegionPeer } from './fake-region-peer';
import { expectHostCalls, expectHosted, expectRecord, expectRecords, expectRegion, regionRecord } from './expectations';
import { addPeer, adminFor, copyRegion, makeRegion, peerOf, putFor, removePeer, splitAt } from './regions';
import { RegionStore } from './region-store';
import { VARIED_DEFAULTS, manyStores } from './region-values';

const PROPERTY = 'changing peers';

export const applyingChanges = gradedTest('lab3b', 'apply-change-peer', {
  ...VARIED_DEFAULTS,
  settings: [...VARIED_DEFAULTS.settings, EXTREME_KEYS, CLUSTER_INPUTS],
  title:
    "A change of peers updates the region, its record and Raft's members together. The confVer grows, and the " +
    'version stays the same',
  points: 2,
  references: thesis('section 4.1'),
  docsAnchor: 'applying-a-change-of-peers',
  cases: () => [
    testCase("A change updates the region, its record and Raft's members", changesRegion),
    testCase('After an addition, the peers are in ascending order of their ids', orderOfPeers),
    testCase("A change reaches the disk together with its entry's applied index", inOneBatch),
    testCase('Each of several changes starts from the result of the previous one', sequence),
    testCase('A change of the left half of a split does not affect the right half', afterSplit),
    testCase('A follower applies a change that it has not proposed', onFollower),
    testCase('A change keeps the range, even with extreme bounds', extremeKeys, { onlyWith: EXTREME_KEYS }),
    testCase('A change works in a region with hundreds of peers', manyPeers, { onlyWith: PADDING }),
    testCase('The new peers come from the region, not from Raft', behindSnapshot, { onlyWith: CLUSTER_INPUTS }),
  ],
});

interface Change {
  readonly region: Region;
  readonly request: AdminRequest;
  readonly after: Region;
  /** The members of a snapshot that has arrived during the round. Default: there is none. */
  readonly laterMembers?: readonly number[];
}

/** One addition and two removals. Each raises the confVer from 6 to 7, and leaves the version at 4. */
function changesOf(region = makeRegion()): readonly Change[] {
  const epoch = { version: 4, confVer: 7 };
  const [one, two, three] = region.peers as [Region['peers'][0], Region['peers'][0], Region['peers'][0]];
  return [
    {
      region,
      request: addPeer(peerOf(7, 4)),
      after: { ...region, regionEpoch: epoch, peers: [one, two, three, peerOf(7, 4)] },
    },
    {
      region,
      request: removePeer(two),
      after: { ...region, regionEpoch: epoch, peers: [one, three] },
    },
    {
      region,
      request: removePeer(three),
      after: { ...region, regionEpoch: epoch, peers: [one, two] },
    },
  ];
}

/** Calls the function that applies a change directly, without Raft. */
async function changesRegion(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const awkward = awkwardRanges().map(([start, end], i) => changesOf(makeRegion({ start, end }))[i % 2]!);
  for (const plain of [...changesOf(), ...awkward]) await expectChange(store, plain);
}

async function extremeKeys(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  for (const [i, [startKey, , endKey]] of extremeTriples().entries())
    await expectChange(store, changesOf()[i % 2]!, { startKey, endKey });
}

async function manyPeers(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const more = manyStores(context)
    .slice(3)
    .map((storeId) => peerOf(7, storeId));
  const withMore = (region: Region): Region => ({ ...region, peers: [...region.peers, ...more] });
  for (const { region, request, after } of changesOf())
    await expectChange(store, { region: withMore(region), request, after: withMore(after) });
}

/**
 * A newer snapshot has set Raft's members before the change is applied, so they differ from the region's peers. They
 * include the change already, or a later change has replaced all other peers.
 */
async function behindSnapshot(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  for (const plain of changesOf().slice(0, 2))
    for (const peers of [plain.after.peers, [peerOf(7, 1), peerOf(7, 5)]])
      await expectChange(store, { ...plain, laterMembers: peers.map(({ id }) => store.values.id(id)) });
}

/**
 * Applies a change, and expects the new region in the peer, in the batch and in the response. The batch needs no other
 * record, because a restart takes Raft's members from this one.
 * @param range replaces the range of the region, and gets no prefix
 */
async function expectChange(
  store: RegionStore,
  plain: Change,
  range?: Pick<Region, 'startKey' | 'endKey'>,
): Promise<void> {
  const { values } = store;
  const [region, after] = [
    { ...values.region(plain.region), ...range },
    { ...values.region(plain.after), ...range },
  ];
  const request = values.request(plain.request);
  const peer = await store.variedPeer(region);
  let what = `The command to ${describeConfChange(changeOf(request))} was applied`;
  if (plain.laterMembers !== undefined) {
    peer.raft.follow(plain.laterMembers.at(-1)!, peer.raft.term);
    peer.raft.members = plain.laterMembers;
    peer.raft.hasNewerSnapshot = true;
    what += ", after a newer snapshot had set Raft's members";
  }
  const old = peer.region;
  const { batch, tree, response, finish } = store.apply(peer, request);
  // The old region object may equal either state, but not a mix of both.
  expectWhole(old, [region, after], what);
  expectHosted(peer.region, after, PROPERTY, `${what}. The region of the peer`);
  const isTombstone = regionRecord(tree, region.id)?.isTombstone === true;
  check(
    !isTombstone,
    'removed peer',
    () => `${what}, and this is another peer. Expected a normal record of the region in the batch, found a tombstone.`,
    alwaysUnsafe,
  );
  expectHosted(
    expectRecord(tree, region.id, 'normal', PROPERTY, `${what}. The batch`),
    after,
    PROPERTY,
    `${what}. The record in the batch`,
  );
  // The batch may also delete other records of the region.
  expectRecords(batch, [`region of region ${region.id}`], PROPERTY, what);
  expectRegion(response.changePeer?.region, after, PROPERTY, `${what}. The region in the response`);
  expectChanges(peer, [request], what);
  await finish();
  expectHostCalls(peer, {}, 'removed peer', `${what}, which is not the removal of this peer`);
}

/**
 * Checks that the old region object equals the state before or after the change, never a mix. An unsent answer may
 * still refer to it.
 */
function expectWhole(old: Region, states: readonly [before: Region, after: Region], what: string): void {
  const [found, before, after] = [plainRegion(old), ...states];
  check(equalValues(found, before) || equalValues(found, after), PROPERTY, () => {
    const [wanted, yours] = printBoth(before, found, printRegion);
    return `${what}. Answers that have not left yet have the old region. Expected region ${wanted}; found ${yours}.`;
  });
}

function changeOf({ changePeer }: AdminRequest): ConfChangeSingle {
  return { changeType: changePeer!.changeType, nodeId: changePeer!.peer!.id };
}

function expectChanges(peer: FakeRegionPeer, requests: readonly AdminRequest[], what: string): void {
  const changes = peer.raft.appliedChanges.map(({ changeType, nodeId }) => ({ changeType, nodeId }));
  checkSame(changes, requests.map(changeOf), PROPERTY, {
    print: (list) => list.map(describeConfChange).join(', ') || 'none',
    message: (wanted, found) => `${what}. Expected calls of raft.applyConfChange to ${wanted}; found ${found}.`,
  });
}

/**
 * All stores need the same order, because a split assigns the new peer ids by position. The ids have different lengths,
 * which exposes a solution that sorts them as strings.
 */
async function orderOfPeers(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const { values } = store;
  const peers = [9, 71].map((id, i) => ({ id, storeId: 2 - i }));
  const peer = await store.variedPeer(values.region({ ...makeRegion(), peers }, []));
  for (const [added, order] of [
    [100, [9, 71, 100]],
    [80, [9, 71, 80, 100]],
    [5, [5, 9, 71, 80, 100]],
  ] as const) {
    const [id, expected] = [values.id(added), order.map((each) => values.id(each))];
    store.apply(peer, addPeer({ id, storeId: id }));
    const ids = peer.region.peers.map((member) => member.id);
    checkSame(ids, expected, PROPERTY, {
      print: printPlain,
      message: (wanted, found) =>
        `Peer ${id} was added. Expected the peers of the region in ascending order of their ids, ${wanted}; ` +
        `found ${found}.`,
    });
    checkSame(peer.raft.members, expected, PROPERTY, {
      print: printPlain,
      message: (wanted, found) => `Peer ${id} was added. Expected the members ${wanted} of Raft, found ${found}.`,
    });
  }
}

/**
 * After each write, the region on disk must match the applied index on disk, because a restart reads the members from
 * there.
 */
async function inOneBatch(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const region = makeRegion();
  const peer = await store.peer(region);
  const callback = store.request(peer, adminFor(region, addPeer(peerOf(7, 4))), 'The addition of peer 74', PROPERTY);
  const put = store.request(peer, putFor(region, 'e', '1'), 'The put after it', PROPERTY);
  const first = peer.applyState.appliedIndex + 1;
  store.scripted.engine.onWritten = () => expectConsistent(store, region, first);
  await store.commit(peer);
  callback.expectDone('its entry is applied');
  put.expectDone('its entry is applied');
  store.expectApplied(peer, 2, 'An addition of a peer and a put were applied');
  expectChanges(peer, [addPeer(peerOf(7, 4))], 'An addition of a peer and a put were applied in one round');
}

/** @param index the entry that adds a peer */
function expectConsistent({ disk }: RegionStore, before: Region, index: number): void {
  const record = regionRecord(disk.tree, 7);
  const isApplied = readRegion(disk.tree, 7).applyState.appliedIndex >= index;
  const peers = record?.region.peers.length;
  const expected = before.peers.length + (isApplied ? 1 : 0);
  check(
    peers === expected,
    PROPERTY,
    () =>
      `Entry ${index} adds a peer, and the applied index on disk is ${isApplied ? 'at least' : 'below'} ${index}. ` +
      `Expected ${quantity(expected, 'peer')} in the record of the region on disk, found ${peers}.`,
  );
}

/** Store 3 loses its peer, and then gets a new one with another id. */
async function sequence(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const peer = await store.peer(makeRegion());
  const again = { id: 700, storeId: 3 };
  const requests = [addPeer(peerOf(7, 4)), removePeer(peerOf(7, 3)), addPeer(again), removePeer(peerOf(7, 2))];
  for (const request of requests) {
    const callback = store.request(peer, adminFor(copyRegion(peer.region), request), 'The next change', PROPERTY);
    await store.commit(peer);
    callback.expectDone('it has the current epoch, and its entry is applied');
  }
  const after = {
    ...makeRegion(),
    peers: [peerOf(7, 1), peerOf(7, 4), again],
    regionEpoch: { version: 4, confVer: 10 },
  };
  const what = 'Peer 74 was added, peer 73 removed, peer 700 added and peer 72 removed';
  expectHosted(peer.region, after, PROPERTY, `${what}. The region of the peer`);
  expectHosted(regionRecord(store.disk.tree, 7)?.region, after, PROPERTY, `${what}. The record of the region on disk`);
  expectChanges(peer, requests, what);
}

/** The regions of both halves may share objects, such as the epoch. So a change must build new objects. */
async function afterSplit(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const peer = await store.peer(makeRegion());
  await store.apply(peer, splitAt('g', 8)).finish();
  const right = peer.started[0]?.region;
  // Skip the check if the split started no peer for the right half. Other tests report that.
  if (right === undefined) return;
  const before = copyRegion(right);
  await store.apply(peer, addPeer(peerOf(7, 4))).finish();
  expectRegion(right, before, PROPERTY, 'A split created region 8, and then peer 74 was added to region 7. Region 8');
}

async function onFollower(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const region = makeRegion();
  const peer = await store.peer(region);
  const { raft } = peer;
  raft.append(encodeCommand(adminFor(region, removePeer(peerOf(7, 3)))), EntryType.EntryConfChange);
  raft.follow(peer.on(2), 2);
  await store.commit(peer);
  expectChanges(peer, [removePeer(peerOf(7, 3))], 'A follower applied the removal of peer 73');
  const after = { ...region, peers: region.peers.slice(0, 2), regionEpoch: { version: 4, confVer: 7 } };
  expectHosted(peer.region, after, PROPERTY, 'A follower applied the removal of peer 73. Its region');
}
