import type { RegionOrder } from '#cluster/scheduler/operator';
import type { BalanceInput, RegionMove } from '#kit/scheduler/balance';
import type { StoreCounters } from '#kit/scheduler/cluster-info';
import type { RegionInfo } from '#kit/scheduler/region-info';
import { quantity } from '#kit/quantity';
import type { Peer, Region } from '#kit/wire/meta';
import { ConfChangeType } from '#kit/wire/raft';

import { printDistinctly } from './awkward-data';

/** The fields of a region that lab3 knows, for a comparison. The roles of the peers are not among them. */
export function plainRegion({ id, startKey, endKey, regionEpoch, peers }: Region): Region {
  const epoch = regionEpoch && { confVer: regionEpoch.confVer, version: regionEpoch.version };
  return { id, startKey, endKey, regionEpoch: epoch, peers: peers.map(plainPeer) };
}

/** The fields of a region heartbeat that the scheduler must keep, for a comparison. */
export function plainInfo({ region, leader, term, pendingPeers, approximateSize }: RegionInfo): RegionInfo {
  return {
    region: plainRegion(region),
    leader: plainPeer(leader),
    term,
    pendingPeers: pendingPeers.map(plainPeer),
    approximateSize,
  };
}

function plainPeer({ id, storeId }: Peer): Peer {
  return { id, storeId };
}

/** Copies the counters for a comparison. Stores without peers are omitted, because a solution need not list them. */
export function plainCounters(counters: ReadonlyMap<number, Readonly<StoreCounters>>): Map<number, StoreCounters> {
  const plain = new Map<number, StoreCounters>();
  for (const [storeId, { regionCount, leaderCount, pendingCount, regionSize }] of counters) {
    const store = { regionCount, leaderCount, pendingCount, regionSize };
    if (Object.values(store).some((sum) => sum !== 0)) plain.set(storeId, store);
  }
  return plain;
}

/** Formats a region heartbeat. It names the stores of the peers, and not their ids. */
export function describeInfo(info: RegionInfo): string {
  return `region ${info.region.id} ${describeContent(info)}`;
}

/** Like `describeInfo`, but without the region's id. */
export function describeContent({ region, leader, term, pendingPeers, approximateSize }: RegionInfo): string {
  const { startKey, endKey, regionEpoch, peers } = region;
  const stores = (list: RegionInfo['pendingPeers']): string => list.map(({ storeId }) => storeId).join(', ') || 'none';
  const pending = pendingPeers.length === 0 ? '' : `, pending on ${stores(pendingPeers)}`;
  return (
    `from ${printDistinctly(startKey)} to ${endKey.length === 0 ? 'the end' : printDistinctly(endKey)}, ` +
    `version ${regionEpoch?.version}, confVer ${regionEpoch?.confVer}, term ${term}, ` +
    `${quantity(approximateSize, 'byte')}, ` +
    `peers on stores ${stores(peers)}, leader on ${leader.storeId}${pending}`
  );
}

/** Formats the regions, one per line. */
export function describeInfos(infos: readonly RegionInfo[]): string {
  return infos.length === 0 ? 'no regions' : infos.map(describeInfo).join('\n');
}

/** Formats the counters of each store that has peers. */
export function describeCounters(counters: ReadonlyMap<number, Readonly<StoreCounters>>): string {
  const lines = [...plainCounters(counters)]
    .sort(([left], [right]) => left - right)
    .map(([id, store]) => `store ${id}: ${describeStore(store)}`);
  return lines.length === 0 ? 'no store has peers' : lines.join('\n');
}

export function describeStore({ regionCount, leaderCount, pendingCount, regionSize }: Readonly<StoreCounters>): string {
  return (
    `regionCount ${regionCount}, leaderCount ${leaderCount}, pendingCount ${pendingCount}, regionSize ` +
    `${regionSize}`
  );
}

export function describeMove(move: RegionMove | undefined): string {
  return move === undefined
    ? 'no move'
    : `region ${move.regionId} from store ${move.fromStore} to store ${move.toStore}`;
}

export function describeInput({ stores, regions, maxReplicas }: BalanceInput): string {
  const sizes = stores.map(({ id, size, isUp }) => `store ${id} ${quantity(size, 'byte')}${isUp ? '' : ' (not up)'}`);
  return `${sizes.join(', ')}; maxReplicas ${maxReplicas}\n${describeInfos(regions)}`;
}

export function describeOrder({ changePeer, transferLeader }: RegionOrder): string {
  if (transferLeader !== undefined) return `transfer the leadership to store ${transferLeader.peer?.storeId}`;
  const isAdd = changePeer?.changeType === ConfChangeType.AddNode;
  return `${isAdd ? 'add a peer on' : 'remove the peer from'} store ${changePeer?.peer?.storeId}`;
}

/** Indents lines for use below a heading in a failure message. */
export function indented(lines: string): string {
  return lines.replace(/^/gm, '  ');
}
