import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { awkwardRanges } from '#grader/parts/scenarios/awkward-data';
import { extremeTriples } from '#grader/parts/scenarios/regions/extreme-bounds';
import { EXTREME_KEYS } from '#grader/parts/scenarios/settings';
import { printBoth } from '#harness/checkers/difference';
import { check, checkBytes } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING } from '#harness/scenario/padding';
import { printBytes } from '#kit/bytes';
import { printEnds } from '#kit/print-ends';
import { quantity } from '#kit/quantity';
import { decodeCommand, encodeCommand } from '#kit/store/command';
import { EntryType } from '#kit/wire/raft';
import type { RaftCmdRequest } from '#kit/wire/raft-command';

import { busyLeaderProposesSplit } from './busy-leaders';
import { expectNothingProposed, expectProposal } from './expectations';
import type { FakeRegionPeer } from './fake-region-peer';
import { adminFor, makeRegion, splitAt } from './regions';
import { RegionStore } from './region-store';
import { RegionValues, VARIED_DEFAULTS } from './region-values';

const PROPERTY = 'proposing a split';

export const proposingSplits = gradedTest('lab3b', 'propose-split', {
  ...VARIED_DEFAULTS,
  settings: [...VARIED_DEFAULTS.settings, EXTREME_KEYS],
  title:
    'A valid split is proposed like a put. A split at the start key, or with the wrong number of new peer ids, is ' +
    'refused',
  points: 1,
  references: '',
  docsAnchor: 'proposing-a-split',
  cases: () => [
    testCase('A valid split becomes a normal entry, and is answered when it is applied', possibleSplits),
    testCase('A split at the start key is refused, because the left half would be empty', atStartKey),
    testCase('A split is refused unless it has exactly one new id per peer', numberOfIds),
    testCase('During a leadership transfer, a split is answered with NotLeader', whileTransferring),
    testCase('With extreme keys, a split is refused only at the start', extremeKeys, { onlyWith: EXTREME_KEYS }),
    testCase('A busy leader proposes a split, however often it was refused before', busyLeaderProposesSplit, {
      onlyWith: PADDING,
    }),
  ],
});

async function possibleSplits(context: ScenarioContext): Promise<void> {
  for (const [region, request, what] of [
    [makeRegion(), splitAt('e', 8), 'A split in the middle'],
    [makeRegion(), splitAt('d\u0000', 8), 'A split after the first key'],
    [makeRegion(), splitAt('lzz', 8), 'A split at the last keys'],
    [makeRegion({ end: '' }), splitAt('zzz', 8), 'A split of a region without an end'],
    [makeRegion({ stores: [1] }), splitAt('e', 8, [1]), 'A split of a region with one peer'],
    [makeRegion({ stores: [1, 2, 3, 4, 5] }), splitAt('e', 8, [1, 2, 3, 4, 5]), 'A split of a region with five peers'],
    ...awkwardRanges().map(([start, key]) => {
      const values = new RegionValues(context);
      const what = describeSplit(values.key(key), values.key(start));
      return [makeRegion({ start, end: '' }), splitAt(key, 8), what] as const;
    }),
  ] as const) {
    const store = await RegionStore.start(context);
    const peer = await store.variedPeer(store.values.region(region));
    await expectProposed(store, peer, store.variedCommand(peer, request), what);
  }
}

function describeSplit(key: Uint8Array, start: Uint8Array): string {
  const [at, from] = printBoth(key, start, printBytes);
  return `A split at ${at} of a region that starts at ${from}`;
}

async function extremeKeys(context: ScenarioContext): Promise<void> {
  for (const [start, key, end] of extremeTriples()) {
    const store = await RegionStore.start(context);
    const peer = await store.peer(makeRegion({ start, end }));
    const what = (at: Uint8Array): string => describeSplit(at, start);
    const callback = store.proposeSplit(peer, adminFor(peer.region, splitAt(start, 8)), what(start), PROPERTY);
    callback.expectAdminRefused('the left half would be empty');
    await expectProposed(store, peer, adminFor(peer.region, splitAt(key, 8)), what(key));
  }
}

async function expectProposed(
  store: RegionStore,
  peer: FakeRegionPeer,
  command: RaftCmdRequest,
  what: string,
): Promise<void> {
  const callback = store.proposeSplit(peer, command, what, PROPERTY);
  callback.expectNothingYet('it is possible, and its entry is not committed');
  const { entries } = peer.raft;
  check(
    entries.length === 1 && entries[0]!.entryType === EntryType.EntryNormal,
    PROPERTY,
    () =>
      `${what} was proposed. Expected one entry of type EntryNormal, found ${entries.length}, of type ` +
      `${entries[0]?.entryType}.`,
  );
  checkBytes(
    encodeCommand(decodeCommand(entries[0]!.data)),
    encodeCommand(command),
    PROPERTY,
    `${what} was proposed. The command in its entry`,
  );
  expectProposal(peer, PROPERTY, `${what} was proposed`);
  await store.commit(peer);
  callback.expectDone('its entry is applied');
}

async function atStartKey(context: ScenarioContext): Promise<void> {
  for (const start of ['d', '', ...awkwardRanges().map(([key]) => key)]) {
    const store = await RegionStore.start(context);
    const region = makeRegion({ start, end: typeof start === 'string' ? 'm' : '' });
    const peer = await store.variedPeer(store.values.region(region));
    const what = `A split at ${printEnds(peer.region.startKey)}, the start key of the region`;
    const callback = store.proposeSplit(peer, store.variedCommand(peer, splitAt(start, 8)), what, PROPERTY);
    callback.expectAdminRefused('the left half would be empty');
    expectNothingProposed(peer, 0, PROPERTY, what);
  }
}

async function numberOfIds(context: ScenarioContext): Promise<void> {
  for (const [region, stores] of [
    [makeRegion(), []],
    [makeRegion(), [1, 2]],
    [makeRegion(), [1, 2, 3, 4]],
    [makeRegion({ stores: [1] }), [1, 2, 3]],
  ] as const) {
    const store = await RegionStore.start(context);
    const peer = await store.variedPeer(store.values.region(region));
    const command = store.variedCommand(peer, splitAt('e', 8, stores));
    const { length } = command.adminRequest!.split!.newPeerIds;
    const what =
      `A split of a region with ${quantity(peer.region.peers.length, 'peer')}, ` +
      `with ids for ${quantity(length, 'new peer')}`;
    const callback = store.proposeSplit(peer, command, what, PROPERTY);
    callback.expectAdminRefused('it needs exactly one id per peer');
    expectNothingProposed(peer, 0, PROPERTY, what);
  }
}

async function whileTransferring(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const peer = await store.peer(makeRegion());
  peer.raft.isTransferring = true;
  const what = 'A split while the leader transfers its leadership';
  const callback = store.proposeSplit(peer, adminFor(peer.region, splitAt('e', 8)), what, PROPERTY);
  callback.expectNotLeader('the leader refuses all proposals');
  expectNothingProposed(peer, 0, PROPERTY, what);
}
