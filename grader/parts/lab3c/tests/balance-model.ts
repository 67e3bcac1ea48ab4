import type { Overlooked } from '#harness/verdict/detail';
import type { Property } from '#harness/verdict/property';
import { quantity } from '#kit/quantity';
import type { BalanceInput, BalanceStore, RegionMove } from '#kit/scheduler/balance';
import { type RegionInfo, isPending } from '#kit/scheduler/region-info';
import { peerOnStore } from '#kit/store/region';

/** An allowed move with its rank. Ranks are compared lexicographically, and the smallest is the best. */
interface PossibleMove {
  readonly move: RegionMove;
  readonly rank: readonly number[];
  /** Whether the source and the target are equally full after the move. */
  readonly isAtBoundary: boolean;
}

export interface Forbidden {
  readonly property: Property;
  /** A clause for failure messages, printed after the word 'although'. */
  readonly why: string;
}

/**
 * The brute-force model of the balancer: lists all allowed moves and returns the one with the best rank.
 * @param preferred decides between stores of the same size, and between regions with the same role. So the result
 *   equals `preferred` exactly if that move is correct
 * @param overlooked if it has the boundary, a move at the boundary counts only if it is the preferred one
 */
export function bestMove(
  input: BalanceInput,
  preferred?: RegionMove,
  overlooked: Overlooked = [],
): RegionMove | undefined {
  const possible = input.stores.flatMap((source) =>
    input.stores.flatMap((target) => movesBetween(input, source, target, preferred)),
  );
  const isStrict = !overlooked.includes('boundary of the tolerance');
  const isPreferred = ({ regionId, fromStore, toStore }: RegionMove): boolean =>
    regionId === preferred?.regionId && fromStore === preferred.fromStore && toStore === preferred.toStore;
  const counted = possible.filter(({ move, isAtBoundary }) => isStrict || !isAtBoundary || isPreferred(move));
  return counted.sort((left, right) => compareRanks(left.rank, right.rank))[0]?.move;
}

function movesBetween(
  { regions, maxReplicas }: BalanceInput,
  source: BalanceStore,
  target: BalanceStore,
  preferred: RegionMove | undefined,
): PossibleMove[] {
  if (!source.isUp || !target.isUp) return [];
  return regions.flatMap((info, position) => {
    const isPossible =
      peerOnStore(info.region, source.id) !== undefined &&
      peerOnStore(info.region, target.id) === undefined &&
      info.region.peers.length === maxReplicas &&
      source.size - target.size >= 2 * info.approximateSize;
    if (!isPossible) return [];
    const move = { regionId: info.region.id, fromStore: source.id, toStore: target.id };
    const tie = (field: keyof RegionMove, order: number): number => (move[field] === preferred?.[field] ? -1 : order);
    const ofSource = [-source.size, tie('fromStore', source.id)];
    const ofRegion = [groupOf(info, source.id), tie('regionId', position)];
    const isAtBoundary = source.size - target.size === 2 * info.approximateSize;
    return [{ move, isAtBoundary, rank: [...ofSource, ...ofRegion, target.size, tie('toStore', target.id)] }];
  });
}

/** Returns the rule that forbids a move, or `undefined` if it is allowed. An allowed move need not be the best one. */
export function whyForbidden({ stores, regions, maxReplicas }: BalanceInput, move: RegionMove): Forbidden | undefined {
  const { regionId, fromStore, toStore } = move;
  const info = regions.find(({ region }) => region.id === regionId);
  const [source, target] = [fromStore, toStore].map((id) => stores.find((store) => store.id === id));
  if (info === undefined || source === undefined || target === undefined)
    return { property: 'source and target', why: 'the input has no such region or store' };
  if (peerOnStore(info.region, fromStore) === undefined)
    return { property: 'source and target', why: `store ${fromStore} has no peer of it` };
  if (peerOnStore(info.region, toStore) !== undefined)
    return { property: 'source and target', why: `store ${toStore} has a peer of it` };
  const down = [source, target].find(({ isUp }) => !isUp);
  if (down !== undefined) return { property: 'source and target', why: `store ${down.id} is not up` };
  const { length } = info.region.peers;
  if (length !== maxReplicas)
    return { property: 'replicas', why: `it has ${quantity(length, 'peer')}, and maxReplicas is ${maxReplicas}` };
  const [difference, twice] = [source.size - target.size, 2 * info.approximateSize];
  if (difference < twice)
    return {
      property: 'tolerance',
      why: `the difference of the sizes is ${difference}, and twice the size of the region is ${twice}`,
    };
  return undefined;
}

/** Ranks a store's peer for moving: pending peers first, then followers, then leaders. */
function groupOf(info: RegionInfo, storeId: number): number {
  const { id } = peerOnStore(info.region, storeId)!;
  return isPending(info, id) ? 0 : id === info.leader.id ? 2 : 1;
}

function compareRanks(left: readonly number[], right: readonly number[]): number {
  return left.map((value, i) => value - right[i]!).find((difference) => difference !== 0) ?? 0;
}
