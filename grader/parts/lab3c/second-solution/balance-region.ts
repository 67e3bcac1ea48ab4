// Chooses the next move of a peer from a full store to an empty one.
import type { BalanceInput, BalanceStore, RegionMove } from '#kit/scheduler/balance';
import { type RegionInfo, isPending } from '#kit/scheduler/region-info';
import { peerOnStore } from '#kit/store/region';

interface Candidate {
  readonly regionId: number;
  readonly source: BalanceStore;
  readonly target: BalanceStore;
  /** 0 for a pending peer, 1 for a follower, 2 for the leader. */
  readonly cost: number;
}

// Choice: the page defines the move, not the search. All possible moves are listed, and a stable sort finds the first.
export function balanceRegion(input: BalanceInput): RegionMove | undefined {
  const emptiestFirst = input.stores
    .filter(({ isUp }) => isUp)
    .sort((left, right) => left.size - right.size || left.id - right.id);
  const [best] = input.regions
    .filter(({ region }) => region.peers.length === input.maxReplicas)
    .flatMap((info) => candidatesOf(info, emptiestFirst))
    .sort(
      (left, right) =>
        right.source.size - left.source.size || left.source.id - right.source.id || left.cost - right.cost,
    );
  return best && { regionId: best.regionId, fromStore: best.source.id, toStore: best.target.id };
}

function candidatesOf(info: RegionInfo, emptiestFirst: readonly BalanceStore[]): Candidate[] {
  const { region, leader, approximateSize } = info;
  const target = emptiestFirst.find(({ id }) => !peerOnStore(region, id));
  if (!target) return [];
  return emptiestFirst.flatMap((source) => {
    const peer = peerOnStore(region, source.id);
    if (!peer || source.size - target.size < 2 * approximateSize) return [];
    const cost = isPending(info, peer.id) ? 0 : 1 + Number(peer.id === leader.id);
    return { regionId: region.id, source, target, cost };
  });
}
