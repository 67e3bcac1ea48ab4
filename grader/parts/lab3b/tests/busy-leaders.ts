/**
 * Goal: a leader treats an admin command in the same way, however often it has failed. A busy region is the one that
 * most needs to be split or moved, and the scheduler repeats its orders until they succeed.
 */
import type { FakeCallback } from '#grader/parts/scenarios/store/fake-callback';
import { checkEqual } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { padding } from '#harness/scenario/padding';
import type { Property } from '#harness/verdict/property';
import type { AdminRequest } from '#kit/wire/raft-command';

import { expectNothingProposed } from './expectations';
import type { FakeRegionPeer } from './fake-region-peer';
import { RegionStore } from './region-store';
import { addPeer, adminFor, makeRegion, peerOf, removePeer, splitAt, transferTo } from './regions';

/** The leader of region 7. */
class BusyLeader {
  private constructor(
    private readonly store: RegionStore,
    readonly peer: FakeRegionPeer,
    private readonly property: Property,
    /** How often a command fails before the one that must succeed. */
    readonly attempts: number,
  ) {}

  static async start(context: ScenarioContext, property: Property, stores?: readonly number[]): Promise<BusyLeader> {
    const store = await RegionStore.start(context);
    const peer = await store.peer(makeRegion(stores && { stores }));
    return new BusyLeader(store, peer, property, 2 + padding(context, 'failed attempts'));
  }

  send(request: AdminRequest, name: string, attempt: number): FakeCallback {
    const command = adminFor(this.peer.region, request);
    return this.store.request(this.peer, command, `${name} (attempt ${attempt})`, this.property);
  }

  /** Sends the command `attempts` times. `expect` checks the first attempt and the last one. */
  fails(request: AdminRequest, name: string, expect: (callback: FakeCallback) => void, afterOthers?: () => void): void {
    expect(this.send(request, name, 1));
    this.store.repeatRequest(this.peer, adminFor(this.peer.region, request), this.attempts - 2, afterOthers);
    expect(this.send(request, name, this.attempts));
  }
}

/** The command is refused while the leader transfers its leadership. After that has failed, it must be proposed. */
function proposesAtLast(leader: BusyLeader, request: AdminRequest, name: string, property: Property): void {
  const { peer, attempts } = leader;
  peer.raft.isTransferring = true;
  leader.fails(request, name, (callback) => callback.expectNotLeader('the leader transfers its leadership'));
  expectNothingProposed(peer, 0, property, `${name} was refused`);
  peer.raft.isTransferring = false;
  const callback = leader.send(request, name, attempts + 1);
  callback.expectNothingYet('it is possible now, and its entry is not committed');
  checkEqual(peer.raft.entries.length, 1, property, `${callback.what}. Expected as the number of entries`);
  checkEqual(peer.proposals.length, 1, property, `${callback.what}. Expected as the number of proposals`);
}

export async function busyLeaderProposesChange(context: ScenarioContext): Promise<void> {
  const property = 'proposing a change of peers';
  const leader = await BusyLeader.start(context, property);
  const second = leader.send(addPeer({ id: 99, storeId: 2 }), 'The addition of a second peer on store 2', 1);
  second.expectAdminRefused('a store has at most one peer of a region');
  proposesAtLast(leader, addPeer(peerOf(7, 4)), 'The addition of peer 74', property);
}

export async function busyLeaderProposesSplit(context: ScenarioContext): Promise<void> {
  const property = 'proposing a split';
  const leader = await BusyLeader.start(context, property);
  leader.send(splitAt('d', 8), 'A split at the start key', 1).expectAdminRefused('the left half would be empty');
  proposesAtLast(leader, splitAt('g', 8), 'A split at "g"', property);
}

/** The target does not answer, so Raft gives up each transfer. */
export async function busyLeaderTransfers(context: ScenarioContext): Promise<void> {
  const property = 'transfer command';
  const leader = await BusyLeader.start(context, property);
  const expect = (callback: FakeCallback): void => {
    callback.expectDone('a transfer is answered when it has started');
    expectNewTransfer(leader.peer, property, callback.what);
  };
  leader.fails(transferTo(peerOf(7, 2)), 'A transfer to peer 72', expect, () => endTransfer(leader.peer));
}

export async function busyLeaderOfTwoHandsOver(context: ScenarioContext): Promise<void> {
  const property = 'leader of two peers';
  const leader = await BusyLeader.start(context, property, [1, 2]);
  const expect = (callback: FakeCallback): void => {
    const next = callback.expectNotLeader('the other peer can remove this one when it leads').leader;
    checkEqual(next?.id, 72, property, `${callback.what}. Expected NotLeader with the peer`);
    expectNewTransfer(leader.peer, property, callback.what);
  };
  const name = 'The removal of the leader of two peers';
  leader.fails(removePeer(peerOf(7, 1)), name, expect, () => endTransfer(leader.peer));
}

/** Expects one transfer to peer 72, and lets it time out. */
function expectNewTransfer(peer: FakeRegionPeer, property: Property, what: string): void {
  const targets = peer.raft.transfers.join(', ') || 'no peer';
  checkEqual(targets, '72', property, `${what}. Expected a call of raft.transferLeader to`);
  endTransfer(peer);
}

function endTransfer({ raft }: FakeRegionPeer): void {
  raft.transfers.length = 0;
  raft.isTransferring = false;
}
