import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { CLUSTER_INPUTS } from '#grader/parts/scenarios/settings';
import { thesis } from '#grader/parts/scenarios/references';
import { check, checkSame } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING } from '#harness/scenario/padding';
import { quantity } from '#kit/quantity';
import { AdminCmdType } from '#kit/wire/raft-command';

import { busyLeaderTransfers } from './busy-leaders';
import type { FakeRegionPeer } from './fake-region-peer';
import { expectNothingProposed } from './expectations';
import { addPeer, adminFor, makeRegion, peerOf, putFor, transferTo } from './regions';
import { RegionStore, STAGES, type Stage } from './region-store';
import { VARIED_DEFAULTS } from './region-values';

const PROPERTY = 'transfer command';

export const transferring = gradedTest('lab3b', 'transfer-command', {
  ...VARIED_DEFAULTS,
  settings: [...VARIED_DEFAULTS.settings, CLUSTER_INPUTS],
  title:
    'A transfer command is answered at once, without a proposal. If the target is unknown, the leader does not change',
  points: 1,
  references: thesis('section 3.10'),
  docsAnchor: 'the-transfer-command',
  cases: () => [
    testCase('A transfer starts and is answered at once, without a proposal', starts),
    testCase('A transfer to an unknown peer starts no transfer to another peer', unknownPeers),
    testCase('A transfer starts even if an earlier command is not applied yet', behindChange, {
      each: STAGES,
      onlyWith: CLUSTER_INPUTS,
    }),
    testCase('A busy leader starts a transfer, however many have failed', busyLeaderTransfers, {
      onlyWith: PADDING,
    }),
  ],
});

function expectTransfers({ raft }: FakeRegionPeer, expected: readonly number[], what: string): void {
  checkSame<readonly number[]>(raft.transfers, expected, PROPERTY, {
    print: (ids) => ids.join(', ') || 'no peer',
    message: (wanted, found) => `${what}. Expected calls of raft.transferLeader to ${wanted}; found ${found}.`,
  });
}

async function starts(context: ScenarioContext): Promise<void> {
  for (const storeId of [2, 3]) {
    const store = await RegionStore.start(context);
    // The put has a short key, so the region keeps its range.
    const { startKey, endKey } = makeRegion();
    const peer = await store.variedPeer({ ...store.values.region(makeRegion()), startKey, endKey });
    const before = store.request(peer, putFor(peer.region, 'e', '1'), 'The put before the transfer', PROPERTY);
    const target = store.values.peer(peerOf(7, storeId));
    const what = `A transfer to peer ${target.id}`;
    const callback = store.transferLeader(peer, adminFor(peer.region, transferTo(target)), what, PROPERTY);
    callback.expectDone('a transfer is answered when it has started');
    const { adminResponse } = callback.last!.response;
    check(adminResponse?.cmdType === AdminCmdType.TransferLeader, PROPERTY, () => {
      const found = adminResponse ? (AdminCmdType[adminResponse.cmdType] ?? 'none') : 'no admin response';
      return `${what}. Expected a response with the cmdType TransferLeader, found ${found}.`;
    });
    check(
      adminResponse?.transferLeader !== undefined,
      PROPERTY,
      () => `${what}. Expected the field transferLeader in the admin response, found none.`,
    );
    expectTransfers(peer, [target.id], what);
    const entries = peer.raft.entries.length;
    check(
      entries === 1 && peer.proposals.length === 1,
      PROPERTY,
      () =>
        `${what}, after a put. Expected one entry, the put; found ${entries}, ` +
        `and ${quantity(peer.proposals.length, 'proposal')}.`,
    );
    before.expectNothingYet('a transfer decides nothing about it');
  }
}

/**
 * The target of a transfer is identified by its peer id, not by its store: a removed peer may have been on the same
 * store. The solution may refuse the command, or pass it to Raft, which ignores it.
 */
async function unknownPeers(context: ScenarioContext): Promise<void> {
  const store = await RegionStore.start(context);
  const peer = await store.variedPeer(store.values.region(makeRegion()));
  for (const plain of [peerOf(7, 4), { id: 99, storeId: 2 }, { id: 2, storeId: 2 }]) {
    const earlier = peer.raft.transfers.length;
    const target = store.values.peer(plain);
    const onStore = peer.region.peers.find(({ storeId }) => storeId === target.storeId);
    const instead = onStore === undefined ? 'no peer' : `peer ${onStore.id}`;
    const what = `A transfer to peer ${target.id} on store ${target.storeId}, where the region has ${instead}`;
    const callback = store.transferLeader(peer, adminFor(peer.region, transferTo(target)), what, PROPERTY);
    const isPassedOn = callback.last !== undefined && callback.last.response.header?.error === undefined;
    if (isPassedOn) callback.expectDone('Raft ignores this transfer');
    else callback.expectAdminRefused('the region has no peer with this id');
    const others = peer.raft.transfers.slice(earlier).filter((id) => id !== target.id);
    check(
      others.length === 0,
      PROPERTY,
      () => `${what}. Expected no call of raft.transferLeader to another peer, found one to ${others[0]}.`,
    );
    expectNothingProposed(peer, 0, PROPERTY, what);
  }
}

async function behindChange(context: ScenarioContext, stage: Stage): Promise<void> {
  const store = await RegionStore.start(context);
  const peer = await store.peer(makeRegion());
  await store.leavePending(peer, addPeer(peerOf(7, 4)), stage);
  const what = `A transfer to peer 72, while an addition is ${stage} but not applied`;
  const callback = store.transferLeader(peer, adminFor(peer.region, transferTo(peerOf(7, 2))), what, PROPERTY);
  callback.expectDone('a transfer does not wait for other commands');
  expectTransfers(peer, [72], what);
}
