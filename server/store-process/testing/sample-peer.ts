import type { PeerInspection } from '#server/store-process/store-inspection';

/** By default, the leader of region 1, which has all keys, and peers on the stores 1, 2 and 3. */
export function samplePeer(some: Partial<PeerInspection>): PeerInspection {
  const region = { regionId: 1, startKey: '', endKey: '', version: 1, confVer: 1, stores: [1, 2, 3] };
  return { ...region, term: 5, leads: true, pending: [], lag: [], ...some };
}
