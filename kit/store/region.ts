import { printEnds } from '#kit/print-ends';
import { type Peer, PeerRole, type Region, type RegionEpoch } from '#kit/wire/meta';

/** The bounds of a range without keys. */
export const NO_KEYS: Pick<Region, 'startKey' | 'endKey'> = { startKey: Uint8Array.of(0), endKey: Uint8Array.of(0) };

/** A region of which nothing is known but its id and an epoch. It has no keys and no peers. */
export function unknownRegion(id: number, regionEpoch: RegionEpoch): Region {
  return { id, ...NO_KEYS, regionEpoch, peers: [] };
}

/** Whether the range and the peers of the region are known. */
export function isInitialized({ peers }: Region): boolean {
  return peers.length > 0;
}

/** Whether the region has a peer with this id. */
export function hasPeer({ peers }: Region, peerId: number): boolean {
  return peers.some(({ id }) => id === peerId);
}

/** The region's peer on the store with this id; `undefined` if there is none. There is at most one. */
export function peerOnStore({ peers }: Region, store: number): Peer | undefined {
  return peers.find(({ storeId }) => storeId === store);
}

/** The region to record in a tombstone: `region`, with `removed` as its peer on that store. */
export function withRemoved(region: Region, removed: Peer): Region {
  return { ...region, peers: [...region.peers.filter(({ storeId }) => storeId !== removed.storeId), removed] };
}

/**
 * The `confVer` of the epoch of a region or a request's header; 0 without an epoch. It grows when the members change.
 */
export function confVerOf({ regionEpoch }: { readonly regionEpoch?: RegionEpoch }): number {
  return regionEpoch?.confVer ?? 0;
}

/**
 * The `version` of the epoch of a region or a request's header; 0 without an epoch. It grows when the region splits.
 */
export function versionOf({ regionEpoch }: { readonly regionEpoch?: RegionEpoch }): number {
  return regionEpoch?.version ?? 0;
}

/** The keys of a region, for people: `"a" to "m"`; `all keys`. The end is not included. */
export function printRange({ startKey, endKey }: Pick<Region, 'startKey' | 'endKey'>): string {
  if (startKey.length === 0 && endKey.length === 0) return 'all keys';
  return (
    `${startKey.length === 0 ? 'the first key' : printEnds(startKey)} to ` +
    `${endKey.length === 0 ? 'the last key' : printEnds(endKey)}`
  );
}

const ROLE_NAMES: Readonly<Record<PeerRole, string>> = {
  [PeerRole.Voter]: '',
  [PeerRole.Learner]: ' (learner)',
  [PeerRole.IncomingVoter]: ' (incoming voter)',
  [PeerRole.DemotingVoter]: ' (demoting voter)',
};

/** A region for people: `"a" to "m", version 2, confVer 1, peers 1 on store 1, 2 on store 2`. */
export function printRegion(region: Region): string {
  const peers = region.peers
    .map(({ id, storeId, role }) => `${id} on store ${storeId}${ROLE_NAMES[role ?? PeerRole.Voter]}`)
    .join(', ');
  return `${printRange(region)}, version ${versionOf(region)}, confVer ${confVerOf(region)}, peers ${peers || 'none'}`;
}
