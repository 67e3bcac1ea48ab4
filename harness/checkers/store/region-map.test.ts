import { bytesOf } from '#kit/bytes';
import { encodeCommand } from '#kit/store/command';
import { initialLog } from '#kit/store/initial-peer';
import { sampleRegion } from '#cluster/store/testing/sample-region';
import { ConfChangeType, EntryType } from '#kit/wire/raft';
import { AdminCmdType } from '#kit/wire/raft-command';

import { CommittedRegionMap } from './region-map';

const region = sampleRegion({ startKey: bytesOf(''), endKey: bytesOf(''), peers: sampleRegion().peers.slice(0, 1) });
const header = { regionId: region.id, regionEpoch: region.regionEpoch, peer: undefined, term: 0 };
const first = initialLog().applyState.appliedIndex;

/** A log whose only entry is committed. */
function logWith(term: number, data: Uint8Array) {
  const entries = [{ entryType: EntryType.EntryNormal, term, index: first + 1, data }];
  return { entries, committed: first + 1, applied: first, stable: first, snapshotIndex: first, snapshotTerm: 5 };
}

const addition = { changeType: ConfChangeType.AddNode, peer: { id: 102, storeId: 9 } };
const split = { splitKey: bytesOf('m'), newRegionId: 50, newPeerIds: [51] };

test.each([
  ['change of peers', { cmdType: AdminCmdType.ChangePeer, changePeer: addition }],
  ['split', { cmdType: AdminCmdType.Split, split }],
])('a %s that the only member of a region lost unwritten in a crash never happened', (_, adminRequest) => {
  const map = new CommittedRegionMap([region], true);
  map.committed(region.id, logWith(6, encodeCommand({ header, requests: [], adminRequest })));
  expect(map.regions()).not.toEqual([region]);

  map.committed(region.id, logWith(7, new Uint8Array(0)));
  expect(map.regions()).toEqual([region]);
  expect(map.history(region.id)?.newest.region).toEqual(region);
  expect(map.history(50)).toBeUndefined();
});
