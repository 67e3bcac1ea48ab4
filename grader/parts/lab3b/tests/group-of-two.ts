import { gradedTest } from '#grader/catalogue/define-test';
import { CLUSTER_INPUTS } from '#grader/parts/scenarios/settings';
import { thesis } from '#grader/parts/scenarios/references';
import { check, checkSame } from '#harness/scenario/check';
import { PADDING } from '#harness/scenario/padding';

import { busyLeaderOfTwoHandsOver } from './busy-leaders';
import { expectNothingProposed } from './expectations';
import { addPeer, makeRegion, peerOf, removePeer } from './regions';
import { RegionStore } from './region-store';
import { VARIED_DEFAULTS } from './region-values';

const PROPERTY = 'leader of two peers';

/**
 * Raft refuses to remove the leader of two peers. So the leader on store 1 hands over to the other peer, and names it
 * in its answer. The sender then repeats the command there.
 */
export const groupOfTwo = gradedTest('lab3b', 'leader-of-two', {
  ...VARIED_DEFAULTS,
  settings: [...VARIED_DEFAULTS.settings, CLUSTER_INPUTS],
  title:
    'In a region with two peers, a leader that is asked to remove itself transfers the leadership to the other ' +
    'peer instead',
  points: 1,
  references: thesis('section 4.2.2'),
  docsAnchor: 'the-leader-of-two-peers',
  async run(context) {
    for (const [stores, stage] of [
      [[1, 2], undefined],
      [[1, 5], 'appended'],
      [[4, 1], 'committed'],
    ] as const) {
      const store = await RegionStore.start(context);
      // Extra peers would make the group larger than two.
      const peer = await store.variedPeer(store.values.region(makeRegion({ stores }), []));
      const { id } = peer.self;
      const other = peer.region.peers.find((each) => each.id !== id)!;
      const isBusy = stage !== undefined && context.setting(CLUSTER_INPUTS);
      if (isBusy) await store.leavePending(peer, store.values.request(addPeer(peerOf(7, 9))), stage);
      const pending = isBusy ? `, while an addition is ${stage} but not applied` : '';
      const what = `The removal of peer ${id}, which leads the peers ${id} and ${other.id}${pending}`;
      const command = store.variedCommand(peer, removePeer(peerOf(7, 1)));
      const callback = store.proposeChangePeer(peer, command, what, PROPERTY);
      const { leader } = callback.expectNotLeader('the other peer can remove this one when it leads');
      check(
        leader?.id === other.id && leader.storeId === other.storeId,
        PROPERTY,
        () =>
          `${what}. Expected NotLeader with peer ${other.id} on store ${other.storeId}, found ` +
          `${leader === undefined ? 'no peer' : `peer ${leader.id} on store ${leader.storeId}`}.`,
      );
      checkSame(peer.raft.transfers, [other.id], PROPERTY, {
        print: (ids) => ids.join(', ') || 'no peer',
        message: (wanted, found) =>
          `${what}. Expected one call of raft.transferLeader, to ${wanted}; found calls to ${found}.`,
      });
      expectNothingProposed(peer, isBusy ? 1 : 0, PROPERTY, what);
    }
    if (context.setting(PADDING) > 0) await busyLeaderOfTwoHandsOver(context);
  },
});
