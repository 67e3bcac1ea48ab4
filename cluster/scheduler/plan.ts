import type { RegionInfo } from '#kit/scheduler/region-info';
import type { Peer } from '#kit/wire/meta';

import { type MachineOf, countOn } from './machines';
import type { OperatorPurpose } from './operator';

/**
 * A scheduling decision for one region. The coordinator allocates the id of the new peer, and turns the plan into an
 * `Operator`.
 */
export interface Plan {
  readonly regionId: number;
  readonly purpose: OperatorPurpose;
  /** The store to add a peer on. */
  readonly addOn?: number;
  /** The new peer of an interrupted move. It is already a member, but still has to catch up or to be promoted. */
  readonly added?: Peer;
  readonly remove?: Peer;
  readonly transferTo?: Peer;
}

/** The information about stores on which scheduling decisions are based. */
export interface StoreView {
  /** All stores, in ascending order of id. */
  readonly ids: readonly number[];
  /** Whether the store can receive new peers. See `StoreTable` for the definitions of up, down and leaving. */
  isUp(storeId: number): boolean;
  isDown(storeId: number): boolean;
  isLeaving(storeId: number): boolean;
  readonly machineOf: MachineOf;
  /** The size of the store's regions in bytes, as it will be when the operators in progress are done. */
  sizeOf(storeId: number): number;
  /** The number of leaders on the store, as it will be when the operators in progress are done. */
  leadersOn(storeId: number): number;
}

/** The stores that have a peer of the region. */
export function storeIdsOf({ region }: RegionInfo): number[] {
  return region.peers.map(({ storeId }) => storeId);
}

/**
 * The store for a new peer of the region. It is up and has no peer yet. Its machine has the fewest peers that will
 * stay, and among such stores it is the emptiest.
 * @param replaced the peer that will be removed in exchange
 */
export function bestStore(info: RegionInfo, stores: StoreView, replaced?: Peer): number | undefined {
  const { machineOf } = stores;
  const own = storeIdsOf(info);
  const staying = own.filter((storeId) => storeId !== replaced?.storeId && stores.isUp(storeId));
  const neighbours = (storeId: number) => countOn(machineOf(storeId), staying, machineOf);
  return stores.ids
    .filter((storeId) => stores.isUp(storeId) && !own.includes(storeId))
    .sort((left, right) => neighbours(left) - neighbours(right) || stores.sizeOf(left) - stores.sizeOf(right))[0];
}
